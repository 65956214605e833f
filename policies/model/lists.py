"""How a policy changes a list that it inherits, and which of the preset's entries a replacement loses.

`{add: [...]}` appends. A plain list replaces; so does `{replace: [...]}`, which says that losing entries is meant.
"""

import re
from collections.abc import Mapping
from typing import Any, Final

from policies.model.fields import Location, shown
from policies.model.switches import OFF

ADD: Final = "add"
REPLACE: Final = "replace"

# The lists whose entries each do a job of their own, with the key that identifies an entry, if one does. Other lists,
# such as `schedulerNames`, are one choice, which is naturally replaced. A limit can only be changed by replacing it.
COLLECTIONS: Final[Mapping[Location, str | None]] = {
    ("scope", "namespaces", "exclude"): None,
    ("eviction", "discardEmptyDirs", "matching"): None,
    ("eviction", "protectedNamespaces"): None,
    ("eviction", "limits"): "scope",
    ("plan", "eviction", "limits"): "scope",
}
_OWN_NAMESPACE: Final = "bayplan-system"  # the chart replaces it, and Bayplan's own namespace is excluded in any case
_NAMESPACE_LISTS: Final = frozenset({"enforce", "protectedNamespaces", "namespaces", "include", "exclude"})
_NAMESPACE_OR_ALL: Final = re.compile(r"\*|[-a-z0-9]{1,63}")


def operation_of(value: object) -> str | None:
    """Return `add` or `replace` if a value is a mapping of just that key to a list."""
    if not isinstance(value, dict) or len(value) != 1:
        return None
    return next((key for key in (ADD, REPLACE) if isinstance(value.get(key), list)), None)


def is_inherited(at: Location) -> bool:
    """Return whether a policy's list can be added to. One inside an entry of another list is always written whole."""
    return all(isinstance(part, str) for part in at)


def namespaces_meant(at: Location, written: object) -> list[str] | None:
    """Return the names in a list of namespaces that is spelled as for Helm's `--set`: `{shop,search}` or `shop`."""
    if not at or at[-1] not in _NAMESPACE_LISTS:
        return None
    if written == OFF:
        return []
    if isinstance(written, str):
        names = re.findall(r"[^\s,{}\[\]]+", written)
    elif isinstance(written, dict) and all(value is None for value in written.values()):
        names = list(written)
    else:
        return None
    are_names = all(_NAMESPACE_OR_ALL.fullmatch(name) and name not in {ADD, REPLACE} for name in names)
    return names if are_names else None


def describe_wrong_change(written: Mapping[Any, object]) -> str:
    """Return the error for a mapping that stands for a list, but neither adds to it nor replaces it."""
    keys = [*map(str, written)]
    if keys in ([ADD], [REPLACE]):
        return f"expected a list after `{keys[0]}`, as in {{{keys[0]}: [...]}}, got {shown(written[keys[0]])}"
    got = f"a mapping with {', '.join(map(shown, keys))}" if keys else "an empty mapping"
    return f"expected a list, {{add: [...]}} or {{replace: [...]}}, got {got}"


def describe_loss(at: Location, *, preset: list[Any], written: list[Any]) -> str | None:
    """Return a warning if a written list lacks entries of the preset's. An empty list is taken to be meant."""
    key = COLLECTIONS[at]
    before, after = (
        [entry.get(key) if key and isinstance(entry, dict) else entry for entry in entries]
        for entries in (preset, written)
    )
    lost: list[Any] = [identity for identity in before if identity not in after and identity != _OWN_NAMESPACE]
    if not lost or not written:
        return None
    if key:
        what = f"the limit per {', '.join(lost)}"
    else:
        what = ", ".join(lost) if isinstance(lost[0], str) else f"{len(lost)} of its entries"
    advice = "write {add: [...]} to add to it, or {replace: [...]} if this is meant"
    if key and any(identity in before for identity in after):  # to add a limit that the preset has would be an error
        advice = "list the limits that you want to keep as well, or write {replace: [...]} if this is meant"
    return f"replaces the preset's list, and so drops {what}: {advice}"

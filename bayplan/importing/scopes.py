"""Translates the selectors and lists with which the descheduler chooses pods and nodes."""

import re
from collections.abc import Iterator
from typing import Final

from bayplan.importing.settings import CannotImportError, Outcome, Raw, Settings
from policies.model.fields import shown
from policies.values.workload_kinds import traits_named

_REQUIREMENT: Final = re.compile(
    r"\s*(?:(?P<absent>!)\s*)?(?P<key>[\w./-]+)\s*"
    r"(?:(?P<sign>==?|!=)\s*(?P<value>[\w.-]*)|\b(?P<word>in|notin)\s*\((?P<values>[^)]*)\))?\s*(?:,|$)"
)


def selector(args: Settings, key: str, *, to: str) -> Raw:
    """Return a label selector under its name in a rule's scope, or nothing if it selects everything."""
    given = args.section(key)
    expressions = [
        {name: value for name, value in expression.values.items() if value is not None}
        for expression in given.sections("matchExpressions")
    ]
    parts = {"matchLabels": given.get("matchLabels", dict), "matchExpressions": expressions}
    given.refuse_unknown()
    found = {name: part for name, part in parts.items() if part}
    if found:
        args.note(Outcome.SAME, key, f"scope.{to}")
    return {to: found} if found else {}


def lists(args: Settings, key: str, *, to: str) -> Raw:
    """Return the lists `include` and `exclude` under their name in a rule's scope."""
    given = args.section(key)
    found = {name: words for name in ("include", "exclude") if (words := given.words(name))}
    given.refuse_unknown()
    if found:
        args.note(Outcome.SAME, key, f"scope.{to}")
    return {to: found} if found else {}


def owner_kinds(args: Settings) -> Raw:
    """Return PodLifeTime's `ownerKinds`. There they match only a pod's own controller; here also its workload."""
    found = lists(args, "ownerKinds", to="ownerKinds")
    included = found.get("ownerKinds", {}).get("include", [])
    if indirect := [kind for kind in included if traits_named(kind).owns_no_replicas]:
        text = f"no pod is owned directly by a {' or '.join(indirect)}"
        if indirect == included:
            raise CannotImportError(f"{args.name('ownerKinds')}: {text}")
        args.note(Outcome.NEVER_RAN, "ownerKinds.include", text)
        found["ownerKinds"]["include"] = [kind for kind in included if kind not in indirect]
    return found


def excluded_owners(args: Settings) -> Raw:
    """Return `excludeOwnerKinds` as a part of a rule's scope."""
    kinds = args.words("excludeOwnerKinds")
    if kinds:
        args.note(Outcome.SAME, "excludeOwnerKinds", "scope.ownerKinds.exclude")
    return {"ownerKinds": {"exclude": kinds}} if kinds else {}


def both(first: Raw, second: Raw) -> Raw:
    """Return the scope of the pods that are in both scopes. Only `podSelector` can occur in both."""
    if "podSelector" not in first or "podSelector" not in second:
        return first | second
    more = second["podSelector"]
    expressions = [
        *first["podSelector"].get("matchExpressions", ()),
        *({"key": key, "operator": "In", "values": [value]} for key, value in more.get("matchLabels", {}).items()),
        *more.get("matchExpressions", ()),
    ]
    return first | second | {"podSelector": first["podSelector"] | {"matchExpressions": expressions}}


def other_nodes(text: str) -> Iterator[Raw]:
    """Yield selectors that together match the nodes that a selector string, such as `pool=a,!gpu`, does not.

    Raises:
        CannotImportError: the string is not such a selector.
    """
    at = 0
    while text[at:].strip():
        found = _REQUIREMENT.match(text, at)
        if found is None or (found["absent"] and (found["sign"] or found["word"])):
            raise CannotImportError(f"nodeSelector: expected =, !=, in, notin or a label's key, got {shown(text)}")
        at = found.end()
        if found["sign"] or found["word"]:
            values = [found["value"]] if found["sign"] else [word.strip() for word in found["values"].split(",")]
            is_negative = found["sign"] == "!=" or found["word"] == "notin"
            opposite = {"operator": "In" if is_negative else "NotIn", "values": values}
        else:
            opposite = {"operator": "Exists" if found["absent"] else "DoesNotExist"}
        yield {"matchExpressions": [{"key": found["key"]} | opposite]}

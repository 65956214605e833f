"""Merge a policy file into one document: its preset, then its own settings, then any patches that follow it.

Mappings merge, lists and other values replace, and `null` drops a key, as in a JSON merge patch (RFC 7386); `lists.py`
says how to add to a list, and `switches.py` how to do without `null`. The result has the lines of the user's file
only, so that no error points into a preset.
"""

import copy
from collections.abc import Callable, Collection, Iterator
from typing import Any, Final

from policies.model import kubelet, lists, removed, switches
from policies.model.document import (
    PolicyErrors,
    PolicyProblem,
    YamlDocument,
    parse_yaml_documents,
    value_at,
)
from policies.model.fields import Location, shown
from policies.model.metrics_server import KEPT_RESOURCES
from policies.model.presets import preset_names, preset_text

PRESET: Final = "preset"
PATCH_KIND: Final = "PolicyPatch"
_RESOURCES_BY_SOURCE: Final = {"kubelet": kubelet.RESOURCES, "metrics-server": KEPT_RESOURCES}


class MergedPolicy:
    """The unvalidated settings of a policy file.

    Attributes:
        document: the merged settings, with the lines at which the user wrote them.
        preset: the name of the preset that they are based on, if any.
        patched: the values that came from a patch, by location.
        warnings: one for each `null` that found no entry to drop, and each list that drops entries of the preset's.
    """

    def __init__(
        self,
        text: str,
        *,
        file: str,
        keys_at: Callable[[Location], Collection[str]],
        default_list: Callable[[Location, object], list[Any] | None],
    ) -> None:
        """Merge the documents of a text.

        `keys_at` returns the keys of a section, and none for other mappings. `default_list` returns the default of a
        list in the given settings, and None for other locations.

        Raises:
            PolicyErrors: the text is not valid YAML, names an unknown preset, or holds more than one policy.
        """
        first, *patches = parse_yaml_documents(text, file=file)
        if any(document.data is None for document in (first, *patches)):
            raise PolicyErrors([problem for document in (first, *patches) for problem in document.problems])
        self._keys_at = keys_at
        self._default_list = default_list
        self._replaced: dict[Location, bool] = {}  # whether the list was last replaced without saying so
        self.warnings: list[PolicyProblem] = []
        self.patched: dict[Location, object] = {}
        self.document = first
        self.preset = _take_preset(first)
        inherited: dict[Location, list[Any]] = {}
        if self.preset is None:
            switches.expand(first.data, is_patch=False)
            self._expand_lists(first.data, {}, first, ())
        else:
            base = self._preset_settings(self.preset, [first, *patches])
            inherited = {at: value_at(base, at) or default_list(at, base) or [] for at in lists.COLLECTIONS}
            self.document = YamlDocument(file=file, data=base, lines={(): first.line((PRESET,))}, merged=True)
            self._apply(first)
            self.patched.clear()
        for patch in patches:
            _take_kind(patch)
            self._apply(patch)
        self.warnings += self._losses(inherited)

    def _preset_settings(self, name: str, documents: list[YamlDocument]) -> dict[str, Any]:
        """Return a preset's settings for the source of signals that the documents choose.

        Resources and `slos` suit one source only. Another source gets its own resources, and no `slos`.
        """
        settings: dict[str, Any] = parse_yaml_documents(preset_text(name), file=name)[0].data
        sources = (value_at(document.data, ("signals", "source")) for document in documents)
        chosen = [source for source in sources if source is not None]
        if chosen and chosen[-1] != settings["signals"]["source"]:
            settings["signals"]["resources"] = copy.deepcopy(_RESOURCES_BY_SOURCE.get(str(chosen[-1]), {}))
            settings["slos"] = []
        return settings

    def _losses(self, inherited: dict[Location, list[Any]]) -> Iterator[PolicyProblem]:
        for at, entries in inherited.items():
            written = value_at(self.document.data, at) if self._replaced.get(at) else None
            if isinstance(written, list) and (loss := lists.describe_loss(at, preset=entries, written=written)):
                yield self.document.problem(at, loss)

    def _expand_lists(self, changes: dict[str, Any], base: object, patch: YamlDocument, above: Location) -> None:
        """Turn each `add` and `replace` of a document into the plain list that it results in."""
        for key, value in changes.items():
            at = (*above, key)
            before = value_at(base, (key,))
            operation = lists.operation_of(value)
            default = None if operation is None else self._default_of(at, patch)
            if operation is not None and default is not None:
                kept = [] if operation == lists.REPLACE else before if isinstance(before, list) else default
                changes[key] = self._extended(kept, value[operation], patch, (*at, operation))
                self._replaced[at] = operation == lists.ADD and self._replaced.get(at, False)
            elif isinstance(value, dict):
                self._expand_lists(value, before, patch, at)
            elif value is None or isinstance(value, list):
                self._replaced[at] = value is not None

    def _default_of(self, at: Location, patch: YamlDocument) -> list[Any] | None:
        # Either document may have the `type` of a rule.
        found = (self._default_list(at, document.data) for document in (patch, self.document))
        return next((entries for entries in found if entries is not None), None)

    def _extended(self, kept: list[Any], added: list[Any], patch: YamlDocument, at: Location) -> list[Any]:
        """Return a list with the entries that it lacks, and move the lines of all to their places in it."""
        whole = list(kept)
        end = len(at)
        written = {place: patch.lines.pop(place) for place in [*patch.lines] if place[:end] == at}
        for index, entry in enumerate(added):
            if entry not in kept:
                own = {place[end + 1 :]: line for place, line in written.items() if place[end : end + 1] == (index,)}
                patch.lines |= {(*at[:-1], len(whole), *below): line for below, line in own.items()}
                whole.append(entry)
        earlier = {place: line for place, line in self.document.lines.items() if kept and place[: end - 1] == at[:-1]}
        patch.lines = earlier | patch.lines
        return whole

    def _apply(self, patch: YamlDocument) -> None:
        switches.expand(patch.data, is_patch=True)
        self._expand_lists(patch.data, self.document.data, patch, ())
        self.document.problems += patch.problems
        self._merge(self.document.data, patch.data, patch, ())
        self.document.lines |= {at: line for at, line in patch.lines.items() if at}

    def _merge(self, base: dict[str, Any], changes: dict[str, Any], patch: YamlDocument, above: Location) -> None:
        for key, value in changes.items():
            at = (*above, key)
            if at in patch.blank:
                # A section whose lines are all commented out must not drop the preset's section.
                message = f"expected a value, got nothing: remove this line, or {self._instead_of_blank(at, patch)}"
                self.document.problems.append(patch.problem(at, message))
            elif value is None:
                self._drop(base, patch, at)
            elif isinstance(value, dict) and self._is_list_in_braces(at, patch):
                base[key] = value  # validation shows how to write the list
            elif isinstance(value, dict):
                if not isinstance(base.get(key), dict):
                    base[key] = {}
                self._merge(base[key], value, patch, at)
            else:
                base[key] = self.patched[at] = value
                if isinstance(value, list):
                    lines = self.document.lines
                    self.document.lines = {place: lines[place] for place in lines if place[: len(at)] != at}

    def _instead_of_blank(self, at: Location, patch: YamlDocument) -> str:
        if self._default_of(at, patch) is not None:
            return "write a list; [] is the empty one"
        return "write off to switch it off" if switches.is_switch(at) else "give it a value"

    def _is_list_in_braces(self, at: Location, patch: YamlDocument) -> bool:
        """Return whether a list of namespaces is written as `{shop,search}`, which YAML reads as a mapping."""
        return bool(lists.namespaces_meant(at, value_at(patch.data, at))) and self._default_of(at, patch) is not None

    def _drop(self, base: dict[str, Any], patch: YamlDocument, at: Location) -> None:
        key = str(at[-1])
        known = self._keys_at(at[:-1])
        if known and key not in known and key not in base:
            base[key] = None  # validation reports it as unknown
        elif known or key in base:
            base.pop(key, None)
        else:
            self.warnings.append(patch.problem(at, f"nothing to drop; the entries are: {', '.join(base) or 'none'}"))


def _take_preset(document: YamlDocument) -> str | None:
    """Remove the key `preset` from a document, and return its value."""
    if PRESET not in document.data:
        return None
    name = document.data.pop(PRESET)
    if name in removed.REMOVED_PRESETS:
        raise PolicyErrors([*document.problems, document.problem((PRESET,), removed.describe_removed_preset(name))])
    if name not in preset_names():
        message = f"expected one of {', '.join(preset_names())}, got {shown(name)}"
        raise PolicyErrors([*document.problems, document.problem((PRESET,), message)])
    return str(name)


def _take_kind(patch: YamlDocument) -> None:
    """Remove the kind from a patch. Without it, two policies in one file would be merged by accident."""
    if patch.data.pop("kind", None) != PATCH_KIND:
        message = f"expected one policy, got a second document; only `kind: {PATCH_KIND}` may follow"
        raise PolicyErrors([PolicyProblem(file=patch.file, line=patch.line(()), path="", message=message)])
    if PRESET in patch.data:
        raise PolicyErrors([patch.problem((PRESET,), "a patch cannot change the preset")])
    del patch.lines["kind",]

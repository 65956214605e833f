"""Load a policy from YAML, reporting all errors at once, and dump or hash a loaded one.

Pydantic runs a section's cross-field checks only when all its fields are valid. To find cross-field errors anyway,
invalid values are replaced in a copy by a default or an example, and the copy is validated again. Errors caused by a
replacement are not reported.
"""

import copy
import difflib
import hashlib
import json
import re
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace
from functools import lru_cache
from types import NoneType
from typing import Annotated, Any, Final, get_args, get_origin

import yaml
from pydantic import ValidationError
from pydantic.fields import FieldInfo
from pydantic_core import ErrorDetails

from policies.model import lists, removed, single_runs
from policies.model.document import (
    PolicyErrors,
    PolicyProblem,
    YamlDocument,
    use_core_schema,
    value_at,
)
from policies.model.fields import FROM_TEXT, Location, Remark, Section, all_warnings, shown
from policies.model.merging import PRESET, MergedPolicy
from policies.model.policy import Policy
from policies.model.policy_warnings import policy_warnings
from policies.model.presets import preset_text
from policies.model.rules.base import RuleSettings
from policies.model.rules.catalog import settings_class
from policies.values.formatting import format_count

_EXPECTED_TYPES: Final[Mapping[str, str]] = {
    "bool_type": "true or false",
    "dict_type": "a mapping",
    "finite_number": "a finite number",
    "float_type": "a number",
    "int_type": "a whole number",
    "int_from_float": "a whole number",
    "model_type": "a mapping",
    "string_type": "a string (quote it if it looks like another type)",
    "tuple_type": "a list",
}
_BOUNDS: Final[Mapping[str, tuple[str, str]]] = {
    "greater_than": ("gt", "more than"),
    "greater_than_equal": ("ge", "at least"),
    "less_than_equal": ("le", "at most"),
}
_TYPE_NAMES: Final[Mapping[type, str]] = {bool: "a boolean", int: "a number", float: "a number", str: "a string"}

_NUMBER: Final = re.compile(r"-?[0-9]{0,18}\.[0-9]+|-?[0-9]{1,18}")


HASH_DIGITS: Final = 12  # 48 bits: enough to tell a cluster's versions apart, short enough to read aloud


def fields_by_yaml_key(section: type[Section]) -> dict[str, FieldInfo]:
    return {field.alias or name: field for name, field in section.model_fields.items()}


def section_at(at: Location, root: type[Section] = Policy, *, data: object = None) -> type[Section] | None:
    """Return the section class at a location, or None if the location is not a section.

    `data` is the document, in which a rule's `type` is looked up.
    """
    kind: Any = root
    for end, part in enumerate(at, 1):
        kind = _bare(_inner(kind, part))
        if kind is RuleSettings:
            kind = settings_class(part, value_at(data, at[:end]))
    return kind if isinstance(kind, type) and issubclass(kind, Section) else None


def field_at(at: Location, root: type[Section] = Policy, *, data: object = None) -> FieldInfo | None:
    """Return the field at a location, or None for an unknown location or an item of a list or mapping."""
    section = section_at(at[:-1], root, data=data) if at else None
    return fields_by_yaml_key(section).get(str(at[-1])) if section is not None else None


def _inner(kind: Any, part: str | int) -> Any:  # noqa: ANN401  # types as typing gives them
    if isinstance(kind, type) and issubclass(kind, Section):
        field = fields_by_yaml_key(kind).get(str(part))
        return field.annotation if field is not None else None
    arguments = get_args(kind)
    if get_origin(kind) is tuple and isinstance(part, int):
        return arguments[0]
    if get_origin(kind) is dict:
        return arguments[1]
    return None


def _bare(kind: Any) -> Any:  # noqa: ANN401  # types as typing gives them
    """Strip `Annotated` and `| None` from a type."""
    if get_origin(kind) is Annotated:
        return _bare(get_args(kind)[0])
    members = [member for member in get_args(kind) if member is not NoneType]
    if NoneType in get_args(kind) and len(members) == 1:
        return _bare(members[0])
    return kind


def describe_validation_error(
    error: ErrorDetails, *, written: object, root: type[Section] = Policy, data: object = None
) -> str:
    """Describe a pydantic error for an operator; `written` is the value in the YAML text."""
    kind = error["type"]
    context = error.get("ctx", {})
    match kind:
        case "extra_forbidden":
            return _unknown_key(tuple(error["loc"]), root, data)
        case "missing":
            return "required field is missing"
        case "conflict":
            return str(context["text"])
        case "value_error":
            return str(context["error"])
        case "tuple_type" if root is Policy:
            return _describe_wrong_list(tuple(error["loc"]), written)
    return f"expected {_allowed(error)}, got {_seen(written)}"


def _describe_wrong_list(at: Location, written: object) -> str:
    names = lists.namespaces_meant(at, written)
    if names is not None:
        return f"expected a list, got {_seen(written)}; write {json.dumps(names)}"
    if isinstance(written, dict) and lists.is_inherited(at):
        return lists.describe_wrong_change(written)
    return f"expected a list, got {_seen(written)}"


def _allowed(error: ErrorDetails) -> str:
    kind = error["type"]
    context = error.get("ctx", {})
    if kind in _BOUNDS:
        key, words = _BOUNDS[kind]
        return f"{words} {context[key]:g}"
    if kind == "literal_error":
        return str(context["expected"])
    if kind in {"too_short", "string_too_short"}:
        return f"at least {format_count(context['min_length'], 'item' if kind == 'too_short' else 'character')}"
    return _EXPECTED_TYPES.get(kind, f"a valid value ({error['msg']})")


def _seen(value: object) -> str:
    if isinstance(value, dict | list | tuple):
        is_mapping = isinstance(value, dict)
        return (
            f"a {'mapping' if is_mapping else 'list'} with {format_count(len(value), 'key' if is_mapping else 'item')}"
        )
    word = _TYPE_NAMES.get(type(value))
    return f"{shown(value)} ({word})" if word else shown(value)


def _unknown_key(at: Location, root: type[Section], data: object) -> str:
    known = _keys_at(at[:-1], root, data)
    near = _nearest(str(at[-1]), known)
    hint = f"did you mean {near}? " if near else ""
    return f"unknown key; {hint}valid keys: {', '.join(known)}"


def _keys_at(at: Location, root: type[Section] = Policy, data: object = None) -> list[str]:
    """Return the keys that the section at a location may have, or none if there is no section."""
    section = section_at(at, root, data=data)
    keys = list(fields_by_yaml_key(section)) if section is not None else []
    return [*keys, PRESET] if section is Policy else keys


def _default_list(at: Location, data: object) -> list[Any] | None:
    """Return the default of the list at a location as it would be written, or None if no list belongs there."""
    field = field_at(at, data=data)
    if field is None or get_origin(_bare(field.annotation)) is not tuple:
        return None
    entries = field.default if isinstance(field.default, tuple) else ()
    return [entry.model_dump(mode="json", by_alias=True) if isinstance(entry, Section) else entry for entry in entries]


def _nearest(key: str, known: list[str]) -> str | None:
    plain: Callable[[str], str] = lambda word: word.replace("_", "").replace("-", "").lower()  # noqa: E731  # used twice
    by_plain = {plain(word): word for word in known}
    found = difflib.get_close_matches(plain(key), by_plain, n=1, cutoff=0.6)
    return by_plain[found[0]] if found else None


@dataclass(frozen=True, slots=True, kw_only=True)
class LoadedPolicy:
    """A valid policy with its content hash and warnings.

    `broken` lists queries with syntax errors: the services run without them, `bayplan policy check` rejects them.
    `policy` is the whole result, also if the file only has what differs from its `preset`.
    """

    policy: Policy
    hash: str
    warnings: tuple[PolicyProblem, ...] = ()
    broken: tuple[PolicyProblem, ...] = ()
    preset: str | None = None

    @property
    def left_out_of_single_runs(self) -> str:
        """A line on what a single run leaves out."""
        return single_runs.describe_left_out(self.policy)

    def for_single_run(self) -> LoadedPolicy:
        """Return the policy as a single run follows it. The hash stays the file's, which the other services report."""
        return replace(self, policy=single_runs.for_single_run(self.policy))


def load(text: str, *, file: str) -> LoadedPolicy:
    """Read a policy, merged over its preset if it names one; `file` is the name that errors show.

    Raises:
        PolicyErrors: the text is not valid YAML or not a valid policy; lists all errors.
    """
    merged = MergedPolicy(text, file=file, keys_at=_keys_at, default_list=_default_list)
    document = merged.document
    dropped = [*removed.drop_removed_settings(document)]
    _restore_types(merged)
    policy = validate_document(document, Policy)
    remarks = [*policy_warnings(policy), *all_warnings(policy), *_mistaken_units(policy, document)]
    return LoadedPolicy(
        policy=policy,
        hash=content_hash(policy),
        warnings=(*merged.warnings, *dropped, *_placed(remarks, document)),
        broken=_placed(policy.broken(), document),
        preset=merged.preset,
    )


def _mistaken_units(policy: Policy, document: YamlDocument) -> Iterable[Remark]:
    """Warn of a duration, which becomes seconds, against milliseconds. Only the text shows that it was one."""
    for index, slo in enumerate(policy.slos):
        written = value_at(document.data, at := ("slos", index, "atMost"))
        unit = slo.latency_unit
        if isinstance(written, str) and slo.at_most and unit and unit != 1:
            message = f"{written} means {slo.at_most:g}, but the indicator seems to be in milliseconds"
            yield Remark(at=at, message=f"{message}, so every pod would miss it: write {slo.at_most / unit:g}")


def load_preset(name: str) -> LoadedPolicy:
    return load(preset_text(name), file=f"{name}.yaml")


def _restore_types(merged: MergedPolicy) -> None:
    """Undo what Helm does to the values of a patch: `--set` makes a string of 0.2, and a values file `false` of `off`.

    Only values that are invalid as they stand are converted, so the label value "0.2" remains a string.
    """
    if not merged.patched:
        return
    data = merged.document.data
    try:
        Policy.model_validate(data, context=FROM_TEXT, by_alias=True, by_name=False)
    except ValidationError as invalid:
        for error in invalid.errors():
            at = tuple(error["loc"])
            if error["type"] in {"conflict", "string_type"} or not _is_patched(at, merged):
                continue
            value = value_at(data, at)
            if value is False:
                value_at(data, at[:-1])[at[-1]] = "off"
            elif isinstance(value, str) and _NUMBER.fullmatch(value):
                value_at(data, at[:-1])[at[-1]] = float(value) if "." in value else int(value)


def _is_patched(at: Location, merged: MergedPolicy) -> bool:
    return any(at[:end] in merged.patched for end in range(len(at) + 1))


def validate_document[Root: Section](document: YamlDocument, root: type[Root]) -> Root:
    """Return a document as the model `root`, or raise `PolicyErrors` with all its errors."""
    if document.data is None:
        raise PolicyErrors(document.problems)
    model, found = _validated(document, root)
    if model is None or found:
        raise PolicyErrors(sorted(found, key=lambda problem: problem.line))
    return model


def _placed(remarks: Iterable[Remark], document: YamlDocument) -> tuple[PolicyProblem, ...]:
    problems = (
        replace(
            document.problem(remark.at, remark.message, about=remark.about),
            chosen=remark.chosen,
            only_with=remark.only_with,
        )
        for remark in remarks
    )
    return tuple(sorted(problems, key=lambda problem: problem.line))


def _validated[Root: Section](document: YamlDocument, root: type[Root]) -> tuple[Root | None, list[PolicyProblem]]:
    problems = list(document.problems)
    mended = _RepairedCopy(copy.deepcopy(document.data), root)
    while True:
        try:
            return root.model_validate(mended.data, context=FROM_TEXT, by_alias=True, by_name=False), problems
        except ValidationError as invalid:
            errors = [error for error in invalid.errors(include_url=False) if not _is_secondary_error(error)]
        found = [error for error in errors if not mended.explains(error)]
        problems += [_problem(error, document, root) for error in found]
        causes = [place for error in errors for place in _causes(error)]
        # If replacing the values makes no progress, replace their parents.
        if not mended.mend_all(causes) and not mended.mend_all(map(_around, causes)):
            return None, problems


def _problem(error: ErrorDetails, document: YamlDocument, root: type[Section]) -> PolicyProblem:
    at = _place(error)
    message = describe_validation_error(error, written=value_at(document.data, at), root=root, data=document.data)
    return document.problem(at, message, about=_causes(error))


def _is_secondary_error(error: ErrorDetails) -> bool:
    """Return whether an error merely follows from another, such as a list left too short by invalid items."""
    if error["type"] == "too_short":
        return len(error["input"]) >= int(error["ctx"]["min_length"])
    return error["type"] == "default_factory_not_called"


def _place(error: ErrorDetails) -> Location:
    at = tuple(error["loc"])
    return at[:-1] if at[-1] == "[key]" else at  # pydantic's word for "the key itself"


def _causes(error: ErrorDetails) -> list[Location]:
    """Return the locations that an error depends on, any of which may be at fault."""
    context = error.get("ctx", {})
    if not context.get("about"):
        return [_place(error)]
    above = tuple(error["loc"])[: len(error["loc"]) - context["depth"]]
    return [(*above, *place) for place in context["about"]]


def _around(at: Location) -> Location:
    """Return the location of the enclosing field, skipping a list index."""
    above = at[:-1] or at
    return above if isinstance(above[-1], str) else above[:-1]


class _RepairedCopy:
    """A copy of the data in which invalid values are replaced by a default or an example."""

    def __init__(self, data: dict[str, Any], root: type[Section]) -> None:
        self.data = data
        self._root = root
        self._places: set[Location] = set()

    def explains(self, error: ErrorDetails) -> bool:
        """Return whether a validation error may be a side effect of replacing an invalid value."""
        around = {cause[:end] for cause in _causes(error) for end in range(len(cause) + 1)}
        emptied = {place[:-1] for place in self._places if value_at(self.data, place[:-1]) == {}}
        return not around.isdisjoint(self._places) or not emptied.isdisjoint(_causes(error))

    def mend_all(self, places: Iterable[Location]) -> bool:
        """Replace the invalid values at these locations, and return whether any was replaced for the first time."""
        before = len(self._places)
        for place in places:
            self.mend(place)
        return len(self._places) > before

    def mend(self, at: Location) -> None:
        """Replace an invalid value with its field's example, or remove it. Each location is repaired only once."""
        if not at or at in self._places:
            return
        self._places.add(at)
        above = value_at(self.data, at[:-1])  # None if the parent was removed
        field = field_at(at, self._root, data=self.data)
        if isinstance(above, list):
            self._mend_item(above, at)
        elif isinstance(above, dict) and field is not None and field.examples:
            above[str(at[-1])] = copy.deepcopy(field.examples[0])
        elif isinstance(above, dict):
            above.pop(str(at[-1]), None)

    def _mend_item(self, items: list[Any], at: Location) -> None:
        if section_at(at, self._root, data=self.data) is not None:
            items[int(at[-1])] = {}  # the next pass fills in its required fields
        else:
            self.mend(at[:-1])


class _Dumper(yaml.SafeDumper):
    """Quotes every string that the policy loader would read as another type, and writes no aliases."""

    def ignore_aliases(self, data: object) -> bool:  # noqa: ARG002  # PyYAML's signature
        return True


use_core_schema(_Dumper)


class _HelmDumper(_Dumper):
    """Also quotes what Helm, which reads YAML 1.1, would take for a boolean or a number."""

    def represent_text(self, text: str) -> yaml.ScalarNode:
        return self.represent_scalar("tag:yaml.org,2002:str", text, style="'" if _NO_TEXT.fullmatch(text) else None)


_NO_TEXT: Final = re.compile(
    r"(?i)y|n|yes|no|on|off|[-+]?(0[box][\da-f_]+|\d[\d_]*(\.[\d_]*)?(e[-+]?\d+)?)|\d{4}-\d\d?-\d\d?"
)
_HelmDumper.add_representer(str, _HelmDumper.represent_text)


def policy_to_dict(policy: Policy) -> dict[str, Any]:
    """Return the whole policy, defaults included, as a dictionary with the same keys as the YAML file."""
    return policy.model_dump(mode="json", by_alias=True, exclude_none=True)


def dump(policy: Policy) -> str:
    """Return the whole policy, defaults included, as YAML that loads back to the same policy."""
    return _json_as_yaml(json.dumps(policy_to_dict(policy)))


@lru_cache(maxsize=4)  # writing YAML is slow, and each worker process is sent the same policy
def _json_as_yaml(text: str) -> str:
    return yaml.dump(json.loads(text), Dumper=_Dumper, sort_keys=False, allow_unicode=True, width=110)


def yaml_text(settings: Mapping[str, Any]) -> str:
    """Return settings as compact YAML: a list or mapping of plain values takes one line."""
    return yaml.dump(
        settings, Dumper=_HelmDumper, sort_keys=False, allow_unicode=True, width=110, default_flow_style=None
    )


def content_hash(policy: Policy) -> str:
    """Return a short hash of the policy's content; comments, order and explicit defaults do not change it."""
    canonical = json.dumps(policy_to_dict(policy), sort_keys=True, separators=(",", ":"))
    return hashlib.sha256(canonical.encode()).hexdigest()[:HASH_DIGITS]

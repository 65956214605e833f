"""Finds the types of rule, and reads each entry of `rules` with the settings of its type."""

import difflib
import importlib
import pkgutil
import re
from collections.abc import Iterator, Mapping
from typing import Annotated, Any, Final, Union

from pydantic import BeforeValidator, SerializeAsAny, ValidationInfo, WrapValidator

from policies.model import rules
from policies.model.fields import Remark, shown
from policies.model.rules.base import RuleSettings
from policies.values.plans import KEEP_ROOM, RELIEF, RULE, VIOLATIONS

_NAME: Final = re.compile(r"[a-z]([-A-Za-z0-9]{0,61}[A-Za-z0-9])?")
# The records of plans carry these in place of a rule's name.
_OF_PLANS: Final = (RULE, RELIEF, KEEP_ROOM, VIOLATIONS)


def _find_types() -> Iterator[tuple[str, type[RuleSettings]]]:
    for found in pkgutil.iter_modules(rules.__path__, f"{rules.__name__}."):
        members = () if found.name == __name__ else vars(importlib.import_module(found.name)).values()
        for member in members:
            if isinstance(member, type) and issubclass(member, RuleSettings) and member.model_fields["type"].default:
                yield member.model_fields["type"].default, member


RULE_TYPES: Final[Mapping[str, type[RuleSettings]]] = dict(_find_types())


def settings_class(name: object, written: object) -> type[RuleSettings]:
    """Return the settings class for an entry of `rules`, or the base class if its type is unknown."""
    kind = written.get("type", name) if isinstance(written, dict) else name
    return RULE_TYPES.get(str(kind), RuleSettings)


def _with_types(written: object) -> object:
    """Give each entry that has no `type` its name as the type."""
    if not isinstance(written, dict):
        return written
    return {
        name: {"type": name, **settings} if isinstance(settings, dict) else settings
        for name, settings in written.items()
    }


def _read_settings(written: Any, handler: Any, info: ValidationInfo) -> Any:  # noqa: ANN401  # as pydantic passes them
    if not isinstance(written, dict):
        return handler(written)
    kind = str(written["type"])
    if kind not in RULE_TYPES:
        near = "".join(f"did you mean {similar}? " for similar in difflib.get_close_matches(kind, RULE_TYPES, n=1))
        raise ValueError(f"unknown rule type {shown(kind)}; {near}valid types: {', '.join(sorted(RULE_TYPES))}")
    return RULE_TYPES[kind].model_validate(written, context=info.context, by_alias=True, by_name=not info.context)


_ANY_TYPE: Final[Any] = Union[RuleSettings, *RULE_TYPES.values()]
Rules = Annotated[
    dict[str, Annotated[SerializeAsAny[RuleSettings], WrapValidator(_read_settings, json_schema_input_type=_ANY_TYPE)]],
    BeforeValidator(_with_types),
]


def name_conflicts(listed: Mapping[str, RuleSettings]) -> Iterator[Remark]:
    """Reject rule names that would be ambiguous in records, events and metrics."""
    for name, settings in listed.items():
        at = ("rules", name)
        if not _NAME.fullmatch(name):
            expected = "up to 63 letters, digits and -, beginning with a lowercase letter"
            yield Remark(at=at, message=f"invalid rule name {shown(name)}: expected {expected}")
        elif name in _OF_PLANS:
            yield Remark(at=at, message=f"the name {name} is reserved for plans")
        elif name != settings.type and name in RULE_TYPES:
            yield Remark(at=at, message=f"expected type {name} for the rule of that name, got {settings.type}")
        elif name != settings.type and settings.built_in:
            yield Remark(at=at, message=f"there is only one rule of type {settings.type}: name it {settings.type}")

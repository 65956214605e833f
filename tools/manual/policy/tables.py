"""The tables of the policy's settings and rules, in Markdown.

The tables give the value that a new user has, which is that of the preset `recommended-v2`.
"""

from collections.abc import Iterable, Iterator
from functools import reduce
from typing import Any, Final

import yaml

from manual.markdown import page, table
from manual.policy.settings_list import NAME, Schema, Setting, Values, list_settings, nested_section, type_text
from policies.model.loading import load_preset, policy_to_dict
from policies.model.merging import PRESET
from policies.model.policy import Policy
from policies.model.presets import DEFAULT_PRESET
from policies.model.rules.base import RuleSettings
from policies.model.rules.catalog import RULE_TYPES
from policies.model.schema import default_text, json_schema

# The sections that have a table of their own within that of their parent, and the headings of these tables.
_SUBSECTIONS: Final = {
    "signals.prometheus": "Prometheus URL and authentication",
    f"signals.resources.{NAME}": "Queries for CPU, memory and other resources",
    "eviction.discardEmptyDirs": "emptyDir volumes",
    "plan.consolidation": "Consolidation",
    "plan.eviction": "Rate limits and safety checks of plans",
}
# The settings whose value another page lists.
_LISTED_ELSEWHERE: Final = {"eviction.discardEmptyDirs.matching": "[a list](reasons.md#scratch-volumes-emptydir)"}
_EVIDENT_TYPES: Final = frozenset({"boolean", "duration", "integer", "list", "map", "share", "text"})  # from a value
_HEADINGS: Final = ("setting", "value", "meaning")


def render() -> str:
    """Return a heading and a table for each section of the policy but `rules`."""
    schema = json_schema()
    definitions = schema["$defs"]
    fields = {key: field for key, field in schema["properties"].items() if key not in {"rules", PRESET}}
    built_in = Policy(api_version="bayplan.dev/v1alpha1", kind="Policy")
    values = Values(chosen=_preset_values(), built_in=policy_to_dict(built_in))
    settings = list(list_settings("", {"properties": fields}, values, definitions))
    sections = {key: name for key, field in fields.items() if (name := nested_section(field)[1])}

    blocks = ["## Top-level settings", *_table(setting for setting in settings if _top(setting) not in sections)]
    for key, name in sections.items():
        blocks += [f"## {key}", definitions[name]["description"]]
        blocks += _section_tables([setting for setting in settings if _top(setting) == key], schema)
    limit = definitions["Limit"]
    blocks += ["## Rate limits", limit["description"], *_table(list_settings("limits[]", limit, Values(), definitions))]
    return page(blocks)


def render_rules() -> str:
    """Return the settings that all rules share, and a heading for each rule."""
    definitions = json_schema()["$defs"]
    listed = _preset_values()["rules"]
    common = definitions[RuleSettings.__name__]
    defaults = _dump(RuleSettings())
    settings = list_settings(f"rules.{NAME}", common, Values(chosen=defaults, built_in=defaults), definitions)
    blocks = ["### Settings of every rule", *_table(settings)]

    running = [*listed, *(name for name, rule in RULE_TYPES.items() if rule.built_in)]
    for name in dict.fromkeys([*running, *RULE_TYPES]):
        rule = RULE_TYPES[name]
        section = definitions[rule.__name__]
        shared = {key for key, field in section["properties"].items() if field == common["properties"].get(key)}
        own = {key: field for key, field in section["properties"].items() if key not in {*shared, "type"}}
        built_in = _dump(rule.model_construct())
        values = Values(chosen=listed.get(name, built_in), built_in=built_in)
        state = f"**{'On' if name in running else 'Off'}{', needs metrics' if rule.needs_steering else ''}.**"
        blocks += [f"### Rule {name}", f"{state} {' '.join(section['description'].split())}"]
        blocks += _table(list_settings(f"rules.{name}", section | {"properties": own}, values, definitions))
    return page(blocks)


def _preset_values() -> dict[str, Any]:
    return policy_to_dict(load_preset(DEFAULT_PRESET).policy)


def _dump(rule: RuleSettings) -> dict[str, Any]:
    return rule.model_dump(mode="json", by_alias=True, exclude_none=True)


def _top(setting: Setting) -> str:
    return setting.path.partition(".")[0].removesuffix("[]")


def _section_tables(settings: list[Setting], schema: Schema) -> Iterator[str]:
    """Yield the table of a top-level section, and then those of its subsections."""
    by_subsection: dict[str, list[Setting]] = {"": []}
    for setting in settings:
        subsection = next((path for path in _SUBSECTIONS if setting.path.startswith(f"{path}.")), "")
        by_subsection.setdefault(subsection, []).append(setting)
    for path, members in by_subsection.items():
        if path:
            yield f"### {_SUBSECTIONS[path]}"
            yield _section_at(path, schema)["description"]
        yield from _table(members)


def _section_at(path: str, schema: Schema) -> Schema:
    section = schema
    for key in path.removesuffix(f".{NAME}").split("."):
        section = schema["$defs"][nested_section(section["properties"][key])[1]]
    return section


def _table(settings: Iterable[Setting]) -> Iterator[str]:
    """Yield a table, and then the values that are too long for its cells."""
    rows = []
    long_values: list[str] = []
    for setting in settings:
        kind, value = type_text(setting.schema), _value_cell(setting)
        is_evident = kind in _EVIDENT_TYPES and value.startswith("`")
        name = f"`{setting.path}`" if is_evident else f"`{setting.path}` ({kind})"
        is_repeated = setting.path.startswith("plan.eviction.coolDown.")
        meaning = f"As `{setting.path.removeprefix('plan.')}`." if is_repeated else setting.schema["description"]
        rows.append((name, value, meaning))
        if _is_long(setting.value) and setting.path not in _LISTED_ELSEWHERE:
            long_values += _long_value(setting)
    if rows:
        yield table(_HEADINGS, rows)
    yield from long_values


def _is_long(value: object) -> bool:
    return isinstance(value, list) and any(isinstance(entry, dict) for entry in value)


def _value_cell(setting: Setting) -> str:
    if setting.required:
        return "required"
    if setting.by_name:
        return _values_by_name(setting)
    value = _LISTED_ELSEWHERE.get(setting.path) or _value_text(setting.value, setting.schema)
    if _is_long(setting.value) and setting.path not in _LISTED_ELSEWHERE:
        return "see below"
    default = _value_text(setting.default, setting.schema)
    return value if value == default else f"{value} (built-in: {default})"


def _values_by_name(setting: Setting) -> str:
    """Return the value of each named entry that differs from the default, and then the default."""
    default = _value_text(setting.default, setting.schema)
    names_by_value: dict[str, list[str]] = {}
    for name, value in setting.by_name.items():
        names_by_value.setdefault(_value_text(value, setting.schema), []).append(name)
    differing = [f"{value} for {', '.join(names)}" for value, names in names_by_value.items() if value != default]
    otherwise = [f"else {default}"] if setting.default is not None else []
    return "; ".join([*differing, *otherwise]) if differing else default


def _value_text(value: object, field: Schema) -> str:
    kind = type_text(field)
    if value is None or value == "":
        return "not set"
    if kind == "query":
        return "set"
    if isinstance(value, dict) and kind == "map" and value:
        return ", ".join(f"`{name}`" for name in value)
    return f"`{default_text(_as_written(value, is_share=kind.endswith('share')))}`"


def _as_written(value: object, *, is_share: bool = False) -> object:
    """Return a value as a user writes it: shares in percent, text quoted if need be, and no empty fields."""
    if isinstance(value, float) and is_share:
        return f"{value:.0%}"
    if isinstance(value, str) and value.startswith("*"):
        return f'"{value}"'
    if isinstance(value, list):
        return [_as_written(entry) for entry in value]
    if isinstance(value, dict):
        filled = {key: entry for key, entry in value.items() if entry not in ([], {})}
        return {key: _as_written(entry, is_share=is_share or key == "orShare") for key, entry in filled.items()}
    return value


def _long_value(setting: Setting) -> Iterator[str]:
    """Yield a list of sections as YAML for values.yaml, and its built-in default if that differs."""
    keys = ["policy", *setting.path.split(".")]
    nested = reduce(lambda inner, key: {key: inner}, reversed(keys), _as_written(setting.value))
    yield f"The value of `{setting.path}`:"
    yield f"```yaml\n{yaml.safe_dump(nested, default_flow_style=None, sort_keys=False, width=100)}```"
    if setting.default != setting.value:
        yield f"Its built-in default is `{default_text(_as_written(setting.default))}`."

"""`python -m manual.chart_schema`: generates the Helm chart's schemas, presets and table of removed keys.

Helm checks the user's `policy` values against values.schema.json. They are only a part of a policy, so nothing is
required there, and they may be in the forms that the loader repairs (`policies.model.loading`). policy.schema.json has
the same definitions, for the templates that merge the policy. Only they read the keywords `types` and `off`.
"""

import json
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any, Final

import yaml
from pydantic.json_schema import GenerateJsonSchema, JsonSchemaValue
from pydantic_core import core_schema

from policies.model import removed
from policies.model.document import value_at
from policies.model.fields import Matching
from policies.model.lists import ADD, REPLACE
from policies.model.loading import fields_by_yaml_key, load, policy_to_dict
from policies.model.policy import Policy
from policies.model.presets import preset_names, preset_text
from policies.model.rules.catalog import RULE_TYPES
from policies.model.switches import ANY, OFF, SWITCHES

type Schema = dict[str, Any]
FOLDER: Final = Path("deploy")
_DRAFT: Final = "http://json-schema.org/draft-07/schema#"  # Helm 3 knows no later one
_NUMBER: Final = r"-?([0-9]*\.)?[0-9]+"
_DURATION: Final = r"([0-9]+(\.[0-9]+)?(ms|[smhd]))+"
_AMOUNT: Final = r"[0-9]+(\.[0-9]+)?"
_MATCHER: Final = r"""\s*(\w+|"[^"\\]+")\s*(=~|!~|!=|=)\s*("(\\.|[^"\\])*"|'(\\.|[^'\\])*'|`[^`]*`)\s*"""


def _text(pattern: str, *other_types: str, **more: object) -> Schema:
    return {"type": ["string", *other_types] if other_types else "string", "pattern": f"^({pattern})$", **more}


# What the model checks in code, by the field's format or the name of its validator. Go's patterns cannot look ahead.
_BY_NAME: Final[Mapping[str, Schema]] = {
    "duration": _text(_DURATION, "integer", anyOf=[{"type": ["string", "null"]}, {"const": 0}]),
    # Helm passes 1.0 on as 1, which the model refuses as ambiguous.
    "share": _text(r"(100(\.0+)?|[0-9]{1,2}(\.[0-9]+)?)%|0?\.[0-9]+|0|1\.0+", "number", minimum=0, exclusiveMaximum=1),
    "objective": _text(f"{_NUMBER}|{_DURATION}", "number", exclusiveMinimum=0),
    "quantity": _text(rf"{_AMOUNT}([KMGT]i|[mkMGT])?", "number", exclusiveMinimum=0),
    "query": {"type": "string", "pattern": r"\S"},
    "label matchers": _text(rf"({_MATCHER}(,|$))*\s*"),
    "threshold_or_off": _text(f"{_NUMBER}|off", "number", "boolean", maximum=1) | {"not": {"const": True}},
    "count_or_any": _text("any", "integer", minimum=0),
    "_victims": _text("any|rolling-update", "integer", minimum=0),
    "size_or_off": _text(rf"{_AMOUNT}([KMGT]i|[kMGT])|off", "boolean") | {"not": {"const": True}},
    "url": _text(r"(https?://)?([^\s?#@:/\[]+|\[[0-9a-fA-F:.]+\])(:[1-9][0-9]{0,4})?(/[^\s?#@]*)?"),
    "_path_pattern": _text(r"(/(\*|[^/*\s]+))+"),
    "_taint": _text(r"([a-z0-9][-.a-z0-9]*/)?[A-Za-z0-9][-.\w]*(=[A-Za-z0-9][-.\w]*)?"),
    "_time_of_day": _text("([01][0-9]|2[0-3]):[0-5][0-9]"),
}
_COPIED: Final[tuple[str, ...]] = (
    "minimum",
    "maximum",
    "exclusiveMinimum",
    "minLength",
    "maxLength",
    "minItems",
    "pattern",
    "not",
)
# The settings whose default the templates need, to derive rights and to write the notes.
_READ_BY_TEMPLATES: Final = (
    "enforce",
    "drains.enforce",
    "plan.mode",
    "plan.waitForAutoscaler",
    "signals.prometheus.url",
    "steering.reserveDestination",
)
_BOUNDS: Final = {"ge": "minimum", "le": "maximum", "gt": "exclusiveMinimum"}


class _WithValidators(GenerateJsonSchema):
    """Adds what pydantic leaves out: the bounds of durations, and the name or pattern of a field's validator."""

    def model_schema(self, schema: core_schema.ModelSchema) -> JsonSchemaValue:
        found = super().model_schema(schema)
        for key, field in fields_by_yaml_key(schema["cls"]).items():
            for constraint in field.metadata:
                found["properties"][key] |= {
                    to: getattr(constraint, at) for at, to in _BOUNDS.items() if hasattr(constraint, at)
                }
        return found

    def function_before_schema(self, schema: core_schema.BeforeValidatorFunctionSchema) -> JsonSchemaValue:
        return super().function_before_schema(schema) | _checked_by(schema["function"]["function"])

    def function_after_schema(self, schema: core_schema.AfterValidatorFunctionSchema) -> JsonSchemaValue:
        return super().function_after_schema(schema) | _checked_by(schema["function"]["function"])


def _checked_by(function: object) -> Schema:
    if (name := getattr(function, "__name__", "")) in _BY_NAME:
        return {"format": name}
    if not isinstance(function, Matching):
        return {}
    found: Schema = {"maxLength": function.longest}
    pattern = function.pattern
    if pattern.startswith("(?!"):
        refused, _, pattern = pattern.removeprefix("(?!").partition(")")
        found["not"] = {"type": "string", "pattern": f"^{refused}"}
    return _text(pattern) | found


def _field(field: Schema) -> Schema:
    """Convert the schema of a value to what Helm may accept for it."""
    members = [member for member in field.get("anyOf", ()) if member.get("type") != "null"]
    bounds = {key: field[key] for key in _COPIED if key in field}
    bounds |= {key: field[name] for name, key in _BOUNDS.items() if name in field}
    if field.get("format") in _BY_NAME:
        return bounds | _BY_NAME[field["format"]]
    if len(members) == 1:
        return _field(members[0] | bounds)
    if members:
        return {"anyOf": [*map(_field, members)]}
    if "$ref" in field:
        return {"$ref": field["$ref"]}
    if choices := field.get("enum", [field["const"]] if "const" in field else []):
        return {"enum": [*choices, False] if "off" in choices else choices}
    return _by_type(field) | bounds


def _by_type(field: Schema) -> Schema:
    match field.get("type"):
        case "number":
            return _text(_NUMBER, "number")
        case "array":
            return {"type": "array", "items": _field(field["items"])}
        case "object":
            return _mapping(field)
        case kind:
            return {"type": kind} if kind else {}


def _mapping(field: Schema) -> Schema:
    """Convert the schema of a mapping whose keys the user chooses."""
    entry = field.get("additionalProperties") or next(iter(field.get("patternProperties", {}).values()))
    found: Schema = {"type": "object", "additionalProperties": _or_null(_field(entry))}
    if keys := next(iter(field.get("patternProperties", ())), None):
        found["propertyNames"] = {"pattern": keys}
    return found


def _rules() -> Schema:
    """Return the schema of `rules`, where an entry's `type`, or else its name, selects its settings."""
    types = {kind: {"$ref": f"#/definitions/{settings.__name__}"} for kind, settings in RULE_TYPES.items()}
    by_type = [
        {"if": {"properties": {"type": {"const": kind}}}, "then": type_schema} for kind, type_schema in types.items()
    ]
    named = {
        "type": ["object", "null"],
        "if": {"required": ["type"]},
        "then": {"properties": {"type": {"enum": [*types]}}, "allOf": by_type},
        "else": {"anyOf": [*types.values()]},  # `policyText` may have the type
    }
    properties = {kind: _or_null(type_schema) for kind, type_schema in types.items()}
    return {"type": "object", "types": True, "properties": properties, "additionalProperties": named}


def _or_null(field: Schema) -> Schema:
    if "enum" in field:
        return field | {"enum": [*field["enum"], None]}
    if "type" in field:
        return field | {"type": [*([field["type"]] if isinstance(field["type"], str) else field["type"]), "null"]}
    return {"if": {"type": "null"}, "else": field}


def _or_operation(field: Schema) -> Schema:
    """Let a list be written as `add` or `replace`, too."""
    entries = {"type": "array", "items": field["items"]}
    operation = {"properties": dict.fromkeys((ADD, REPLACE), entries), "additionalProperties": False}
    return {"if": {"type": "object"}, "then": operation | {"minProperties": 1, "maxProperties": 1}, "else": field}


def _section(name: str, section: Schema) -> Schema:
    properties = {}
    for key, field in section["properties"].items():
        found = _field(field)
        is_list = found.get("type") == "array"
        # A key with nothing under it is null, too. That must not reset a whole top-level section.
        if name != "Policy" or "$ref" not in found:
            found = _or_null(found)
        has_default = is_list and field.get("default")
        found = _or_operation(found) if is_list else found
        properties[key] = found | ({"default": field["default"]} if has_default else {})
    return {"type": "object", "additionalProperties": False, "properties": properties}


def definitions() -> dict[str, Schema]:
    """Return the schema of each section by its class name; that of the whole policy is `Policy`."""
    model = Policy.model_json_schema(
        by_alias=True, ref_template="#/definitions/{model}", schema_generator=_WithValidators
    )
    found = {name: _section(name, section) for name, section in (model["$defs"] | {"Policy": model}).items()}
    found["Policy"]["properties"]["rules"] = _rules()
    for at in sorted(SWITCHES, key=len, reverse=True):
        _allow_off(_schema_at(at, found), SWITCHES[at])
    return found


def _schema_at(at: tuple[str, ...], sections: Mapping[str, Schema]) -> Schema:
    found = sections["Policy"]
    for key in at:
        found = found["additionalProperties"] if key == ANY else found["properties"][key]
        found = found.get("else", found)
        found = sections[found["$ref"].rpartition("/")[2]] if "$ref" in found else found
    return found


def _allow_off(mapping: Schema, keys: tuple[str, ...]) -> None:
    properties = mapping.get("properties", {})
    for key in properties if ANY in keys else keys:
        properties[key] = _or_off(properties[key])
    if ANY in keys:
        mapping["additionalProperties"] = _or_off(mapping["additionalProperties"])


def _or_off(field: Schema) -> Schema:
    plain = field["else"] if field.get("if") == {"type": "null"} else field
    return {"if": {"enum": [None, OFF, False]}, "else": plain, "off": True}


def _defaults() -> dict[str, Any]:
    """Return a policy that has only the model's defaults of `_READ_BY_TEMPLATES`."""
    empty = load("{apiVersion: bayplan.dev/v1alpha1, kind: Policy, signals: {source: none}}", file="defaults")
    settings = policy_to_dict(empty.policy)
    found: dict[str, Any] = {}
    for path in _READ_BY_TEMPLATES:
        *above, name = path.split(".")
        section = found
        for key in above:
            section = section.setdefault(key, {})
        section[name] = value_at(settings, (*above, name))
    return found


def _allow_removed(values: Schema) -> None:
    """Let the removed keys pass with any value. The templates judge them, since a schema cannot name a remedy."""
    sections = values["definitions"]
    for setting in removed.REMOVED_SETTINGS:
        *above, name = setting.path.split(".")
        _schema_at(tuple(above), sections)["properties"][name] = {}
    for value in removed.REMOVED_CHART_VALUES:
        section = values
        *above, name = value.path.split(".")
        for key in above:
            blank = {"type": ["object", "null"], "additionalProperties": False, "properties": {}}
            section = section["properties"].setdefault(key, blank)
        section["properties"][name] = {}


def _by_path(keys: tuple[removed.RemovedKey, ...]) -> dict[str, object]:
    return {key.path: {"harmless": key.harmless, "remedy": key.remedy} for key in keys}


def _removed_tables() -> dict[str, object]:
    return {
        "settings": _by_path(removed.REMOVED_SETTINGS),
        "values": _by_path(removed.REMOVED_CHART_VALUES),
        "presets": {name: removed.describe_removed_preset(name) for name in removed.REMOVED_PRESETS},
    }


def _lines(value: object, depth: int) -> Iterator[str]:
    """Yield JSON with one line for each setting, which keeps the files and their diffs short."""
    if not isinstance(value, dict) or not value or depth == 0:
        yield json.dumps(value)
        return
    yield "{"
    for index, (key, member) in enumerate(value.items(), start=1):
        lines = [*_lines(member, depth - 1)]
        lines[0] = f"{json.dumps(key)}: {lines[0]}"
        lines[-1] += "," if index < len(value) else ""
        yield from (f"  {line}" for line in lines)
    yield "}"


def render(folder: Path = FOLDER) -> dict[Path, str]:
    """Return the text of each generated file by its path."""
    head = {"$schema": _DRAFT, "$comment": "Generated by `make docs` from deploy/values.schema.yaml and policies/model"}
    values = yaml.safe_load((folder / "values.schema.yaml").read_text(encoding="utf-8"))
    values["properties"] |= {key: {"$ref": "#/definitions/Policy"} for key in ("assessed", "policy")}
    values["definitions"] = definitions()
    for section in ("Policy", "Drains"):  # the templates make lists of what `--set` gives
        values["definitions"][section]["properties"]["enforce"] = values["properties"]["enforce"]
    _allow_removed(values)
    files = {
        "values.schema.json": head | values,
        "policy.schema.json": head | {"default": _defaults(), "definitions": definitions()},
        "removed.json": {"$comment": "Generated by `make docs` from policies/model/removed.py"} | _removed_tables(),
    }
    texts = {name: "\n".join(_lines(content, 4)) + "\n" for name, content in files.items()}
    texts |= {f"files/presets/{name}.yaml": preset_text(name) for name in preset_names()}  # Helm reads no other
    return {folder / "chart" / name: text for name, text in texts.items()}


if __name__ == "__main__":
    for path, text in render(Path(sys.argv[1]) if len(sys.argv) > 1 else FOLDER).items():
        path.write_text(text, encoding="utf-8")

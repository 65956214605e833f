"""Lists the settings of a policy by their full paths, each with its type, its value and its built-in default."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Final

from manual.markdown import format_alternatives

type Schema = Mapping[str, Any]
NAME: Final = "NAME"  # stands in a path for a key that the user chooses
_KUBERNETES: Final = "https://kubernetes.io/docs/concepts"
# Sections that are described in another place, and the link that stands for their type.
_LINKED: Final = {
    "Selector": f"[label selector]({_KUBERNETES}/overview/working-with-objects/labels/#label-selectors)",
    "RoomToleration": f"[tolerations]({_KUBERNETES}/scheduling-eviction/taint-and-toleration/)",
    "AddedAffinity": f"[node affinity]({_KUBERNETES}/scheduling-eviction/assign-pod-node/#node-affinity)",
    "DefaultConstraint": f"[spread constraints]({_KUBERNETES}/scheduling-eviction/topology-spread-constraints/)",
    "Limit": "[rate limits](#rate-limits)",
}
_WORDS: Final = {"string": "text", "integer": "integer", "number": "number", "boolean": "boolean"}


@dataclass(frozen=True, slots=True, kw_only=True)
class Setting:
    """A setting with its value in a policy. `by_name` has the values instead if its path contains `NAME`."""

    path: str
    schema: Schema
    required: bool
    value: object
    default: object
    by_name: Mapping[str, object]


@dataclass(frozen=True, slots=True, kw_only=True)
class Values:
    """What a policy and the built-in defaults have in one section. Both are None in an entry that the user adds."""

    chosen: Mapping[str, Any] | None = None
    built_in: Mapping[str, Any] | None = None
    entries: Mapping[str, Mapping[str, Any]] | None = None


def list_settings(path: str, section: Schema, values: Values, definitions: Schema) -> Iterator[Setting]:
    """Yield the settings of a section and of the sections in it. A plain section is no setting itself."""
    for key, field in section["properties"].items():
        place = f"{path}.{key}" if path else key
        default = field.get("x-default", field.get("default"))
        built_in = default if values.built_in is None else values.built_in.get(key)
        value = default if values.chosen is None else values.chosen.get(key)
        suffix, inner = nested_section(field)
        setting = Setting(
            path=place,
            schema=field,
            required=key in section.get("required", ()),
            value=value,
            default=built_in,
            by_name={name: entry.get(key) for name, entry in (values.entries or {}).items()},
        )
        if inner is None or inner in _LINKED:
            yield setting
        elif suffix:  # a list or a map of sections
            yield setting
            entries = value if suffix == f".{NAME}" else None
            yield from list_settings(place + suffix, definitions[inner], Values(entries=entries), definitions)
        else:
            yield from list_settings(place, definitions[inner], Values(chosen=value, built_in=built_in), definitions)


def nested_section(field: Schema) -> tuple[str, str | None]:
    """Return what the path to a field's section adds (`[]`, `.NAME` or nothing), and the section's name if any."""
    field = _without_null(field)
    if "$ref" in field:
        return "", field["$ref"].rpartition("/")[2]
    if "items" in field:
        return "[]", nested_section(field["items"])[1]
    return f".{NAME}", nested_section(_entry(field))[1] if field.get("type") == "object" else None


def type_text(field: Schema) -> str:
    """Return a field's type in words."""
    if "format" in field:
        return str(field["format"])
    if "enum" in field or "const" in field:
        choices = field.get("enum", [field.get("const")])
        return format_alternatives([f"`{choice}`" for choice in choices if choice != ""])
    if "anyOf" in field:
        members = (type_text(member) for member in field["anyOf"] if member.get("type") != "null")
        return " or ".join(dict.fromkeys(members))
    if field.get("type") in {"array", "object"}:
        return _collection_text(field)
    return _LINKED.get(nested_section(field)[1] or "") or _WORDS.get(str(field.get("type")), "")


def _collection_text(field: Schema) -> str:
    is_list = field["type"] == "array"
    entry_type = type_text(field["items"] if is_list else _entry(field))
    collection = "list" if is_list else "map"
    return collection if entry_type in {"", "text"} else f"{collection} of {entry_type}"


def _entry(mapping: Schema) -> Schema:
    """Return the schema of the values of a mapping whose keys the user chooses."""
    entry: Schema = mapping.get("additionalProperties") or next(iter(mapping["patternProperties"].values()))
    return entry


def _without_null(field: Schema) -> Schema:
    members = [member for member in field.get("anyOf", ()) if member.get("type") != "null"]
    return members[0] if len(members) == 1 else field

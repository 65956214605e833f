"""Generate the policy's JSON schema and its Markdown reference page from the models."""

import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from functools import reduce
from operator import getitem
from typing import Any, Final

from policies.model.fields import duration_text
from policies.model.loading import load_preset, policy_to_dict
from policies.model.merging import PRESET
from policies.model.policy import Policy
from policies.model.presets import preset_names
from policies.model.queries import PLACEHOLDERS
from policies.model.rules.base import RuleSettings
from policies.model.rules.catalog import RULE_TYPES
from policies.values.formatting import format_alternatives, format_share


def json_schema() -> dict[str, Any]:
    """Return the JSON schema of a policy file, with defaults in their YAML form (`5m`, `50%`)."""
    schema = Policy.model_json_schema(by_alias=True)
    for part in (schema, *schema["$defs"].values()):
        part.pop("title")
        part["properties"] = {key: _tidy(field) for key, field in part["properties"].items()}
    schema["properties"][PRESET] = {
        "enum": list(preset_names()),
        "type": "string",
        "description": "The preset that this policy changes. Default none.",
    }
    return {"$schema": "https://json-schema.org/draft/2020-12/schema", "title": "Bayplan policy"} | schema


def _tidy(field: dict[str, Any]) -> dict[str, Any]:
    tidy = {key: value for key, value in field.items() if key != "title"}
    default = field.get("default")
    if default is None:
        tidy.pop("default", None)
    elif field.get("format") == "duration":
        tidy["default"] = duration_text(default)
    elif field.get("format") == "share":
        tidy["default"] = f"{default:.0%}"
    return tidy


def default_text(value: object) -> str:
    """Format a default value in YAML's flow style."""
    if isinstance(value, list):
        return "[" + ", ".join(default_text(item) for item in value) + "]"
    if isinstance(value, dict):
        return "{" + ", ".join(f"{key}: {default_text(item)}" for key, item in value.items()) + "}"
    if isinstance(value, float):
        return f"{value:g}"
    return value if isinstance(value, str) else json.dumps(value)


_HEAD: Final = """\
# Policy reference

<!-- Generated from policies/model by `python -m bayplan.reference`; change the descriptions there, not here. -->

The policy holds all settings of both services. Name a preset, and write only what differs:

```yaml
preset: recommended-v2
enforce: [shop]
signals:
  prometheus: {{url: http://prometheus.observability:9090}}
  resources: {{io: off}}
```

## The fields that people set

Most policies need only a few of these. Each links to its section, which has the details.
*Headroom* is the free share of a node's busiest resource: 0.1 means a load of 90%.

{common}

## Changing a preset

Your mappings are merged into the preset's, and so are further documents of `kind: PolicyPatch`, which is how the chart
passes its values. If you change `signals.source`, the preset's resources and objectives are replaced.

| to switch off | write |
|---|---|
| a rule | `rules: {{tooManyRestarts: off}}`, short for `{{enabled: false}}` |
| a resource, or one of its queries | `signals: {{resources: {{io: off, cpu: {{pressure: off}}}}}}` |
| an entry of `objectives.latency`, `objectives.histograms` or `prices` | `NAME: off` |
| Prometheus' `selector` or credentials, a `caFile`, a histogram's `matchers` | `off` |
| a list | `slos: []` |

`null` drops any entry, or restores the default given below, which need not be the preset's value. Keep it out of Helm's
values: Helm 4.2, and with it Argo CD 3.5, loses it on the way to a subchart, so what it dropped is on again.

A list replaces the preset's, or the default. To keep that and add to it, write `exclude: {{add: [payments]}}`.
`policy check` warns of a list that drops a preset's scratch space, excluded or protected namespaces, or limits;
`{{replace: [...]}}` silences the warning. `add` cannot change a limit that the list has: write the whole list.

An upgrade does not let a preset, or a saved copy of one, evict a pod that it protected. The changelog names the
exceptions under "Upgrading": they are corrections, such as reading `safe-to-evict: "true"` as a permission.

`bayplan policy check FILE` validates a policy and shows the differences; `--effective` prints the whole result.
`bayplan policy preset` lists the presets or prints one, and `bayplan policy schema` prints the JSON schema.

## Syntax

* **duration**: a number with `ms`, `s`, `m`, `h` or `d`, or several (`1h30m`), up to `36500d`. Only 0 needs no unit.
* **share**: `80%`, or a number from 0.0 to 1.0.
* **query**: PromQL, with these placeholders:
{placeholders}
* Unknown and duplicate keys, aliases and tags are rejected. The syntax is YAML 1.2: `off` is a string, `80e9` a number.
* Valid changes apply without a restart. An invalid one is logged, counted and shown in `/readyz`.
  All evictions stop until it is mended; the extender keeps the old policy.
"""
# What the guides, the overlays and the remedies of `assess` and `doctor` ask for most, in the order of need.
COMMON_FIELDS: Final = (
    "enforce",
    "scope.namespaces.exclude",
    "scope.schedulerNames",
    "signals.source",
    "signals.prometheus.url",
    "rules",
    "objectives.latency",
    "buoyancy.filterBelow",
    "buoyancy.descheduleBelow",
    "buoyancy.descheduleAfter",
    "eviction.limits",
    "eviction.protectedNamespaces",
    "eviction.minReadyReplicas",
    "eviction.surge.enabled",
    "eviction.likeRollingUpdate",
    "eviction.discardEmptyDirs.matching",
    "drains.enabled",
    "drains.enforce",
    "plan.trigger",
    "plan.consolidation.mode",
)
_ANY_RULE: Final = {"$ref": "#/$defs/RuleSettings"}
_RULES_HEAD: Final = """\
# Rules

<!-- Generated from policies/model/rules by `python -m bayplan.reference`; change the descriptions there, not here. -->

A rule proposes pods to move, restart or remove, and the [rails](rails.md) decide. List it in the policy to enable it:

```yaml
rules:
  nodeTaints: {}
  restarts-in-dev:  # a name of your own needs a type
    type: tooManyRestarts
    threshold: 20
    scope: {namespaces: {include: [dev]}}
    limits: [{scope: workload, max: 1, orShare: 25%, window: 1h}]
    windows: [{days: [Sat, Sun], start: "22:00", end: "06:00", timeZone: Europe/Berlin}]
```

[Some settings](policy.md#rulesname) are common to all rules. Unless noted, a rule serves every scheduler's pods,
without the extender or Prometheus, as in the preset `standalone`.
"""
_WORDS: Final = {"string": "text", "integer": "whole number", "number": "number", "boolean": "boolean"}


def render() -> str:
    """Render the policy reference page as Markdown."""
    schema = json_schema()
    parts = list(_parts("", schema, schema["$defs"]))
    placeholders = "\n".join(f"  * `${name}`: {text}" for name, text in PLACEHOLDERS.items())
    head = _HEAD.format(placeholders=placeholders, common="\n".join(_common_fields(parts)))
    return "\n".join([head, *(line for part in parts for line in _prose(part, parts))])


def render_rules() -> str:
    """Render the page of rules: each type with the settings that only it has."""
    definitions = json_schema()["$defs"]
    common = definitions[RuleSettings.__name__]["properties"]
    lines = [_RULES_HEAD]
    for name, settings in RULE_TYPES.items():
        schema = definitions[settings.__name__]
        own = {key: field for key, field in schema["properties"].items() if key not in common}
        needs = " Needs signals, and the extender or the webhook." if settings.needs_steering else ""
        first, space, rest = schema["description"].partition("\n\n")
        schema = schema | {"properties": own, "description": f"{first}{needs}{space}{rest}"}
        parts = list(_parts(name, schema, definitions))
        lines += (line for part in parts for line in _prose(part, parts))
    return "\n".join(lines).replace("\n\n\n", "\n\n").rstrip() + "\n"


@dataclass(frozen=True, slots=True)
class _Part:
    """A section of the schema with its YAML path."""

    path: str
    schema: dict[str, Any]

    @property
    def fields(self) -> dict[str, dict[str, Any]]:
        fields: dict[str, dict[str, Any]] = self.schema["properties"]
        return fields

    def place(self, key: str) -> str:
        return f"{self.path}.{key}" if self.path else key


def _parts(path: str, schema: dict[str, Any], definitions: dict[str, Any]) -> Iterator[_Part]:
    part = _Part(path, schema)
    yield part
    for key, field in part.fields.items():
        for suffix, name in _inner(field):
            yield from _parts(part.place(key) + suffix, definitions[name], definitions)


def _common_fields(parts: list[_Part]) -> Iterator[str]:
    """Yield the table of `COMMON_FIELDS`, each with the first sentence of its description."""
    recommended = policy_to_dict(load_preset("recommended-v2").policy)
    sections = {part.path: part for part in parts}
    yield "| field | meaning | in `recommended-v2` |\n|---|---|---|"
    for path in COMMON_FIELDS:
        section, _, key = path.rpartition(".")
        meaning = sections[section].fields[key]["description"].partition(". ")[0]
        anchor = section.replace(".", "").lower() or "the-document"
        *above, key = path.split(".")
        value = reduce(getitem, above, recommended).get(key)
        yield f"| [`{path}`](#{anchor}) | {meaning}. | {'not set' if value is None else _brief(value)} |"


def _brief(value: object) -> str:
    """Return a value as it fits a table's cell: a mapping by its names, limits in words, other sections counted."""
    match value:
        case dict():
            return ", ".join(f"`{name}`" for name in value) or "none"
        case [{"window": _}, *_]:
            return ", ".join(_limit_text(limit) for limit in value if isinstance(limit, dict))
        case [dict(), *_]:
            return f"{len(value)} entries"
    return f"`{default_text(value)}`"


def _limit_text(limit: Mapping[str, Any]) -> str:
    share = f" or {format_share(limit['orShare'])}" if "orShare" in limit else ""
    return f"{limit['max']}{share} per {limit['scope']} in {limit['window']}"


def _inner(field: dict[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield (path suffix, section name) for each section nested in a field. The suffix is `[]` for a list."""
    if "$ref" in field:
        yield "", field["$ref"].rpartition("/")[2]
    members = field.get("anyOf", [])
    # Each type of rule has its own section in rules.md.
    for member in [_ANY_RULE] if _ANY_RULE in members else members:
        yield from _inner(member)
    for key, suffix in (("items", "[]"), ("additionalProperties", ".<name>")):
        if isinstance(field.get(key), dict):
            yield from ((suffix + more, name) for more, name in _inner(field[key]))


def _kind(field: dict[str, Any]) -> str:
    if "format" in field:
        return str(field["format"])
    if "enum" in field or "const" in field:
        return format_alternatives(
            [f"`{value}`" if value != "" else "empty" for value in field.get("enum", [field.get("const")])]
        )
    if "anyOf" in field:
        return " or ".join(dict.fromkeys(_kind(member) for member in field["anyOf"] if member.get("type") != "null"))
    if field.get("type") == "array":
        return f"list of {_kind(field['items'])}".replace("of section", "of sections")
    if field.get("type") == "object":
        return f"mapping of names to {_kind(field['additionalProperties'])}".replace("to section", "to sections")
    return _WORDS.get(str(field.get("type")), "section")


def _default(part: _Part, key: str) -> str:
    """Return the "required" or "default" note for a field, or an empty string if no note is needed."""
    field = part.fields[key]
    if key in part.schema.get("required", ()):
        return ", required" if part.path else ", required without `preset`"
    value = field.get("default")
    if value in (None, "", [], {}) or _kind(field) == "section":
        return ""
    text = default_text(value)
    stated = re.search(rf"Default:? `?{re.escape(text)}`?(?![\w%]|\.\d)", field["description"])
    return "" if stated else f", default `{text}`"


def _prose(part: _Part, parts: list[_Part]) -> Iterator[str]:
    """Yield a section's entry. A section that occurs at several paths is described once, at the first."""
    first, *others = (other for other in parts if other.schema is part.schema)
    if first is not part:
        return
    # The places of a repeated parent are listed there, and imply those of its sections.
    schemas = {other.path: other.schema for other in parts}
    parent, _, key = part.path.rpartition(".")
    implied = {f"{path}.{key}" for path, schema in schemas.items() if schema is schemas.get(parent)}
    others = [other for other in others if other.path not in implied]
    title = f"`{part.path}`" if part.path else "The document"
    also = f" Also used at {', '.join(f'`{other.path}`' for other in others)}." if others else ""
    yield f"## {title}\n\n{part.schema['description']}{also}\n"
    for key, field in part.fields.items():
        yield f"* **`{key}`** ({_kind(field)}{_default(part, key)}). {field['description']}"
    yield ""

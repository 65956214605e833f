"""docs/reference/policy.md has every setting, with the value that it has under the preset."""

import re
from functools import reduce

import pytest

from manual import policy as policy_page
from manual.policy.settings_list import _LINKED
from manual.reasons import name_lists
from policies.model.fields import Section
from policies.model.loading import fields_by_yaml_key, load, load_preset, policy_to_dict, section_at
from policies.model.rules.base import RuleSettings
from policies.model.rules.catalog import RULE_TYPES

PAGE = policy_page.render()
ROW = re.compile(r"^\| `([^`]+)`(?: \(.*?\))? \| (.*?) \| ", re.MULTILINE)
CELLS = dict(ROW.findall(PAGE))
BLOCKS = re.findall(r"```yaml\n(.*?)```", PAGE, re.DOTALL)
LONG_VALUES = dict(re.findall(r"The value of `(.*?)`:\n\n```yaml\n(.*?)```", PAGE, re.DOTALL))
PRESET = load_preset("recommended-v2").policy
COMMON_KEYS = set(fields_by_yaml_key(RuleSettings))


def settings_of(section, path=()):
    """Yield the path and the value of each setting of a loaded policy, without the help of the page's generator."""
    for name, field in type(section).model_fields.items():
        value = getattr(section, name)
        place = (*path, field.alias or name)
        if isinstance(value, Section) and type(value).__name__ not in _LINKED:
            yield from settings_of(value, place)
        elif place in {("rules",), ("signals", "resources")}:
            for entry_name, entry in value.items():
                yield from settings_of(entry, (*place, entry_name))
        elif place != ("signals", "prometheus", "basicAuth") and place[::2] != ("rules", "type"):
            yield place, value


def row_of(path):
    """Return the path by which the page lists a setting. Named entries share their rows."""
    if ".".join(path) in CELLS:
        return ".".join(path)
    name_at = 1 if path[0] == "rules" else 2
    return ".".join((*path[:name_at], "NAME", *path[name_at + 1 :]))


def shown_value(path):
    """Return the text that the page gives as a setting's value."""
    cell = CELLS[row_of(path)].partition(" (built-in: ")[0]
    for part in cell.split("; "):
        value, _, names = part.removeprefix("else ").partition(" for ")
        if not names or path[2] in names.split(", "):
            return value
    return "not set"


def with_preset(patch):
    return load(f"preset: recommended-v2\n---\nkind: PolicyPatch\n{patch}", file="policy.yaml").policy


def as_patch(block):
    """Return a block of values.yaml as a part of a policy."""
    lines = block.partition("policy:\n")[2].splitlines()
    return "\n".join(line.removeprefix("  ") for line in lines)


def test_every_setting_of_the_preset_shows_the_presets_value(subtests):
    settings = dict(settings_of(PRESET))
    written = []
    for path, value in settings.items():
        with subtests.test(".".join(path)):
            shown = shown_value(path)
            if shown in {"not set", "set"}:
                assert (shown == "set") == (value not in (None, ""))
            elif shown == "see below":
                assert with_preset(as_patch(LONG_VALUES[".".join(path)])) == PRESET
            elif shown == "[a list](reasons.md#scratch-volumes-emptydir)":
                listed = set(re.findall("`(.*?)`", "".join(name_lists.sections())))
                assert {text for entry in value for text in (*entry.paths, *entry.names)} <= listed
            else:
                written.append((path, shown.strip("`")))

    # A policy that consists of the shown values changes nothing in the preset.
    text = ""
    for path, shown in written:
        nested = reduce(lambda inner, key: f"{{{key}: {inner}}}", reversed(path[1:]), shown)
        text += "" if path[0] in {"apiVersion", "kind"} else f"---\nkind: PolicyPatch\n{path[0]}: {nested}\n"
    assert len(written) > 250
    assert policy_to_dict(load(f"preset: recommended-v2\n{text}", file="shown.yaml").policy) == policy_to_dict(PRESET)


def test_the_built_in_default_is_shown_only_where_it_differs():
    assert CELLS["objectives.namespaces"] == '`["*"]` (built-in: `[]`)'
    assert CELLS["plan.trigger"] == "`scheduling-failure` (built-in: `off`)"
    assert CELLS["rules.tooManyRestarts.states"] == "`[CrashLoopBackOff]` (built-in: `[]`)"
    assert CELLS["buoyancy.descheduleAfter"] == "`3m`"


def keys_below(path):
    """Return the keys that follow a path in the page's rows."""
    return {re.split(r"[.\[]", row.removeprefix(f"{path}."))[0] for row in CELLS if row.startswith(f"{path}.")}


def test_every_field_of_an_entry_has_a_row():
    entries = {row.rpartition(".")[0] for row in CELLS if "[]" in row or ".NAME." in row}

    for path in sorted(entry for entry in entries if not entry.startswith(("rules.", "limits"))):
        location = tuple(0 if key == "0" else key for key in path.replace("[]", ".0").split("."))
        assert keys_below(path) == set(fields_by_yaml_key(section_at(location))), path
    assert {"slos[]", "plan.keepRoom[]", "objectives.histograms.NAME", "rules.NAME.windows[]", "limits[]"} <= entries


@pytest.mark.parametrize("name", RULE_TYPES)
def test_every_rule_has_a_heading_and_its_own_settings(name):
    section = PAGE.partition(f"\n### Rule {name}\n")[2].partition("\n#")[0]
    runs = name in PRESET.rules or RULE_TYPES[name].built_in

    assert ("**On" if runs else "**Off") in section
    assert ("needs metrics" in section) == RULE_TYPES[name].needs_steering
    assert keys_below(f"rules.{name}") | COMMON_KEYS == set(fields_by_yaml_key(RULE_TYPES[name]))


def test_every_example_is_a_valid_change(subtests):
    for block in BLOCKS:
        with subtests.test(block):
            with_preset(as_patch(block))

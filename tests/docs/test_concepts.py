"""The pages on concepts and older settings agree with the code. tests/e2e checks the chart's choices."""

import itertools
import json

import pytest
import yaml

from bayplan.policy.powers import powers_of
from policies.model.loading import load
from policies.model.presets import preset_names, preset_text
from tests.concepts_page import LAYOUT_COLUMNS, PRESET_ROWS, quoted, table
from tests.manifests import DEPLOY

ACTIONS = {name: (pods, quoted(modes)) for name, _, pods, modes in table("Label, scope and modes")[1:]}


def powers(**policy):
    return {one["name"]: one for one in powers_of(load(json.dumps(policy), file="policy.yaml").policy)["powers"]}


def everything_on(eviction="observe", plan="observe", consolidation="observe"):
    plans = {"trigger": "periodic", "mode": plan, "consolidation": {"mode": consolidation}}
    return powers(preset="recommended", eviction={"mode": eviction}, plan=plans, drains={"enabled": True})


def test_table_has_every_layout_and_preset():
    schema = json.loads((DEPLOY / "chart" / "values.schema.json").read_text())

    assert sorted(LAYOUT_COLUMNS) == sorted(schema["properties"]["layout"]["enum"])
    assert sorted([*PRESET_ROWS, "recommended-v2"]) == sorted(preset_names())


@pytest.mark.parametrize("preset", PRESET_ROWS)
def test_preset_observes_what_its_row_names_and_nothing_else(preset):
    modes = {name: one["mode"] for name, one in powers(preset=preset).items() if name != "enrolment"}

    assert modes == {name: "observe" if name in PRESET_ROWS[preset][0] else "off" for name in modes}


@pytest.mark.parametrize("modes", [*itertools.product(["observe", "enforce"], repeat=3)], ids="-".join)
def test_each_action_needs_exactly_the_modes_in_its_row(modes):
    settings = dict(zip(["eviction.mode", "plan.mode", "plan.consolidation.mode"], modes, strict=True))

    enforced = {name for name, one in everything_on(*modes).items() if one["mode"] == "enforce"} - {"surges"}

    assert enforced == {name for name, (_, keys) in ACTIONS.items() if {settings[key] for key in keys} == {"enforce"}}


@pytest.mark.parametrize("name", ["repairs", "clean-ups", "moves for load", "plans", "consolidation"])
def test_actions_for_steered_pods_are_those_that_need_enrolment(name):
    assert ACTIONS[name][0] == ("steered ones" if "enrolled" in everything_on()[name]["detail"] else "all")


def test_list_turns_on_what_the_concepts_say():
    told = {name: "enforce" if state == "on" else "off" for name, _, state in table("What may act where")[1:]}

    listed = powers(preset="recommended-v2", enforce=["shop"])

    assert told == {name: one["mode"] for name, one in listed.items() if name not in {"surges", "enrolment"}}


def test_thresholds_of_overload_are_those_of_recommended():
    preset = yaml.safe_load(preset_text("recommended"))["buoyancy"]

    told = [setting for row in table("Overloaded") for setting in quoted(row[2])]

    assert told == [f"buoyancy.{key}: {preset[key]}" for key in ("filterBelow", "descheduleBelow", "descheduleAfter")]

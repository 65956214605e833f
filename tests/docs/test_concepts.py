"""The pages "How Bayplan works" and "Older settings" agree with the code. tests/e2e checks the chart's choices."""

import itertools
import json

import pytest

from bayplan.policy.powers import powers_of
from policies.model.loading import load, load_preset
from policies.model.presets import preset_names
from tests.concepts_page import LAYOUT_COLUMNS, PRESET_ROWS, quoted, table
from tests.manifests import DEPLOY

POWER_NAMES = {"fixes": "repairs"}  # where JSON has another word than the pages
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
    assert ACTIONS[name][0] == ("labelled ones" if "enrolled" in everything_on()[name]["detail"] else "all")


def test_list_turns_on_what_the_page_says():
    _, *rows = table("What Bayplan does in a namespace")
    told = {POWER_NAMES.get(name, name): "enforce" if state == "on" else "off" for name, _, state in rows}

    listed = powers(preset="recommended-v2", enforce=["shop"])

    assert told == {name: one["mode"] for name, one in listed.items() if name not in {"surges", "enrolment"}}


def test_thresholds_of_load_are_those_of_the_preset():
    buoyancy = load_preset("recommended-v2").policy.buoyancy

    told = [threshold for threshold, _ in table("Load")[1:]]

    assert told == [
        f"above {1 - buoyancy.filter_below:.0%}",
        f"above {1 - buoyancy.deschedule_below:.0%} for {buoyancy.deschedule_after / 60:g} minutes",
    ]

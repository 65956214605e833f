"""The page "How Bayplan works" agrees with the code."""

import json

from bayplan.powers import powers_of
from policies.model.loading import load, load_preset
from tests.concepts_page import table

POWER_NAMES = {"fixes": "repairs"}  # where JSON has another word than the page


def powers(**policy):
    return {one["name"]: one for one in powers_of(load(json.dumps(policy), file="policy.yaml").policy)["powers"]}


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

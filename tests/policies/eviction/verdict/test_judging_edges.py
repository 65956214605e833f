"""Where the verdict sends a pod, and what it checks again before the move."""

import numpy as np
import pytest

from policies.buoyancy.expected_overload import risk_model
from policies.eviction.choosing import choose
from policies.eviction.forecast import forecast_cluster
from policies.eviction.known_load import Samples
from policies.eviction.landing import predict_scheduling
from policies.eviction.overload_gain import OverloadGain
from policies.eviction.steering import why_move_would_miss
from policies.eviction.verdict.intents import MAKE_ROOM, ForecastGain
from policies.eviction.verdict.judging import check_move, judge, recheck
from policies.model.buoyancy import Buoyancy
from policies.rules.objectives.backoff import service_keys
from policies.rules.objectives.gain import CureGain
from policies.values.cluster import Taint
from policies.values.controls import Controls
from policies.values.enrolment import ENROLL
from policies.values.evictions import PlacementGain, Refusal, Victim, as_evidence
from policies.values.pods import Owner
from tests.policies.eviction.scenes import (
    CLEAN_UP,
    OPTIONAL,
    REPAIR,
    RESTART,
    SPARE,
    SURGES,
    WEBHOOK,
    assert_says,
    cases,
    scene,
    victim,
)
from tests.policies.situations import make_proposal, make_standings

NO = Refusal("own", "no")
TAINTED = {"taints": (Taint("a", "", "NoSchedule"),)}
AVOIDED = {"taints": (Taint("a", "", "PreferNoSchedule"),)}
NOWHERE = {"nodes": {"n2": TAINTED, "n3": TAINTED}}
ANYWHERE = {"eviction": {"destination": "off"}}
NEW_NODE = {"policy": {"rules": {"nodeTaints": {"withoutDestination": True}}}}
SERVED = {"context": {"controls": Controls(schedulers=frozenset({"bayplan-scheduler"}))}}
RESERVED = SERVED | {"policy": {"steering": {"by": "extender"}}}
STEERED = WEBHOOK | SERVED
# kube-scheduler prefers n3 to n2, whatever the webhook adds.
OVERRULED = STEERED | {"nodes": {"n1": TAINTED, "n2": AVOIDED}}
NO_SIGNALS = {"context": {"samples": Samples(failure="timed out")}}
MODEL = risk_model(Buoyancy())
N3_FULL = {"demand": {"n3": 3.9}}


def repair(**gain):
    return REPAIR | {"gain": ForecastGain(**gain), "needs_extender": False}


def gaining(n2, n3):
    return repair(by_node=lambda *_: np.array([0, n2, n3]))


def measured(given):
    """Add the standings to a scene. Of their four cores, n1 needs 4.6, n2 one and n3 two, but for `demand`."""
    given = given | {"eviction": {"minReadyReplicas": 0} | given.get("eviction", {})}
    demand = {"n1": 4.6, "n2": 1, "n3": 2} | given.pop("demand", {})
    return *scene(given), make_standings(**{node: cores for node, cores in demand.items() if cores is not None})


def verdict(given):
    candidate, context, standings = measured(given)
    answer = judge(candidate, forecast_cluster(context, standings, ()))
    if isinstance(answer, Refusal):
        return f"{answer}."
    notes = [name for name in ("surge", "unsteered", "takes_kept_room") if getattr(answer.candidate, name)]
    return ", ".join([f"goes to {answer.destination}", *notes]) + "."


@cases(
    {
        "most headroom": ({}, "goes to n2."),
        "surge first": (SURGES, "goes to n2, surge."),
        "most gain": (gaining(1, 2), "goes to n3."),
        "no gain": (gaining(0, 0), "2 no better."),
        "gain by a test": (repair() | {"gain": PlacementGain("", lambda _, node: node.name == "n3")}, "goes to n3."),
        "advice": (repair(advise=lambda *_: "add a node") | NOWHERE, "where it is; add a node."),
        "bad timing": (repair(check_timing=lambda *_: NO), "own: no."),
        "bad landing": (repair(check_landing=lambda *_: NO), "own: no."),
        "plan is in the way": ({"context": {"beside_plan": lambda *_: NO}}, "own: no."),
        "none is needed": (NOWHERE | ANYWHERE, "goes to None."),
        "waits for a new node": (repair() | NOWHERE | NEW_NODE, "goes to None."),
        "but not as a surge": (repair() | NOWHERE | NEW_NODE | SURGES, "goes to None."),
        "nor if a node fits": (gaining(0, 0) | NEW_NODE, "no-useful-move"),
        "restart": (repair() | RESTART, "goes to None."),
        "restart by a surge": (repair() | RESTART | SURGES, "goes to n2, surge."),
        "restart on a closed node": (repair() | RESTART | {"nodes": {"n1": TAINTED}}, "goes to n2."),
    }
)
def test_destination(given, expected):
    assert_says(verdict(given), expected)


@cases(
    {
        "optional move before a relief": (repair() | OPTIONAL, "about to be relieved"),
        "optional move": (repair() | OPTIONAL | {"demand": {"n1": 3}}, "goes to n2."),
        "unmeasured source": (repair() | OPTIONAL | {"demand": {"n1": None}}, "goes to n2."),
        "repair overloads": (repair() | {"demand": {"n1": 1, "n2": 3, "n3": 3.1}}, "goes to n2."),
        "repair saturates": (repair() | {"demand": {"n1": 1, "n2": 3.4, "n3": 3.5}}, "too busy (threshold 90%)"),
        "but less than its source": (repair() | {"demand": {"n2": 3.4, "n3": 3.5}}, "goes to n2."),
        "for load, by its gain": (REPAIR | {"demand": {"n1": 1}}, "no net gain"),
        "not for load, by its gain": (repair() | {"rule": "buoyancy", "demand": {"n1": 1}}, "goes to n2."),
        "pod uses some": ({"evidence": as_evidence(pod_scores={"cpu": 0.2})}, "goes to n2."),
        "second victim": (
            {"victims": [victim(cpu=0.01)], "eviction": {"victimsPerNode": 2, "limits": []}},
            "goes to n2.",
        ),
    }
)
def test_load_of_both_nodes(given, expected):
    assert_says(verdict(given), expected)


@cases(
    {
        "reserved": (RESERVED, "goes to n3."),
        "not reserved": ({}, "goes to n2."),
        "optional": (RESERVED | repair() | OPTIONAL, "goes to n2."),
        "restart": (RESERVED | repair() | RESTART, "goes to n2."),
    }
)
def test_only_a_reservation_weighs_the_pods_preferences(given, expected):
    assert_says(verdict({"nodes": {"n1": TAINTED, "n2": AVOIDED}, "demand": {"n1": 3.9}} | given), expected)


@cases(
    {
        "followed": (STEERED | repair() | N3_FULL, "goes to n2."),
        "followed to the better of two": (STEERED, "goes to n2."),
        "overruled": (OVERRULED | N3_FULL, "unsafe-landing: the pod's soft constraints"),
        "extender is not": (OVERRULED | N3_FULL | RESERVED, "goes to n2."),
        "harmless for a repair": (OVERRULED | gaining(1, 0), "goes to n2, unsteered."),
        "harmful for a repair": (OVERRULED | repair() | N3_FULL, "could overload n3: the pod's soft constraints"),
        "opted out": (OVERRULED | repair() | N3_FULL | {"template": {"labels": {ENROLL: "false"}}}, "goes to n2."),
    }
)
def test_webhook(given, expected):
    assert_says(verdict(given), expected)


@pytest.mark.parametrize(
    ("given", "destination", "expected"),
    [
        ({}, "n2", None),
        (N3_FULL, "n3", "no-useful-move"),
        (CLEAN_UP, None, None),
        (repair(is_needed=lambda *_: False), "n2", "resolved"),
        (repair(check_landing=lambda *_: NO), "n2", NO),
        (ANYWHERE, "n9", None),
        ({"eviction": ANYWHERE["eviction"] | SURGES["eviction"], "surge": True}, "n9", "n9 is gone"),
        (repair(), None, "is gone"),
        (repair() | NEW_NODE, None, None),
        (repair() | NEW_NODE, "n9", "n9 is gone"),
        (repair() | RESTART, None, None),
        (NO_SIGNALS, "n2", "waiting for the signals to return: timed out"),
        (NO_SIGNALS | repair() | NEW_NODE, None, "unknown-load"),
        (NO_SIGNALS | repair() | RESTART, "n2", "unknown-load"),
        (NO_SIGNALS | repair() | RESTART, None, None),
        (repair() | RESTART, "n9", "n9 is gone"),
        (repair() | RESTART | {"nodes": {"n1": TAINTED}}, None, "its own node cannot take"),
        ({"cluster": {"pods": {}}}, "n2", "default/web-0 is gone"),
        ({"victims": [victim()]}, "n2", "victims-per-node"),
        ({"victims": [victim(hypothetical=True)]}, "n2", None),
        ({"victims": [victim(hypothetical=True)], "hypothetical": True}, "n2", "victims-per-node"),
        (OVERRULED | repair() | N3_FULL | {"evidence": as_evidence(unsteered=True)}, "n2", "chosen without steering"),
    ],
)
def test_second_check(given, destination, expected):
    candidate, context, standings = measured(given)

    assert_says(recheck(Victim(candidate=candidate, destination=destination), context, standings, ()), expected)


@cases(
    {
        "no other room": ({}, True),
        "room elsewhere": ({"nodes": {}}, False),
        "never preempts": ({"pod": {"preempts": False}}, False),
        "no destination is needed": ({"eviction": {"placeholderRoom": True, "destination": "off"}}, False),
    }
)
def test_placeholder_is_preempted_only_as_a_last_resort(given, expected):
    candidate, context, standings = measured(
        {"others": [SPARE], "nodes": {"n3": TAINTED}, "eviction": {"placeholderRoom": True}} | given
    )

    answer = judge(candidate, forecast_cluster(context, standings, ()))

    assert ("will preempt a placeholder" in str(answer)) is expected


def test_planned_move_to_a_deleted_node_is_refused():
    candidate, context, standings = measured({})
    move, forecast = Victim(candidate=candidate, destination="n9"), forecast_cluster(context, standings, ())

    assert_says(check_move(move, MAKE_ROOM, forecast, shift={}, freed={}), "n9, the target of default/web-0, is gone")


ONLY_N1 = {"n1": {"cpu": 100}, "n2": {"cordoned": True}, "n3": {"cordoned": True}}


@cases(
    {
        "another node takes it at once": ({"nodes": ONLY_N1 | {"n2": {}}}, [False, True, False]),
        "it waits for the old pod's room": ({"nodes": ONLY_N1}, [True, False, False]),
    }
)
def test_a_replacement_is_expected_on_its_full_node_only_if_no_other_takes_it(given, expected):
    candidate, context = scene(given | WEBHOOK)

    _, possible = predict_scheduling(candidate, forecast_cluster(context, {}, ()))

    assert possible.tolist() == expected


@cases(
    {
        "weighed": ({}, "'destination.after': 0.0"),
        "an earlier victim's node is gone": (
            {"victims": [victim("db-0", pod={"workload": "db", "node": "gone"})]},
            "'destination.after': 0.0",
        ),
        "no destination to weigh": (NOWHERE | ANYWHERE, "expected {}"),
        "its node is gone": ({"pod": {"node": "gone"}}, "node gone is not known"),
    }
)
def test_a_move_for_load_is_weighed_only_between_known_nodes(given, expected):
    candidate, context, standings = measured({"gain": OverloadGain("cpu", MODEL), "cpu": 0.3} | given)

    (outcome,) = choose([make_proposal(candidates=(candidate,))], context, standings, ())

    assert_says(
        f"expected {outcome.victim.candidate.time_overloaded}" if outcome.victim else outcome.refused[0][1], expected
    )


@pytest.mark.parametrize(("node", "expected"), [("n2", "it has 0% of the gain"), ("gone", None)])
def test_a_cure_is_called_worthless_on_a_quiet_node_but_not_on_an_unknown_one(node, expected):
    candidate, context, standings = measured({"pod": {"node": node}})
    candidate = candidate.noting(for_services=service_keys("default/web"))

    assert_says(CureGain("cpu", MODEL).check_worth(candidate, forecast_cluster(context, standings, ())), expected)


@pytest.mark.parametrize(("checked", "expected"), [(1, "may miss n2"), (5, None)])
def test_if_the_destination_would_lose_the_schedulers_sample_must_hold_an_alternative(checked, expected):
    many = {f"m{at}": {} for at in range(200)}
    candidate, context = scene(STEERED | {"nodes": many | {"n2": AVOIDED}})
    move = Victim(candidate=candidate, destination="n2", alternatives=(*many,)[:checked])

    assert_says(why_move_would_miss(move, forecast_cluster(context, {}, ())), expected)


@pytest.mark.parametrize(("grace", "expected"), [(30, "goes to n2."), (3600, "goes to n2, unsteered.")])
def test_a_repair_that_can_be_steered_nowhere_keeps_its_best_destination(grace, expected):
    pod = {"owner": Owner("StatefulSet", "web", "uid-web"), "grace_seconds": grace}

    assert verdict(STEERED | gaining(2, 1) | {"pod": pod, "nodes": {"n1": TAINTED}}) == expected

"""What services tolerate. `web` takes 20% of a node from n1, which is at 65%, to n2, which is at 60%."""

import pytest

from policies.eviction.forecast import forecast_cluster
from policies.eviction.verdict.destinations import search_destinations
from policies.eviction.verdict.intents import LOAD, REPAIR, ForecastGain
from policies.eviction.verdict.objective_limits import check_tolerated, intolerable_nodes
from policies.scope import workload_of
from policies.values.cluster import NodeCondition
from policies.values.evictions import as_evidence
from policies.values.tolerances import Service, Tolerances
from tests.builders import make_pod
from tests.policies.drains.cases import POD, table
from tests.policies.eviction.scenes import assert_says, scene
from tests.policies.situations import make_standings

NODES = {"a": "n1", "b": "n1", "x": "n2", "y": "n2", "far": "n3"}
OTHERS = {name: make_pod(name, workload=name, node=node) for name, node in NODES.items()}
OWN, RESIDENT = ["busier than this service tolerates"], ["with a service that would not tolerate the load"]
BUSY_SOURCE = {"n1": 3.6}
OWN_CURE = {"evidence": as_evidence(for_services={"web": 1.0})}
NEIGHBOURS_CURE = {"evidence": as_evidence(for_services={"a": 1.0}, sufferers={"uid-a": 1.0})}
WEIGHED = BUSY_SOURCE | {"policy": {"rules": {"objectives": {}}}, "gain": ForecastGain()}
TWO_FOR_ONE = {"a": 0.8, "b": 0.8, "x": 0.7}

CLOSED = {
    "within its limit": ({"web": 0.83}, {}, []),
    "within the margin of it": ({"web": 0.81}, {}, OWN),
    "no worse off than now": ({"web": 0.7}, BUSY_SOURCE, []),
    "which is no cure": ({"web": 0.7}, BUSY_SOURCE | OWN_CURE, OWN),
    "but will do for a neighbour": ({"web": 0.7}, BUSY_SOURCE | NEIGHBOURS_CURE, []),
    "within a resident's limit": ({"x": 0.83, "far": 0.5}, {}, []),
    "within the margin of that": ({"x": 0.81}, {}, RESIDENT),
    "a negligible pod": ({"x": 0.6}, {"cpu": 0.005}, []),
    "the resident is just over": ({"x": 0.56}, {}, RESIDENT),
    "it is clearly over": ({"x": 0.54}, {}, []),
    "which a repair must not worsen": ({"x": 0.54}, {"intent": REPAIR}, RESIDENT),
    "cures two and hurts one": (TWO_FOR_ONE, WEIGHED, []),
    "cures two and hurts two": (TWO_FOR_ONE | {"y": 0.7}, WEIGHED, RESIDENT),
    "one stays over its limit": (TWO_FOR_ONE | {"b": 0.69}, WEIGHED, RESIDENT),
    "one was within the margin": (TWO_FOR_ONE | {"b": 0.91}, WEIGHED, []),
    "one was well": (TWO_FOR_ONE | {"b": 0.93, "far": 0.8}, WEIGHED, RESIDENT),
    "one is the pod itself": ({"a": 0.8, "web": 0.6, "x": 0.7}, WEIGHED, []),
    "no gain weighs them": (TWO_FOR_ONE, WEIGHED | {"gain": None}, RESIDENT),
    "no rule protects them": (TWO_FOR_ONE, WEIGHED | {"policy": {}}, RESIDENT),
    "a repair counts no cures": (TWO_FOR_ONE, WEIGHED | {"intent": REPAIR}, RESIDENT),
}


def move(limits, *, n1=2.6, intent=LOAD, **given):
    services = {workload_of(OTHERS.get(name, POD)): Service(tolerates=one) for name, one in limits.items()}
    candidate, context = scene(
        given | {"others": OTHERS.values(), "context": {"tolerances": Tolerances(services=services)}}
    )
    standings = make_standings(n1=n1, n2=2.4, n3=2) if n1 else {}
    return candidate, intent, forecast_cluster(context, standings, ())


@table(("limits", "given", "expected"), CLOSED)
def test_single_move(limits, given, expected):
    assert [one.reason for one in intolerable_nodes(*move(limits, **given)) if one.rows[1]] == expected


@pytest.mark.parametrize(
    ("limits", "shift", "freed", "expected"),
    [
        ({"web": 0.8, "x": 0.8, "far": 0.5}, 0, 0, None),
        ({"web": 0.79}, 0, 0, "would be at 80% CPU, but default/web-rs tolerates 79%"),
        ({"web": 0.79, "x": 0.7}, 0, 0, "default/x-rs tolerates 70%"),
        ({"x": 0.85}, 0.1, 0, "would be at 90% CPU"),
        ({"x": 0.75}, 0, 0.1, None),
        ({"x": 0.58}, 0, 0.2, None),
    ],
)
def test_planned_move(limits, shift, freed, expected):
    candidate, intent, forecast = move(limits)

    assert_says(check_tolerated(candidate, "n2", intent, forecast, shift=shift, freed=freed), expected)


def test_no_limit_applies_without_a_signal_for_cpu():
    candidate, intent, forecast = move({"web": 0.1, "x": 0.1}, n1=None)

    assert list(intolerable_nodes(candidate, intent, forecast)) == []
    assert check_tolerated(candidate, "n2", intent, forecast, shift=0, freed=0) is None


SICK = {
    "nodes": {"n1": {"conditions": (NodeCondition("KernelDeadlock", "True"),)}},
    "policy": {"rules": {"nodeConditions": {"conditions": [{"type": "KernelDeadlock"}]}}},
}


@pytest.mark.parametrize(("given", "nodes"), [({}, {"n3"}), ({"rule": "memory"}, {"n2", "n3"}), (SICK, {"n2", "n3"})])
def test_only_a_pod_that_must_leave_may_slow_a_service(given, nodes):
    candidate, _, forecast = move({"x": 0.7}, n1=4.6, **given)

    assert {one.node for one in search_destinations(candidate, forecast).ranked} == nodes

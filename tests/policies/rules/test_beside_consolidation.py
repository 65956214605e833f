"""The other rules neither undo consolidation nor are held up by it."""

from dataclasses import replace

import pytest

from policies.values.cluster import CLOSED_TAINT
from policies.values.pods import Constraints, Owner, Toleration
from tests.builders import make_node, make_pod
from tests.policies.preferring import HOST, preferring, spread
from tests.policies.rules.settling import Settling
from tests.policies.situations import make_record

EVEN = {"matchLabels": {"pool": "even"}}
EVENING = {"thresholds": {"cpu": "30%"}, "targetThresholds": {"cpu": "50%"}, "scope": {"nodeSelector": EVEN}}
DUPLICATES = {"duplicates": {}}
CLOSED = make_node("closed", taints=(CLOSED_TAINT,))


def web(*nodes, **fields):
    return [make_pod(f"web-{at}", node=node, **fields) for at, node in enumerate(nodes)]


def other(node, **fields):
    return make_pod(f"other-{node}", node=node, workload=f"other-{node}", **fields)


def targets(nodes, pods, rules, *, mode="enforce", **more):
    cluster = Settling(nodes, pods, rules, plan={"consolidation": {"mode": mode}}, **more)
    return [victim.destination for victim in cluster.cycle()]


@pytest.mark.parametrize(("mode", "expected"), [("enforce", ["spare"]), ("observe", ["packed"]), ("off", ["packed"])])
def test_evening_out_fills_no_node_that_is_packed(mode, expected):
    nodes = [*(make_node(name, labels={"pool": "even"}) for name in ("full", "spare")), make_node("packed")]
    pods = [*web("full", "full", "full", cpu=800), other("spare", cpu=1000), other("packed")]
    assert targets(nodes, pods, {"lowNodeUtilization": EVENING}, mode=mode) == expected


@pytest.mark.parametrize(("mode", "expected"), [("enforce", []), ("observe", ["b"])])
def test_an_optional_move_takes_no_empty_node(mode, expected):
    pods = [*web("a", "a"), other("b", owner=Owner("DaemonSet", "agent"))]
    assert targets([make_node("a"), make_node("b")], pods, DUPLICATES, mode=mode) == expected


@pytest.mark.parametrize(
    ("mode", "names", "expected"), [("enforce", "ab", []), ("enforce", "abc", ["c"]), ("off", "ab", ["b"])]
)
def test_a_consolidated_pod_may_move_on_but_not_back(mode, names, expected):
    pods = [*web("a", "a"), *map(other, names[1:])]
    records = [
        make_record(f"old-{at}", rule="consolidation", node="b", ago=7200, replacement=f"web-{at}", landed_on="a")
        for at in range(2)
    ]
    assert targets([*map(make_node, names)], pods, DUPLICATES, mode=mode, records=records) == expected


def test_an_optional_move_leaves_the_pods_of_a_closed_node_to_consolidation():
    nodes = [CLOSED, make_node("a"), make_node("b")]
    assert targets(nodes, [*web("closed", "closed"), other("a"), other("b")], DUPLICATES) == []


def test_a_closed_node_is_no_destination_even_for_a_pod_that_tolerates_it():
    misplaced = Constraints(tolerations=(Toleration(operator="Exists"),), node_selector=(("disk", "ssd"),))
    nodes = [make_node("a"), replace(CLOSED, labels={"disk": "ssd"})]
    assert targets(nodes, web("a", constraints=misplaced), {"nodeAffinity": {}}) == []


@pytest.mark.parametrize(("third", "evictions"), [(CLOSED, 0), (replace(CLOSED, taints=(), cordoned=True), 1)])
def test_a_closed_node_causes_no_eviction_for_spread(third, evictions):
    pods = web("a", "a", "b", constraints=Constraints(spread=(spread("web", HOST),)))
    rules = {"topologySpread": {"withoutDestination": True}}
    assert len(targets([make_node("a"), make_node("b"), third], pods, rules)) == evictions


def test_a_closed_node_causes_no_move_for_soft_spread():
    pods = web("a", "a", "a", "b", **preferring(spread=[replace(spread("web", HOST), max_skew=2)]))
    assert targets([make_node("a"), make_node("b"), CLOSED], pods, {"softTopologySpread": {}}) == []

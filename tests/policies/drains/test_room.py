"""Which drained pods compete for room. The only open node has 4 of its 5 cores free."""

import pytest

from policies.drains.room import OpenRoom, demand_of
from policies.values.cluster import Taint
from policies.values.pods import Constraints, Owner, Phase, Toleration
from tests.builders import make_node, make_pod
from tests.policies.drains.cases import MARKS, table


def pod(name, cpu, **changes):
    return make_pod(name, **{"workload": name, "cpu": cpu} | changes)


LARGE = pod("a", 3000)
ELSEWHERE = Constraints(node_selector=(("pool", "other"),))
CRITICAL = {"priority_class": "system-cluster-critical"}
SIZE = make_node().allocatable
CASES = {
    "an exact fit": ([pod("b", 1000)], "", ""),
    "just too much": ([pod("b", 1001)], "", "ab"),
    "one workload": ([pod("b", 3000, workload="a")], "", ""),
    "too large anyway": ([pod("b", 4001)], "", ""),
    "of another pool": ([pod("b", 3000, constraints=ELSEWHERE)], "", ""),
    "no controller": ([pod("b", 3000, owner=None)], "", ""),
    "already replaced": ([pod("b", 3000, **MARKS)], "", ""),
    "a third fits twice": ([pod("b", 3000), pod("c", 500)], "", "ab"),
    "a third fits once": ([pod("b", 3000), pod("c", 501)], "", "abc"),
    "a PDB keeps one": ([pod("b", 3000)], "a", "ab"),
    "PDBs keep all": ([pod("b", 3000)], "ab", ""),
    "static": ([pod("b", 3000, static=True)], "", ""),
    "a daemon": ([pod("b", 3000, owner=Owner("DaemonSet", "b", "b"))], "", ""),
    "the other workload is leaving": ([pod("b", 3000, workload="a"), pod("c", 1, terminating=True)], "", ""),
    "the other workload has ended": ([pod("b", 3000, workload="a"), pod("c", 1, phase=Phase.FAILED)], "", ""),
    "two fit beside one that is too large": ([pod("b", 4001), pod("c", 1000)], "", ""),
    "critical, and all fit": ([pod("b", 1000, **CRITICAL)], "", ""),
    "critical, and too large": ([pod("b", 4001, **CRITICAL)], "", "b"),
    "critical, and kept by PDBs": ([pod("b", 3000, **CRITICAL)], "ab", "b"),
    "critical, and fits twice": ([pod("b", 3000), pod("c", 500, **CRITICAL)], "", "ab"),
}


@table(("others", "kept", "rivals"), CASES)
def test_rivals(others, kept, rivals):
    nodes = [make_node("n1"), make_node("n2", cpu=5000), make_node("n3", cordoned=True), make_node("n4", ready=False)]
    room = OpenRoom(nodes, lambda _: (1000, 0, 1))

    found = room.find_rivals([LARGE, *others], may_go=lambda one: one.name not in kept)

    assert found == {f"uid-{name}" for name in rivals}


def rivals_on(nodes, *pods, used=(0, 0, 0)):
    return OpenRoom(nodes, lambda _: used).find_rivals(pods, may_go=lambda _: True)


@pytest.mark.parametrize(("copies", "rivals"), [(0, 0), (1, 2), (2, 0)])
def test_memory_and_pod_slots_are_room_too(copies, rivals):
    pods = pod("a", 100), pod("b", 100)

    for used in ((0, SIZE["memory"] - copies * LARGE.requests["memory"], 0), (0, 0, SIZE["pods"] - copies)):
        assert len(rivals_on([make_node("n2")], *pods, used=used)) == rivals


@pytest.mark.parametrize(("tolerated", "rivals"), [("a", 0), ("other", 2)])
def test_a_tainted_node_is_left_for_the_pod_that_tolerates_it(tolerated, rivals):
    nodes = [make_node("n2"), make_node("n3", taints=(Taint("a", "", "NoSchedule"),))]
    wants = Constraints(tolerations=(Toleration(key=tolerated, operator="Exists"),))

    assert len(rivals_on(nodes, pod("b", 3500, constraints=wants), LARGE)) == rivals


def test_the_largest_pod_takes_the_tightest_node():
    nodes = [make_node("n2", cpu=4000), make_node("n3", cpu=3000)]

    assert not rivals_on(nodes, pod("b", 2000), pod("c", 2000), LARGE)


@pytest.mark.parametrize("changes", [{"terminating": True}, {"phase": Phase.FAILED}])
def test_a_pod_that_ends_keeps_no_room(changes):
    assert demand_of(pod("a", 100, **changes)) == (0, 0, 0)

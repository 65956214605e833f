"""Plans keep replicas apart where that costs nothing, or else say so. Node names begin with the zone."""

import threading

import pytest

from descheduler.plans.dry_run import DryRunner
from descheduler.solver.opening import in_process
from simulator.clock import ManualClock
from sources.snapshots.snapshot import Snapshot
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.descheduler.plans.problem.paper import make_policy
from tests.policies.preferring import ZONE, on_nodes, preferring


def running(name, node, cpu, **changes):
    return make_pod(name, node=node, workload=name.partition("-")[0], cpu=cpu, **changes)


def fixed(node, cpu):
    return make_pod(f"bare-{node}", node=node, cpu=cpu, owner=None)


def pending(name, cpu, **changes):
    return running(name, None, cpu, unschedulable_since=NOW - 600, **changes)


def steps_of(nodes, pods):
    """Return the plan's steps by the names of their pods. `nodes` has each node's CPU."""
    cluster = make_cluster([make_node(name, cpu=cpu, labels={ZONE: name[0]}) for name, cpu in nodes.items()], pods)
    runner = DryRunner(
        snapshot=Snapshot(cluster=cluster),
        policy=make_policy(),
        own_namespace="bayplan-system",
        solver=in_process("bayplan"),
        clock=ManualClock(),
    )
    return {entry.pod: entry for entry in runner.attempt(threading.Event()).plan.entries}


def test_pending_replicas_go_to_different_nodes():
    steps = steps_of({"a1": 4000, "a2": 4000}, [pending("web-0", 1000), pending("web-1", 1000)])

    assert {step.target for step in steps.values()} == {"a1", "a2"}


def test_pending_replicas_go_to_different_zones():
    steps = steps_of({"a1": 4000, "a2": 4000, "b1": 8000}, [pending("web-0", 1000), pending("web-1", 1000)])

    assert sorted(step.target[0] for step in steps.values()) == ["a", "b"]


def test_pending_replicas_stay_in_the_zone_that_their_owner_prefers():
    wish = preferring(nodes=[on_nodes(ZONE, "a")])
    pods = [pending("web-0", 1000, **wish), pending("web-1", 1000, **wish)]

    steps = steps_of({"a1": 4000, "a2": 4000, "b1": 4000}, pods)

    assert {step.target for step in steps.values()} == {"a1", "a2"}
    assert "this leaves" not in steps["web-0"].reason


def test_two_workloads_that_fill_two_nodes_share_both():
    pods = [pending(name, 2000) for name in ("web-0", "web-1", "api-0", "api-1")]

    steps = steps_of({"a1": 4000, "a2": 4000}, pods)

    assert steps["web-0"].target != steps["web-1"].target
    assert steps["api-0"].target != steps["api-1"].target


@pytest.mark.parametrize(("joining", "other"), [("api", "web"), ("web", "api")])
def test_plan_moves_the_pod_that_does_not_join_a_sibling(joining, other):
    pods = [
        running(f"{joining}-0", "a1", 1500),
        running(f"{joining}-1", "a2", 1500),
        running(f"{other}-0", "a1", 1500),
        fixed("a2", 1000),
        pending("large", 2500),
    ]

    steps = steps_of({"a1": 4000, "a2": 4000}, pods)

    assert {name: step.target for name, step in steps.items()} == {f"{other}-0": "a2", "large": "a1"}


def test_plan_says_that_a_moved_pod_had_to_join_its_sibling():
    pods = [running("web-0", "a1", 1000), running("web-1", "b1", 1000), fixed("b1", 1000), pending("large", 3500)]

    steps = steps_of({"a1": 4000, "b1": 4000}, pods)

    assert steps["web-0"].reason == (
        "makes room on a1 for default/large, and fits on b1; this leaves Deployment default/web on 1 node instead of 2 "
        "and in 1 zone instead of 2, because no equally good plan was found that keeps its replicas apart"
    )
    assert steps["large"].reason == "fits on a1 after default/web-0 leaves"


def test_plan_says_that_pending_replicas_had_to_share_a_node():
    pods = [pending("web-0", 1000), pending("web-1", 1000), fixed("a2", 3500)]

    steps = steps_of({"a1": 4000, "a2": 4000}, pods)

    assert "this leaves Deployment default/web on 1 node instead of 2, because" in steps["web-1"].reason


def test_no_pod_is_moved_only_to_keep_pending_replicas_apart():
    pods = [pending("web-0", 1000), pending("web-1", 1000), running("api-0", "a2", 2000), fixed("a2", 1500)]

    assert steps_of({"a1": 4000, "a2": 4000}, pods).keys() == {"web-0", "web-1"}

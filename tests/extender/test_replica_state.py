"""Watch events reach the right caches."""

import pytest

from extender.caches import ReportStatus
from extender.replica_state import REPORTS, ReplicaState, WatchDispatcher
from extender.scores.cache import Readings
from policies.values import cluster
from policies.values.plans import PlanSlot
from simulator.clock import ManualClock
from sources.kube.informers import ObjectChange
from tests.builders import NOW, make_node, make_pod, make_resources
from tests.extender.scores.polled import make_memory
from tests.policies.eviction_records import WEB, make_record
from tests.policies.placement.measured import make_history
from tests.policies.plans.making import make_plan, make_quota


@pytest.fixture
def memory() -> ReplicaState:
    return make_memory()


@pytest.fixture
def follower(memory: ReplicaState, clock: ManualClock) -> WatchDispatcher:
    return WatchDispatcher(memory=memory, clock=clock)


def test_a_bound_pod_changes_its_nodes_standing(memory: ReplicaState, follower: WatchDispatcher) -> None:
    memory.scores.take(Readings(history=make_history({"n1": {"cpu": 0.5}})), now=NOW)
    pending, bound = make_pod(node=None), make_pod(bound_at=NOW, requests=make_resources(cpu=2000))

    follower(ObjectChange(cluster.PODS, None, pending))
    follower(ObjectChange(cluster.PODS, pending, bound))

    assert memory.scores.ratings.below == {"n1": 0.0}


def test_a_deleted_pod_leaves(memory: ReplicaState, follower: WatchDispatcher) -> None:
    pod = make_pod(bound_at=NOW)
    follower(ObjectChange(cluster.PODS, None, pod))

    follower(ObjectChange(cluster.PODS, pod, None))

    assert len(memory.cache) == 0
    assert [turn.ended for turn in memory.cache.turns("n1")] == [False, True]


def test_slot_plan_pods_nodes_and_leader_reach_the_plans(
    memory: ReplicaState, follower: WatchDispatcher, clock: ManualClock
) -> None:
    follower(ObjectChange(cluster.PLANS, None, make_plan(make_quota(wanted=2), make_quota(node="n9"))))
    follower(ObjectChange(cluster.SLOTS, None, PlanSlot(plan="p", plan_uid="u", revision=1)))
    follower(ObjectChange(cluster.PODS, None, make_pod("a")))
    follower(ObjectChange(cluster.NODES, None, make_node("n9")))
    follower(ObjectChange(cluster.LEASES, ("d", "1"), ("d", "2")))

    sight = memory.plans.plan_view(make_pod("b", node=None), most_held=0, now=clock.monotonic())

    assert sight is not None
    assert sight.awaited == {"n1": 1, "n9": 1}
    assert sight.force.promised["n9"].room(0).left["cpu"] == 3900
    assert memory.plans.leader_silent_for(clock.monotonic()) == 0

    follower(ObjectChange(cluster.NODES, make_node("n9"), None))
    follower(ObjectChange(cluster.PODS, make_pod("a"), None))
    assert sight.force.promised["n9"].room(0).left["cpu"] == -100
    assert sight.awaited == {"n1": 2, "n9": 1}
    follower(ObjectChange(cluster.SLOTS, PlanSlot(plan="p", plan_uid="u", revision=1), None))
    assert memory.plans.plan_view(make_pod("b", node=None), most_held=0, now=clock.monotonic()) is None


@pytest.mark.parametrize("bound", [True, False])
def test_a_pod_that_is_bound_or_gone_is_held_no_longer(
    memory: ReplicaState, follower: WatchDispatcher, *, bound: bool
) -> None:
    pending = make_pod(node=None)
    memory.waiting_pods.refuse(pending.uid, now=0.0, until=300.0, asleep=True, wakes=300.0)
    follower(ObjectChange(cluster.PODS, None, pending))
    assert memory.waiting_pods.sleepers()

    follower(ObjectChange(cluster.PODS, pending, make_pod() if bound else None))

    assert memory.waiting_pods.of(pending.uid) is None


def test_nodes_come_and_go(memory: ReplicaState, follower: WatchDispatcher) -> None:
    node = make_node("n2")

    follower(ObjectChange(cluster.NODES, None, node))
    assert memory.cache.nodes.keys() == {"n1", "n2"}

    follower(ObjectChange(cluster.NODES, node, None))
    assert memory.cache.nodes.keys() == {"n1"}


def test_a_record_steers_until_it_is_gone_and_each_change_is_told(
    memory: ReplicaState, follower: WatchDispatcher
) -> None:
    record = make_record()

    follower(ObjectChange(cluster.RECORDS, None, record))
    assert memory.records.of([WEB]) == (record,)
    assert memory.nudged.is_set()

    memory.nudged.clear()
    follower(ObjectChange(cluster.RECORDS, record, None))
    assert memory.records.of([WEB]) == ()
    assert memory.nudged.is_set()


def test_the_deschedulers_report_is_taken_in(memory: ReplicaState, follower: WatchDispatcher) -> None:
    follower(ObjectChange(REPORTS, None, ReportStatus(totals={"refusals/pdb": 1})))
    assert memory.reports.status.totals == {"refusals/pdb": 1}

    follower(ObjectChange(REPORTS, {"refusals/pdb": 1}, None))
    assert memory.reports.status.totals == {}


def test_what_concerns_nobody_is_passed_over(memory: ReplicaState, follower: WatchDispatcher) -> None:
    follower(ObjectChange("secrets", None, object()))
    follower(ObjectChange(cluster.PODS, None, None))

    assert len(memory.cache) == 0

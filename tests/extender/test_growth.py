"""FC-087: what was deleted leaves nothing behind, however many came and went."""

import pytest

from extender.replica_state import ReplicaState, WatchDispatcher
from policies.values import cluster
from policies.values.pods import Owner
from simulator.clock import ManualClock
from sources.kube.informers import ObjectChange
from tests.builders import make_node, make_pod, make_resources
from tests.extender.fakes import judge_of, make_state
from tests.extender.scores.polled import make_memory
from tests.policies.eviction_records import make_record
from tests.policies.placement.cases import make_standing


@pytest.fixture
def memory() -> ReplicaState:
    return make_memory()


@pytest.mark.slow
def test_fc_087_pods_nodes_workloads_and_records_that_are_gone_are_forgotten(
    memory: ReplicaState, clock: ManualClock
) -> None:
    follow = WatchDispatcher(memory=memory, clock=clock)
    for number in range(2000):
        owner, requests = Owner("ReplicaSet", f"web-{number}"), make_resources(cpu=number + 1)
        node, record = make_node(f"node-{number % 200}"), make_record(f"u{number}")
        pod = make_pod(f"p{number}", node=node.name, bound_at=clock.now(), owner=owner, requests=requests)
        for kind, value in ((cluster.NODES, node), (cluster.PODS, pod), (cluster.RECORDS, record)):
            follow(ObjectChange(kind, None, value))
        if number % 500 == 0:
            memory.scores.age(now=clock.now())
        for kind, value in ((cluster.RECORDS, record), (cluster.PODS, pod), (cluster.NODES, node)):
            follow(ObjectChange(kind, value, None))
        clock.advance(1.0)
    clock.advance(900.0)
    memory.scores.age(now=clock.now())

    cache, record_cache = memory.cache, memory.records
    assert (list(cache.nodes), len(cache), cache.requested()) == (["n1"], 0, {})
    assert cache._turns == {}
    assert (record_cache._by_name, record_cache._by_owner) == ({}, {})
    computed = memory.scores._computed
    assert computed is not None
    assert computed.standings.nodes == ("n1",)


def test_fc_087_pods_that_were_held_and_deleted_unseen_are_forgotten(clock: ManualClock) -> None:
    state = make_state([make_standing("n1", -0.5)], clock=clock, max_refused_nodes=1.0)
    judge = judge_of(state)
    for number in range(500):
        assert judge.filter(make_pod(f"p{number}", node=None), ["n1"]).passed == []
    assert len(state.waiting_pods.sleepers()) == 500

    clock.advance(300.0 + 361.0)
    state.waiting_pods.sweep(clock.monotonic())
    assert state.waiting_pods.sleepers() == {}

    clock.advance(3600.0)
    state.waiting_pods.sweep(clock.monotonic())
    assert state.waiting_pods._pods == {}

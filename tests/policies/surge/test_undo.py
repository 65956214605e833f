"""Which pod a ReplicaSet deletes when a pod is given back, held against the simulator's restatement of its order."""

from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from policies.surge.undo import Replica, ReplicaSetState, find_risk
from policies.values.evictions import SETTLES_AFTER, RecordState, Verification
from policies.values.pods import Phase
from policies.values.surges import DELETION_COST, LOWEST_COST, Surge, SurgePhase
from simulator.controllers.ranking import in_deletion_order
from simulator.kube.objects import merged, timestamp
from sources.kube.surge.replicas import _decode_replica
from tests.builders import NOW, make_pod
from tests.policies.situations import make_record
from tests.raw import raw_pod

BEGAN = NOW - 100


@st.composite
def replicas(draw, name, ages):
    age, ready = draw(ages), draw(st.sampled_from([True, True, True, False]))
    since = timestamp(NOW - draw(st.integers(0, age)))
    metadata = {
        "uid": f"{draw(st.integers(0, 9))}-{name}",
        "creationTimestamp": timestamp(NOW - age),
        "annotations": {DELETION_COST: str(draw(st.sampled_from([0, 0, 0, -5, 5, LOWEST_COST])))},
    }
    status = {
        "phase": "Running" if ready else draw(st.sampled_from(["Running", "Pending"])),
        "conditions": [{"type": "Ready", "status": str(ready), "lastTransitionTime": since}],
        "containerStatuses": [{"name": "main", "restartCount": draw(st.integers(0, 1))}],
    }
    spec = {"nodeName": draw(st.sampled_from(["n1", "n2", "n3", "n4"]))}
    return merged(raw_pod(name), {"metadata": metadata, "spec": spec, "status": status})


OLD = st.integers(110, 1000)


@given(
    old=replicas("old", OLD),
    new=replicas("new", st.integers(0, 100)),
    siblings=st.tuples(replicas("a", OLD), replicas("b", OLD)),
    count=st.integers(0, 2),
    delay=st.integers(0, 10),
)
def test_whatever_is_called_safe_costs_only_the_replacement(old, new, siblings, count, delay):
    siblings = siblings[:count]
    related = tuple(map(_decode_replica, (new, *siblings)))
    state = ReplicaSetState(old=_decode_replica(old), related=related, wanted=count + 1, now=NOW)
    surge = Surge(phase=SurgePhase.GIVING_BACK, started_at=BEGAN, deadline=NOW + 500)

    def victim(replacement):
        pods = [old, *siblings, replacement]
        return in_deletion_order(pods, related=pods, now=NOW + delay)[0]["metadata"]["name"]

    risk = find_risk(state, make_record("old", state=RecordState.INTENT, surge=surge))

    if risk is None or risk.slight:
        assert victim(new) == "new"
    if risk and risk.cheapen:
        assert victim(merged(new, {"metadata": {"annotations": {DELETION_COST: str(LOWEST_COST)}}})) == "new"
    if risk and risk.evict:
        assert (risk.evict.name, victim(new | {"status": {"phase": "Pending"}})) == ("new", "new")


def replica(name, *, age=1000, node="n1", **fields):
    pod = replace(make_pod(name), node=node, created_at=NOW - age, **{"ready": True, "phase": Phase.RUNNING} | fields)
    return Replica(pod=pod, ready_at=pod.created_at if pod.ready else None)


@pytest.mark.parametrize(("surging", "safe"), [((), False), ((replica("detached").pod,), True)])
def test_the_unplaced_replacement_of_another_detached_pod_may_go_instead(surging, safe):
    unplaced = replica("other", age=110, node=None, ready=False, phase=Phase.PENDING)
    related = unplaced, replica("new", age=100, node="n2", ready=False)
    state = ReplicaSetState(old=replica("old"), related=related, wanted=2, now=NOW, surging=surging)
    record = make_record("old", surge=Surge(phase=SurgePhase.GIVING_BACK, started_at=BEGAN))

    assert (find_risk(state, record) is None) == safe


@pytest.mark.parametrize("ready", [False, True])
def test_without_the_replica_sets_size_a_pod_that_awaits_adoption_stands_for_one_deletion(ready):
    new = replica("a2", age=5, node="n2", ready=False), replica("b2", age=6, node="n3", ready=ready)
    state = ReplicaSetState(
        old=replica("b"), related=(replace(replica("a"), adopted=False), *new), wanted=None, now=NOW
    )

    risk = find_risk(state, None)

    assert (risk and risk.message) == ("its ReplicaSet might delete a instead of b2" if ready else None)


@pytest.mark.parametrize("order", [1, -1])
def test_of_two_pods_of_one_second_the_one_bound_later_is_taken_for_the_replacement(order):
    sibling = replica("sibling", age=5, node="n2", ready=False, bound_at=NOW - 5)
    new = replica("new", age=5, node="n2", ready=False, bound_at=NOW - 2)
    state = ReplicaSetState(old=replica("old"), related=(sibling, new)[::order], wanted=2, now=NOW)

    assert find_risk(state, None).cheapen == new.pod


@pytest.mark.parametrize(("age", "waits"), [(100, True), (500, False)], ids=["its replacement", "a sibling"])
def test_an_undo_waits_for_another_detached_pod_only_if_that_is_newer_than_the_surge(age, waits):
    related = (replica("new", age=5, node=None, ready=False, phase=Phase.PENDING),)
    other = replica("other", age=age).pod
    state = ReplicaSetState(old=replica("old"), related=related, wanted=1, now=NOW, surging=(other,))
    record = make_record("old", surge=Surge(phase=SurgePhase.GIVING_BACK, started_at=BEGAN))

    risk = find_risk(state, record)

    assert (risk and (risk.cheapen, risk.evict, risk.slight)) == ((None, None, False) if waits else None)


@pytest.mark.parametrize(
    ("age", "named", "left", "wanted", "goes"),
    [
        pytest.param(60, False, 0, 2, True, id="an added pod, at the deadline"),
        pytest.param(60, False, 1, 2, False, id="an added pod, before the deadline"),
        pytest.param(100, True, 1, 2, True, id="the named replacement"),
        pytest.param(100, False, 0, 2, False, id="a pod that may be older than the surge"),
        pytest.param(500, False, 0, 2, False, id="a sibling"),
        pytest.param(60, False, 0, 3, False, id="a pod is yet to be created"),
        pytest.param(60, False, 0, None, False, id="the size is unknown"),
    ],
)
def test_an_undo_need_not_wait_for_a_newer_detached_pod_if_each_has_a_replacement(age, named, left, wanted, goes):
    own, drained, its = replica("own", age=age, node="n2"), replica("drained", age=80), replica("its", age=20)
    state = ReplicaSetState(old=replica("old"), related=(own, its), wanted=wanted, now=NOW, surging=(drained.pod,))
    record = make_record("old", surge=Surge(phase=SurgePhase.GIVING_BACK, started_at=BEGAN, deadline=NOW + left))

    risk = find_risk(state, replace(record, verification=Verification(replacement_uid=own.pod.uid if named else None)))

    assert (risk.cheapen, "is detached too" in risk.message) == ((own.pod, False) if goes else (None, True))


@pytest.mark.parametrize("order", [1, -1])
def test_of_two_pods_of_one_second_the_unplaced_one_is_taken_for_another_pods_replacement(order):
    twins = replica("sibling", age=110), replica("other", age=110, node=None, ready=False, phase=Phase.PENDING)
    related = *twins[::order], replica("new", age=100, node="n2", ready=False)
    state = ReplicaSetState(old=replica("old"), related=related, wanted=3, now=NOW, surging=(replica("detached").pod,))

    assert find_risk(state, make_record("old", surge=Surge(phase=SurgePhase.GIVING_BACK, started_at=BEGAN))) is None


@pytest.mark.parametrize(
    ("cost", "message"), [(0, "its ReplicaSet has yet to delete another pod"), (LOWEST_COST, None)]
)
def test_an_undo_waits_for_a_due_deletion_that_it_could_turn_on_another_pod(cost, message):
    surplus, new = replica("surplus", age=5, node="n2"), replica("new", age=100, node="n3")
    related = replace(surplus, cost=cost), replace(new, cost=cost), replica("sibling")

    risk = find_risk(ReplicaSetState(old=replica("old"), related=related, wanted=2, now=NOW), None)

    assert (risk and risk.message) == message


@pytest.mark.parametrize(("overdue", "evicts"), [(SETTLES_AFTER - 1, False), (SETTLES_AFTER, True)])
def test_a_replacement_is_not_evicted_while_the_old_pods_eviction_may_arrive(overdue, evicts):
    new = replica("new", age=100, node="n2")
    state = ReplicaSetState(old=replica("old"), related=(new, replica("sibling")), wanted=2, now=NOW)
    surge = Surge(phase=SurgePhase.DETACHED, started_at=BEGAN, deadline=NOW - overdue)

    risk = find_risk(state, make_record("old", state=RecordState.INTENT, surge=surge))

    assert (risk.cheapen, risk.evict) == (new.pod, new.pod if evicts else None)


@pytest.mark.parametrize(("old", "safe"), [({}, True), ({"restarts": (2, 0)}, False), ({"ready_at": None}, False)])
def test_of_two_pods_that_are_known_to_be_ready_equally_long_the_one_with_more_restarts_goes(old, safe):
    new = replace(replica("new", age=100), restarts=(1, 0))
    old = replace(replica("old"), **{"ready_at": new.ready_at} | old)

    assert (find_risk(ReplicaSetState(old=old, related=(new,), wanted=1, now=NOW), None) is None) is safe

"""A sibling counts from the moment it passes the filter: first as unseen, then on its node."""

import threading
from dataclasses import replace

import pytest

from extender.caches import CompiledPolicy
from extender.replica_state import ReplicaState, WatchDispatcher
from policies.model.loading import load
from policies.placement.siblings import Siblings
from policies.values.cluster import PODS
from policies.values.pods import Owner
from simulator.cluster import deployment
from sources.kube.informers import ObjectChange
from sources.runtime import SystemClock
from tests.builders import make_node, make_pod
from tests.policies.preferring import prefers_spot

OWNER = Owner("StatefulSet", "shop")
FIRST = make_pod("shop-0", node=None, owner=OWNER)
SECOND = make_pod("shop-1", node=None, owner=OWNER)


def compiled(text="preset: recommended-v2\nenforce: ['*']"):
    return CompiledPolicy.of(load(text, file="policy").policy, digest="", own_namespace="bayplan-system")


@pytest.fixture
def memory():
    memory = ReplicaState(compiled())
    memory.siblings.passed_filter(FIRST, now=0.0)
    memory.siblings.passed_filter(SECOND, now=1.0)
    return memory


def change(memory, before, after):
    WatchDispatcher(memory=memory, clock=SystemClock())(ObjectChange(kind=PODS, before=before, after=after))


def test_pod_that_passed_the_filter_is_unseen_to_its_siblings_only(memory):
    memory.siblings.passed_filter(FIRST, now=1.0)
    stranger = make_pod("cart-0", node=None, owner=Owner("StatefulSet", "cart"))

    assert memory.siblings.siblings_of(SECOND, now=1.0) == Siblings(nodes=[], unseen=1, in_flight=(FIRST,))
    assert memory.siblings.siblings_of(stranger, now=1.0) == Siblings(nodes=[], unseen=0, in_flight=(SECOND, FIRST))


def test_bound_sibling_counts_on_its_node(memory):
    change(memory, FIRST, replace(FIRST, node="n1"))

    assert memory.siblings.siblings_of(SECOND, now=1.0) == Siblings(nodes=["n1"], unseen=0)


def test_bound_pod_of_a_job_counts_on_its_node():
    memory = ReplicaState(compiled())
    owner = Owner("Job", "report")
    change(memory, None, make_pod("report-a", node="n1", owner=owner))

    siblings = memory.siblings.siblings_of(make_pod("report-b", node=None, owner=owner), now=1.0)

    assert siblings == Siblings(nodes=["n1"], unseen=0)


def test_sibling_on_a_node_that_is_drained_does_not_count(memory):
    memory.cache.nodes["n1"] = make_node("n1", cordoned=True)
    change(memory, FIRST, replace(FIRST, node="n1"))

    assert memory.siblings.siblings_of(SECOND, now=1.0) == Siblings(nodes=[], unseen=0)


def test_deleted_sibling_stops_counting(memory):
    change(memory, FIRST, None)

    assert memory.siblings.siblings_of(SECOND, now=1.0).unseen == 0


def test_sibling_that_is_never_bound_stops_counting(memory):
    assert memory.siblings.siblings_of(SECOND, now=10.5).unseen == 0


def test_second_pod_waits_for_the_binding_of_the_first(memory, monkeypatch):
    monkeypatch.setattr("extender.trackers.siblings._LONGEST_WAIT", 60.0)
    binding = threading.Timer(0.01, change, (memory, FIRST, replace(FIRST, node="n1")))
    binding.start()

    siblings = memory.siblings.siblings_after_wait(SECOND, now=1.0)

    binding.join()
    assert siblings == Siblings(nodes=["n1"], unseen=0)


def test_second_pod_goes_on_if_the_first_is_not_bound_soon(memory):
    assert memory.siblings.siblings_after_wait(SECOND, now=1.0) == Siblings(nodes=[], unseen=1, in_flight=(FIRST,))


@pytest.mark.parametrize(("earlier", "waits"), [(2, 1), (7, 1), (8, 0)])
def test_only_the_first_few_pods_of_a_burst_wait(memory, earlier, waits):
    reads = []
    memory.siblings.read_watches = lambda: reads.append(None)
    for number in range(earlier):
        memory.siblings.passed_filter(make_pod(f"shop-{number}", node=None, owner=OWNER), now=1.0)

    siblings = memory.siblings.siblings_after_wait(make_pod("last", node=None, owner=OWNER), now=1.0)

    assert (siblings.unseen, len(reads)) == (earlier, waits)


@pytest.mark.parametrize("more", ["", "\nenforce: [shop]\nplan: {consolidation: {mode: enforce}}"])
def test_scored_pod_is_decoded_with_its_preferences(more):
    template = deployment("shop", namespace="shop", replicas=1, cores=1, spec=prefers_spot())["spec"]["template"]
    raw = template | {
        "metadata": {"namespace": "shop", "name": "shop-0", "uid": "0", "creationTimestamp": "2027-01-01T00:00:00Z"}
    }
    policy = compiled("preset: recommended-v2" + more)

    pod = policy.decode_scored_pod(raw)

    assert policy.policy.consolidates is bool(more)
    assert len(pod.constraints.preferences.nodes) == 1

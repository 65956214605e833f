"""Which namespaces failed starts stop. Each letter of a case is a workload in the namespace of that name."""

from dataclasses import replace

import pytest

from policies.consolidation.limits import under_consolidation
from policies.consolidation.pins import PinFinder, can_wait_for
from policies.eviction.checks.failed_starts import PODS_NOT_STARTING, check_pods_not_starting
from policies.eviction.checks.order import cluster_halts
from policies.values.cluster import WorkloadRef
from policies.values.evictions import Scope
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.policies.situations import make_candidate, make_policy, make_record, make_situation

HEALTHY = {name: make_pod(name, namespace=name, created_at=NOW - 90_000) for name in "abc"}


def pods(kind, namespaces, *, age, **fields):
    return [
        make_pod(f"{kind}{at}", workload=f"{kind}{at}", namespace=name, created_at=NOW - age, **fields)
        for at, name in enumerate(namespaces)
    ]


def situation(failed, *, started="", stuck="", later="", **settings):
    """Return a cluster in which moves `failed`, then other pods `started` or got `stuck`, and more failed `later`."""
    unready = {"ready": False, "ready_since": None}
    broken = [*pods("failed", failed, age=7200, **unready), *pods("later", later, age=700, **unready)]
    records = tuple(
        replace(
            make_record(f"{pod.name}-old", ago=NOW - pod.created_at, namespace=pod.namespace),
            workload=WorkloadRef("Deployment", pod.namespace, pod.name),
        )
        for pod in broken
    )
    others = [*pods("started", started, age=3600), *pods("stuck", stuck, age=3600, **unready)]
    cluster = make_cluster([make_node()], pods=[*HEALTHY.values(), *broken, *others])
    return make_situation(cluster, policy=make_policy(**settings), records=records)


CASES = {
    "one failure": ({"failed": "a"}, ""),
    "one tenant": ({"failed": "aaaa", "stuck": "aaa"}, "a"),
    "one tenant, no failure allowed": ({"failed": "a", "max_failed_workloads": 0}, "a"),
    "starts elsewhere prove nothing": ({"failed": "aa", "started": "bc"}, "a"),
    "a start in the namespace": ({"failed": "aa", "started": "a"}, ""),
    "two namespaces": ({"failed": "ab"}, "abc"),
    "two namespaces, two allowed": ({"failed": "ab", "max_failed_workloads": 2}, ""),
    "the outage reaches a second namespace": ({"failed": "aa", "later": "b"}, "abc"),
    "others' own rollouts are stuck": ({"failed": "aa", "stuck": "b"}, "abc"),
    "one rollout is stuck and one is not": ({"failed": "aa", "stuck": "b", "started": "c"}, "a"),
    "the outage is over": ({"failed": "ab", "started": "c"}, ""),
    "a cached image ends no outage": ({"failed": "ab", "started": "cc", "stuck": "aab"}, "abc"),
    "an old failure is no second witness": ({"failed": "b", "started": "c", "later": "aa"}, "a"),
    "a stopped tenant is no second witness": ({"failed": "aa", "started": "c", "later": "b"}, "a"),
    "a tenant cannot prolong an outage": ({"failed": "ab", "started": "bc", "stuck": "aaaaa"}, "a"),
}


@pytest.mark.parametrize(("given", "stopped"), CASES.values(), ids=CASES)
def test_failures_stop_as_far_as_they_reach(given, stopped):
    context = situation(**given)

    refusals = {name: check_pods_not_starting(make_candidate(pod), context) for name, pod in HEALTHY.items()}

    scope = Scope.CLUSTER if stopped == "abc" else Scope.NAMESPACE
    assert {name: one.scope for name, one in refusals.items() if one} == dict.fromkeys(stopped, scope)
    assert any(cluster_halts(context)) == (scope is Scope.CLUSTER)


def test_descheduler_is_stopped_if_no_other_namespace_may_move():
    (halt,) = cluster_halts(situation("aa", protected_namespaces=("b", "c")))

    assert halt.scope is Scope.CLUSTER
    assert halt.message.endswith("namespace a is waiting for new pods to become Ready")


@pytest.mark.parametrize("find", [PinFinder.pins_of_move, PinFinder.pins_of_drain])
def test_consolidation_passes_over_the_nodes_of_a_stopped_namespace(find):
    finder = PinFinder(under_consolidation(situation("aa")), resting={})

    (pin,) = (one for pod in HEALTHY.values() for one in find(finder, pod) if one.check == PODS_NOT_STARTING)

    assert (pin.pod, pin.lasting, can_wait_for(pin)) == ("a/a", False, False)

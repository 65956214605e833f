"""Which pods a search puts before the safety checks."""

from threading import Event

import pytest

from descheduler.plans.problem.yielding import pods_to_judge
from policies.eviction.context import preview_context
from policies.model.loading import load_preset
from policies.values.cluster import Cluster, Node
from policies.values.pods import Pod
from policies.values.resources import Resources

BOUND = [Pod(namespace="shop", name="web", uid="web", node="n1")] * 1200


def judged(asks, *, cordoned=False, cancels=False):
    node = Node(name="n1", allocatable=Resources({"cpu": 8000, "pods": 110}), ready=True, cordoned=cordoned)
    cluster, policy, stop = Cluster(now=0, nodes={"n1": node}), load_preset("recommended-v2").policy, Event()
    context = preview_context(cluster, policy, observing=False, own_namespace="bayplan-system")
    pending = Pod(namespace="shop", name="large", uid="large", requests=Resources(asks))
    return len([*pods_to_judge(BOUND, [pending], context, give_way=stop.set if cancels else stop.clear, stop=stop)])


@pytest.mark.parametrize(
    ("asks", "cordoned", "count"),
    [({"cpu": 8000}, False, 1200), ({"cpu": 8001}, False, 0), ({"a.io/gpu": 1}, False, 0), ({"cpu": 1}, True, 0)],
)
def test_none_is_judged_for_a_pod_that_no_empty_node_would_take(asks, cordoned, count):
    assert judged(asks, cordoned=cordoned) == count


def test_a_cancelled_search_ends_early():
    assert 0 < judged({"cpu": 1}, cancels=True) < len(BOUND) / 2

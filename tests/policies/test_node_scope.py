"""Which nodes are left out, and what that does to safety checks and shares."""

import numpy as np
import pytest

from bayplan.policy.command import load_preset
from policies.eviction.checks.cluster import check_unusable_nodes
from policies.eviction.checks.workload import check_source_node
from policies.eviction.context import EvictionContext
from policies.model.policy import Policy
from policies.model.scope import Scope, Selector
from policies.scope import left_out_nodes, nodes_with_series
from policies.values.cluster import Taint
from policies.values.evictions import Candidate
from policies.values.signals import Freshness, Grid, ResourceReadings, SignalHistory
from tests.builders import make_cluster, make_node, make_pod

POLICY = load_preset("recommended-v2").policy
WINDOWS = {"kubernetes.io/os": "windows"}


def named(*nodes):
    return {node.name: node for node in nodes}


@pytest.mark.parametrize(
    ("marks", "kind"),
    [
        ({"labels": {"eks.amazonaws.com/compute-type": "fargate"}}, "Fargate"),
        ({"labels": {"type": "virtual-kubelet"}}, "virtual-kubelet"),
        ({"taints": (Taint("virtual-kubelet.io/provider", "azure", "NoSchedule"),)}, "virtual-kubelet"),
        ({"labels": WINDOWS}, "Windows"),
    ],
)
def test_a_known_kind_is_left_out_until_it_has_series(marks, kind):
    nodes = named(make_node("n1"), make_node("odd", **marks))

    assert left_out_nodes(nodes, POLICY) == {"odd": f"{kind} node without series"}
    assert left_out_nodes(nodes, POLICY, measured={"odd"}) == {}


def test_any_selector_leaves_a_node_out_even_if_it_is_measured():
    scope = Scope(exclude_nodes=(Selector(match_labels={"pool": "a"}), Selector(match_labels={"pool": "b"})))
    nodes = named(*(make_node(name, labels={"pool": name}) for name in "abc"))

    assert left_out_nodes(nodes, POLICY.model_copy(update={"scope": scope}), measured=nodes).keys() == {"a", "b"}


def test_no_kind_is_left_out_if_no_ready_node_would_remain_or_nothing_is_measured():
    windows = make_node("w", labels=WINDOWS)
    unmeasuring = Policy(api_version="bayplan.dev/v1alpha1", kind="Policy")

    assert left_out_nodes(named(windows, make_node("n1", ready=False)), POLICY) == {}
    assert left_out_nodes(named(windows, make_node("n1")), unmeasuring) == {}


def test_a_node_needs_series_of_every_resource_whose_query_works():
    def readings(**states):
        codes = np.array([*states.values()], np.uint8).reshape(-1, 1)
        ones = np.ones(codes.shape)
        return ResourceReadings(node=Grid.of(tuple(states), values=ones, states=codes, ages=ones, verified=True))

    resources = {
        "cpu": readings(n1=Freshness.FRESH, n2=Freshness.STALE, n3=Freshness.MISSING, n4=Freshness.FRESH),
        "memory": readings(n1=Freshness.FRESH, n2=Freshness.FRESH, n3=Freshness.FRESH),
        "io": readings(),
    }

    assert nodes_with_series(SignalHistory(times=np.zeros(1), step=15, resources=resources)) == {"n1", "n2"}


@pytest.mark.parametrize(("cordoned", "refused"), [(("w0", "w1", "w2", "w3"), False), (("n0",), True)])
def test_nodes_that_are_left_out_count_on_neither_side_of_the_unusable_share(cordoned, refused):
    names = ["n0", "n1", *(f"w{at}" for at in range(20))]
    nodes = [make_node(name, labels=WINDOWS if "w" in name else {}, cordoned=name in cordoned) for name in names]
    pod = make_pod("web-0", node="w9")
    context = EvictionContext(cluster=make_cluster(nodes, [pod]), policy=POLICY, observing=False)
    candidate = Candidate(pod=pod, node="w9", rule="", reason="")

    assert (check_unusable_nodes(candidate, context) is not None) == refused
    assert check_source_node(candidate, context).message == "node w9 is left out (Windows node without series)"

"""What all rules share: their own scope, and limits that grow with size."""

import weakref

import pytest

from policies.eviction.checks.limits import check_limits
from policies.eviction.rule_scope import CompiledRuleScope
from policies.model.eviction import Limit
from policies.model.rules.base import RuleScope
from policies.values.index import ClusterIndex
from sources.runtime import COLLECTOR
from tests.builders import make_cluster, make_node, make_pod, make_workload
from tests.policies.situations import make_candidate, make_policy, make_record, make_situation

POD = make_pod(priority=10)
PODS = (POD, make_pod("web-1"), make_pod("db-0", workload="db", priority=50, priority_class="gold"))


@pytest.mark.parametrize(
    ("field", "covering", "excluding"),
    [
        ("namespaces", {"include": ["default"]}, {"include": ["shop"]}),
        ("namespaces", {"exclude": ["shop"]}, {"exclude": ["default"]}),
        ("namespaceSelector", {"matchLabels": {"team": "a"}}, {"matchLabels": {"team": "b"}}),
        ("podSelector", {"matchLabels": {"app": "web"}}, {"matchLabels": {"app": "db"}}),
        ("nodeSelector", {"matchLabels": {"pool": "a"}}, {"matchLabels": {"pool": "b"}}),
        ("ownerKinds", {"include": ["Deployment"]}, {"exclude": ["ReplicaSet"]}),
        ("priorityBelow", 11, 10),
        ("priorityBelow", "gold", "unused"),
        ("priorityBelow", "system-cluster-critical", "system-unused"),
        ("minReplicas", 2, 3),
        ("minPodAge", "1h", "61m"),
        ("onlyWithPdb", False, True),
    ],
)
def test_each_field_of_a_scope_can_exclude_a_pod(field, covering, excluding):
    nodes, labels = [make_node(labels={"pool": "a"})], {"default": {"team": "a"}}
    view = ClusterIndex(make_cluster(nodes=nodes, pods=PODS, namespace_labels=labels), ())

    scopes = (RuleScope.model_validate({field: value}) for value in (covering, excluding))

    assert [CompiledRuleScope(scope, view).excluded_by(POD) for scope in scopes] == [None, field]


def test_a_namespace_whose_labels_are_unknown_matches_no_selector():
    selector = {"matchExpressions": [{"key": "frozen", "operator": "DoesNotExist"}]}
    view = ClusterIndex(make_cluster(pods=PODS, namespace_labels={}), ())

    assert CompiledRuleScope(RuleScope.model_validate({"namespaceSelector": selector}), view).excluded_by(POD)


@pytest.mark.parametrize(("most", "pods", "allowed"), [(1, 100, 29), (1, 6, 1), (1, 7, 2), (40, 100, 40), (0, 100, 0)])
def test_a_share_raises_a_limit_rounding_down_but_never_lifts_a_limit_of_zero(most, pods, allowed):
    assert Limit(scope="cluster", max=most, window=60.0, or_share=0.29).for_size(pods).max == allowed


@pytest.mark.parametrize(("replicas", "refused"), [(7, True), (8, False)])
def test_a_workload_s_limit_grows_with_its_replicas(replicas, refused):
    policy = make_policy(limits=[Limit(scope="workload", max=1, window=86_400.0, or_share=0.25)])
    cluster = make_cluster(pods=PODS[:2], workloads=[make_workload(wanted=replicas)])
    context = make_situation(cluster, policy=policy, records=(make_record(),))

    assert (check_limits(make_candidate(POD), context) is not None) is refused


def test_bare_pods_are_not_each_others_replicas():
    pods = [make_pod(name, owner=None) for name in "ab"]
    scope = CompiledRuleScope(RuleScope(min_replicas=2), ClusterIndex(make_cluster(pods=pods), ()))

    assert scope.excluded_by(pods[0]) == "minReplicas"


def test_a_compiled_scope_does_not_keep_its_snapshot_until_a_garbage_collection():
    view = ClusterIndex(make_cluster(), ())
    alive = weakref.ref(view)

    with COLLECTOR.paused():
        CompiledRuleScope.of(RuleScope(), view)
        del view

        assert alive() is None

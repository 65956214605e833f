"""Which differences between a pod and its replacement are losses, and what follows from one."""

from dataclasses import replace

import pytest

from descheduler.records.store import deletable_records
from policies.eviction.checks.lost_constraints import find_lost_constraint
from policies.eviction.checks.surge_history import why_constraint_is_at_risk
from policies.explain.evaluation import lasting_refusals
from policies.values.cluster import WorkloadRef
from policies.values.evictions import RecordState
from policies.values.index import ClusterIndex
from policies.values.pods import Constraints, Owner
from policies.values.steering import Preference
from policies.values.surges import Cause, Surge, SurgePhase
from sources.kube.decode.pods import decode_pod
from sources.kube.preferred_terms import with_preference
from tests.builders import make_cluster, make_node, make_pod, make_workload
from tests.policies.situations import make_policy, make_record, make_situation
from tests.raw import raw_pod

REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
IN_A = {"nodeSelector": {"pool": "a"}}
DAY = 86_400


def pools(*choices, operator="In"):
    terms = [{"matchExpressions": [{"key": "pool", "operator": operator, "values": [*one]}]} for one in choices]
    return {"affinity": {"nodeAffinity": {REQUIRED: {"nodeSelectorTerms": terms}}}}


def on_node(name):
    terms = [{"matchFields": [{"key": "metadata.name", "operator": "In", "values": [name]}]}]
    return {"affinity": {"nodeAffinity": {REQUIRED: {"nodeSelectorTerms": terms}}}}


def term(**labels):
    return {"topologyKey": "zone", "labelSelector": {"matchLabels": {"app": "web", **labels}}}


def beside(kind="podAntiAffinity", **labels):
    return {"affinity": {kind: {REQUIRED: [term(**labels)]}}}


def spread(**more):
    return {"topologySpreadConstraints": [term() | {"maxSkew": 2, "whenUnsatisfiable": "DoNotSchedule"} | more]}


@pytest.mark.parametrize(
    ("had", "has", "lost"),
    [
        (IN_A, {}, "nodeSelector pool=a"),
        (IN_A, {"nodeSelector": {"pool": "b"}}, "nodeSelector pool=a"),
        (IN_A, pools("a"), None),
        (IN_A, {"schedulingGates": [{"name": "example.org/queue"}]}, None),
        ({}, IN_A, None),
        (pools("ab"), IN_A, None),
        (pools("ab"), pools("b", "a"), None),
        (pools("a"), pools("a", "b"), "required node affinity"),
        (pools("ab", operator="NotIn"), pools("a", operator="NotIn"), "required node affinity"),
        (pools("a", operator="NotIn"), pools("", operator="DoesNotExist"), None),
        ({"affinity": with_preference(None, Preference(node="n1"))}, {}, None),
        ({"tolerations": [{"operator": "Exists"}]}, {}, None),
        (beside("podAffinity"), beside(), "required pod affinity by zone"),
        (beside(), beside(app="other"), "required pod anti-affinity by zone"),
        (beside(id="old"), beside(id="new"), None),
        (spread(), spread(whenUnsatisfiable="ScheduleAnyway"), "topology spread by zone"),
        (spread(), spread(maxSkew=3), "topology spread by zone"),
        (spread(), spread(maxSkew=1), None),
        (spread(), spread() | IN_A, None),
        (spread(minDomains=3), spread(minDomains=2), "topology spread by zone"),
        (spread(), spread(labelSelector=None), "topology spread by zone"),
        (IN_A, {"nodeSelector": {"team": "a"}}, "nodeSelector pool=a"),
        (pools("a"), pools("a", operator="NotIn"), "required node affinity"),
        (pools("a", operator="NotIn"), pools("a", operator="NotIn") | spread(), None),
        (on_node("n1"), on_node("n1") | IN_A, None),
        (on_node("n1"), on_node("n2"), "required node affinity"),
        (
            beside(),
            {"affinity": {"podAntiAffinity": {REQUIRED: [term() | {"namespaces": ["other"]}]}}},
            "required pod anti-affinity by zone",
        ),
        (spread(matchLabelKeys=["id"]), spread(matchLabelKeys=["id"]), None),
    ],
)
def test_only_a_weaker_hard_constraint_is_a_loss(had, has, lost):
    old, new = (
        decode_pod(raw_pod(name, node=None, labels={"app": "web", "id": name}, patch={"spec": spec}))
        for name, spec in (("old", had), ("new", has))
    )

    assert find_lost_constraint(old, new) == lost


POD = make_pod(constraints=Constraints(node_selector=(("pool", "a"),)))


def losses(*ages):
    surge = Surge(phase=SurgePhase.UNDONE, cause=Cause.LOST_CONSTRAINT)
    controller = WorkloadRef(POD.owner.kind, POD.namespace, POD.owner.name)
    records = (make_record(f"p{ago}", ago=ago, state=RecordState.REFUSED, surge=surge) for ago in ages)
    return tuple(replace(one, controller=controller) for one in records)


def cluster_of(pod):
    return make_cluster([make_node("n1")], [pod], [make_workload()])


@pytest.mark.parametrize(
    ("records", "surging", "stays"),
    [
        (losses(3500), True, True),
        (losses(3700), True, False),
        (losses(2 * DAY, 3700), True, True),
        (losses(20 * DAY, 9 * DAY, 8 * DAY, 6 * DAY), True, True),
        (losses(30 * DAY), False, True),
        ((*losses(DAY), make_record(ago=60, surge=Surge(phase=SurgePhase.DONE))), False, False),
    ],
)
def test_after_a_loss_surges_wait_ever_longer_and_no_pod_is_evicted_outright(records, surging, stays):
    assert bool(why_constraint_is_at_risk(POD, ClusterIndex(cluster_of(POD), records), surging=surging)) is stays


@pytest.mark.parametrize(
    ("pod", "kept"), [(POD, True), (make_pod(), False), (replace(POD, owner=Owner("ReplicaSet", "web-next")), False)]
)
def test_loss_is_remembered_while_a_pod_of_that_template_has_something_to_lose(pod, kept):
    records = losses(30 * DAY)

    assert deletable_records(records, cluster_of(pod), make_policy()) == (() if kept else records)


@pytest.mark.parametrize(("pod", "lasts"), [(POD, True), (make_pod(), False)])
def test_loss_is_reported_as_lasting_with_what_ends_it(pod, lasts):
    context = make_situation(cluster_of(pod), records=losses(60))

    found = [one.message for one in lasting_refusals(pod, context) if one.check == "failed-surge"]

    assert ["restart the workload" in one for one in found] == [True] * lasts


def test_a_loss_is_not_held_against_the_workloads_next_template():
    pod = replace(POD, owner=Owner("ReplicaSet", "web-next"))
    view = ClusterIndex(replace(cluster_of(POD), pods={pod.uid: pod}), losses(60))

    assert why_constraint_is_at_risk(pod, view, surging=False) is None

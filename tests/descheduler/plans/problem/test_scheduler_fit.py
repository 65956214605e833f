"""Destinations, problems, validation, reservations and snapshots agree on where kube-scheduler 1.37 fits a pod."""

from dataclasses import replace

import pytest

from descheduler.plans.problem.builder import build
from descheduler.plans.solve.from_solution import to_plan
from descheduler.solver.checker.plan import check
from descheduler.solver.opening import options_of
from policies.eviction.forecast import forecast_cluster
from policies.eviction.verdict.destinations import search_destinations
from policies.model.scope import Scheduler
from policies.plans.active_plan import PlanInForce
from policies.plans.barriers import BarrierKind, barriers
from policies.plans.lifecycle import SolveConditions, state_hash
from policies.plans.progress import broken_reservation
from policies.plans.validation import validate_plan, validate_step
from policies.values.cluster import Taint
from policies.values.pods import Owner
from policies.values.resources import Resources
from sources.kube.custom_resources import decode_plan, encode_plan
from sources.kube.decode.devices import decode_class
from sources.kube.decode.fields import rfc3339
from sources.kube.decode.objects import decode_node
from sources.kube.decode.pods import decode_pod
from sources.snapshots.masking import mask
from sources.snapshots.snapshot import Snapshot
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.descheduler.plans.problem import paper
from tests.policies import situations
from tests.policies.feasibility.places import ZONE, apart, limited
from tests.raw import OLD, raw_node, raw_pod

GPU, GPUMEM = "nvidia.com/gpu", "nvidia.com/gpumem"
NODES = [make_node("n1"), make_node("n2"), make_node("n3", labels={ZONE: "b"})]
TOGETHER = limited(affinity=(apart(ZONE, app="web"),))
RESTARTING = {"name": "main", "restartPolicyRules": [{"action": "RestartAllContainers"}]}


def search(cluster, **scheduler):
    """Look for destinations of the first pod, whose node is overloaded."""
    pod = next(iter(cluster.pods.values()))
    policy = situations.make_policy().model_copy(update={"scheduler": Scheduler(**scheduler)})
    standings = situations.make_standings(**{name: 4.6 if name == pod.node else 1.0 for name in cluster.nodes})
    situation = situations.make_situation(cluster, policy=policy)
    return search_destinations(situations.make_candidate(pod), forecast_cluster(situation, standings, ()))


def found(cluster, **scheduler):
    return [each.node for each in search(cluster, **scheduler).ranked]


def problem(cluster, **scheduler):
    policy = paper.make_policy(age=300.0).model_copy(update={"scheduler": Scheduler(**scheduler)})
    return build(paper.make_situation(cluster, policy))


def plan_of(built, **places):
    """Return a plan as the services read it from the API."""
    raw = encode_plan(to_plan(built, paper.solution(paper.placing(built, **places)), paper.TEMPLATE), "bayplan-system")
    raw["metadata"]["creationTimestamp"] = OLD
    return decode_plan(raw)


def allowed(built, **places):
    """Return the verdict of the solver's checker, which must be that of the plan's validation."""
    valid = not check(built.problem, paper.placing(built, **places), options_of(built.context.policy.plan))
    assert valid == (validate_plan(plan_of(built, **places), built.context) is None)
    return valid


def masked(cluster, **more):
    return mask(Snapshot(cluster=cluster), salt="salt", **more).cluster


def asking(*resources, name="web-0", cpu=100, **changes):
    return make_pod(name, requests=Resources({"cpu": cpu, "pods": 1} | dict.fromkeys(resources, 1)), **changes)


def assert_fits_on(nodes, pod, expected):
    cluster = make_cluster(nodes, [pod])
    pending = problem(make_cluster(nodes, [make_pod(node=None, constraints=pod.constraints)]))
    assert found(cluster) == expected
    assert len(found(masked(cluster))) == len(expected)
    assert [node.name for node in nodes[1:] if allowed(pending, web_0=node.name)] == expected


@pytest.mark.parametrize(
    ("spec", "feature"),
    [
        ({"containers": [RESTARTING]}, "RestartAllContainersOnContainerExits"),
        ({"initContainers": [RESTARTING]}, "RestartAllContainersOnContainerExits"),
        ({"hostNetwork": True, "hostUsers": False}, "UserNamespacesHostNetworkSupport"),
        ({"containers": [{"volumeMounts": [{"bindMountOptions": ["noexec"]}]}]}, "VolumeBindMountOptions"),
    ],
)
def test_node_must_declare_the_features_that_a_pod_needs(spec, feature):
    declaring = decode_node(raw_node("n3", patch={"status": {"declaredFeatures": [feature]}}))

    assert_fits_on([*NODES[:2], declaring], decode_pod(raw_pod(patch={"spec": spec})), ["n3"])


@pytest.mark.parametrize(
    "spec",
    [{"hostNetwork": True}, {"hostUsers": False}, {"containers": [{"restartPolicyRules": [{"action": "Restart"}]}]}],
)
def test_similar_specs_need_no_feature(spec):
    assert_fits_on(NODES, decode_pod(raw_pod(patch={"spec": spec})), ["n2", "n3"])


@pytest.mark.parametrize(
    ("taint", "operator", "bound", "fits"),
    [
        ("1000", "Gt", "900", True),
        ("900", "Gt", "900", False),
        ("0", "Gt", "-1", True),
        ("99", "Lt", "900", True),
        ("900", "Lt", "900", False),
        ("0950", "Gt", "900", False),
        ("950", "Gt", "+900", False),
        ("", "Lt", "900", False),
        ("gold", "Gt", "900", False),
        (str(2**63), "Gt", "900", False),
    ],
)
def test_lt_and_gt_compare_the_taint_as_an_integer(taint, operator, bound, fits):
    pod = decode_pod(raw_pod(patch={"spec": {"tolerations": [{"key": "sla", "operator": operator, "value": bound}]}}))
    tainted = make_node("n2", taints=(Taint("sla", taint, "NoSchedule"),))

    assert_fits_on([NODES[0], tainted], pod, ["n2"] if fits else [])


def test_pod_that_holds_a_device_through_an_extended_resource_stays():
    claim = {"resourceClaimName": "made", "requestMappings": [{"resourceName": GPU}, {"resourceName": GPU}]}
    pod = decode_pod(raw_pod(patch={"status": {"extendedResourceClaimStatus": claim}}))

    refusal = problem(make_cluster(NODES, [pod])).fixed[pod.uid]

    assert (refusal.check, refusal.message) == ("device-claims", f"uses DRA devices: {GPU}")


@pytest.mark.parametrize("resource", [GPU, "deviceclass.resource.kubernetes.io/gpu"])
def test_pending_pod_that_only_dra_serves_is_left_to_the_scheduler(resource):
    served = decode_class({"metadata": {"name": "gpu"}, "spec": {"extendedResourceName": GPU}}).resources
    cluster = make_cluster(NODES, [asking(resource, node=None)], dra_resources=frozenset(served))

    for built in (problem(cluster), problem(masked(cluster)), problem(cluster, ignored_resources=(GPU,))):
        (refusal,) = built.left_out.values()
        assert refusal.check == "not-placed"
        assert "is served by DRA" in refusal.message


def test_node_with_a_device_plugin_takes_a_resource_that_dra_serves_elsewhere():
    nodes = [make_node("n1", extended={GPU: 1}), make_node("n2", extended={GPU: 1}), NODES[2]]
    cluster = make_cluster(nodes, [asking(GPU), asking(GPU, name="web-1", node=None)], dra_resources=frozenset({GPU}))

    assert found(cluster) == ["n2"]
    assert search(cluster).closed == {f"{GPU} is served by DRA (device availability is unknown)": 1}
    assert allowed(problem(cluster), web_1="n2")
    assert not allowed(problem(cluster), web_1="n3")


@pytest.mark.parametrize("setting", [{"ignored_resources": (GPUMEM,)}, {"ignored_resource_groups": ("nvidia.com",)}])
def test_fc_073_ignored_resource_is_left_out_of_destinations(setting):
    cluster = make_cluster(NODES, [asking(GPUMEM)])

    assert "scheduler.ignoredResources" in search(cluster).refusal().message
    assert found(cluster, **setting) == ["n2", "n3"]
    assert len(found(masked(cluster, ignored={GPUMEM}))) == 2


def test_ignored_resource_counts_once_a_node_advertises_it():
    cluster = make_cluster([*NODES[:2], make_node("n3", extended={GPU: 1})], [asking(GPU, GPUMEM)])

    assert found(cluster, ignored_resources=(GPU, GPUMEM)) == ["n3"]


@pytest.mark.parametrize("owner", [{}, {"owner": None}], ids=["quota", "pin"])
def test_plan_neither_counts_nor_reserves_an_ignored_resource(owner):
    pod = asking(GPUMEM, node=None, cpu=3000, **owner)
    cluster = make_cluster(NODES, [pod])
    assert "scheduler.ignoredResources" in problem(cluster).left_out[pod.uid].message

    built = problem(cluster, ignored_resources=(GPUMEM,))
    plan = plan_of(built, web_0="n2")
    force = PlanInForce(plan, cluster.nodes, [pod])

    assert allowed(built, web_0="n2")
    assert broken_reservation(plan, cluster, cluster) is None
    assert force.places(pod) == {"n2": 1}
    assert force.takes(pod, "n2")
    assert not force.promised["n2"].room(0).closed_to(asking(GPUMEM, cpu=1000))
    assert force.promised["n2"].room(0).closed_to(asking(GPUMEM, cpu=1001))


@pytest.mark.parametrize("name", ["cpu", "kubernetes.io/batch-cpu", "nvidia.com/*"])
def test_only_extended_resources_can_be_ignored(name):
    with pytest.raises(ValueError, match="invalid extended resource"):
        Scheduler(ignored_resources=(name,))


def test_evicted_pod_holds_its_replacement_in_its_domain_unless_it_is_gone_first():
    stateful = make_pod(constraints=TOGETHER, owner=Owner("StatefulSet", "web"))

    assert found(make_cluster(NODES, [make_pod(constraints=TOGETHER)])) == ["n2"]
    assert found(make_cluster(NODES, [stateful])) == ["n2", "n3"]
    assert found(make_cluster(NODES, [stateful, make_pod("web-1", node="n3", terminating=True)])) == ["n3"]


@pytest.mark.parametrize("count", [1, 2])
@pytest.mark.parametrize(("ending", "expected"), [([], ["n2", "n3"]), (["n1"], ["n2"]), (["n1", "n3"], [])])
def test_group_starts_only_beside_its_terminating_pods(count, ending, expected):
    old = [make_pod(f"old-{node}", node=node, terminating=True) for node in ending]
    new = [make_pod(f"web{at}", node=None, constraints=TOGETHER) for at in range(count)]
    built = problem(make_cluster(NODES, old + new))

    assert [node for node in ("n2", "n3") if allowed(built, **{pod.name: node for pod in new})] == expected


def ready_for(seconds):
    ready = {"type": "Ready", "status": "True", "lastTransitionTime": rfc3339(NOW - seconds)}
    return decode_node(raw_node("n2", patch={"status": {"conditions": [ready]}}))


@pytest.mark.parametrize("young", [ready_for(20), ready_for(-5), make_node("n2", created_at=NOW - 20)])
def test_newly_ready_node_takes_pending_pods_but_no_moved_ones(young):
    cluster = make_cluster([NODES[0], young], [make_pod(), make_pod("api-0", node=None, workload="api")])

    assert "1 Ready for less than eviction.minPodAge" in search(masked(cluster)).refusal().message
    assert paper.eligible(problem(cluster), "web-0") == ["n1"]
    assert allowed(problem(cluster), api_0="n2")
    assert found(replace(cluster, now=NOW + 305)) == ["n2"]


def test_plan_stops_when_the_target_of_a_move_has_flapped():
    pods = [make_pod(), make_pod("api-0", node=None, workload="api", cpu=4000)]
    built = problem(make_cluster([NODES[0], ready_for(300)], pods))
    plan = plan_of(built, web_0="n2", api_0="n1")
    flapped = problem(make_cluster([NODES[0], ready_for(20)], pods)).context

    assert validate_plan(plan, built.context) is None
    assert "Ready for less than plan.eviction.minPodAge" in validate_plan(plan, flapped).message
    assert validate_step(plan, plan.entries[0], flapped) == validate_plan(plan, flapped)
    assert [each.enough for each in barriers(flapped, plan.entries)[BarrierKind.AGE]] == ["20s"]


def test_state_is_solved_again_when_a_node_comes_of_age_or_declares_a_feature():
    plain, declaring = make_cluster([make_node()]), make_cluster([make_node(declared_features=("New",))])

    assert state_hash(plain, SolveConditions()) != state_hash(plain, SolveConditions(young={"n1"}))
    assert state_hash(plain, SolveConditions()) != state_hash(declaring, SolveConditions())

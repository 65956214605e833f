"""Workloads of different kinds that share a name do not share an objective."""

import pytest

from policies.model.loading import load
from policies.objectives.latency_objectives import find_objectives
from policies.scope import service_of
from policies.values.cluster import Cluster, Workload, WorkloadRef
from policies.values.pods import LATENCY, Owner
from policies.values.tolerances import Service, Tolerances
from sources.kube.report.objective_limits import TOLERANCES, decode_tolerances, encode_tolerances
from sources.snapshots.masking import name_masker
from tests.builders import NOW, make_pod

LINE = "p99 <= 250ms"
WEB = make_pod("web-abc-1", owner=Owner("ReplicaSet", "web-abc"), labels={"pod-template-hash": "abc"})
OWNERS = {
    "Job": Owner("Job", "web"),
    "CronJob": Owner("Job", "web-29000000"),
    "Pod": None,
    "StatefulSet": Owner("StatefulSet", "web"),
    "DaemonSet": Owner("DaemonSet", "web"),
}


def namesake(kind):
    return make_pod("other" if OWNERS[kind] else "web", owner=OWNERS[kind], created_at=NOW)


def workload_objectives(kind, *, annotated=(), in_policy=False, web_runs=True):
    """Return the objectives of a Deployment `web` and of a newer workload `web` of another kind."""
    pods = {"Deployment": WEB, kind: namesake(kind)}
    refs = {kind: WorkloadRef(kind, "default", "web") for kind in pods if kind != "Pod"}
    workloads = {
        ref: Workload(ref=ref, annotations={LATENCY: LINE} if kind in annotated else {}) for kind, ref in refs.items()
    }
    running = [pod for pod in pods.values() if web_runs or pod is not WEB]
    workload_of = {pods[kind].uid: ref for kind, ref in refs.items() if pods[kind] in running}
    cluster = Cluster(now=NOW, pods={pod.uid: pod for pod in running}, workloads=workloads, workload_of=workload_of)
    lines = f'objectives: {{latency: {{default/web: "{LINE}"}}}}' if in_policy else ""
    return find_objectives(cluster, load(f"preset: recommended-v2\n{lines}", file="policy.yaml").policy)


def summary(found):
    return {name: (objective.kind, [*objective.pods], objective.problem) for name, objective in found.items()}


@pytest.mark.parametrize("kind", OWNERS)
def test_an_annotation_counts_for_the_pods_of_its_own_workload(kind):
    assert summary(workload_objectives(kind, annotated=["Deployment"])) == {
        "default/web": ("Deployment", [str(WEB)], "")
    }


def test_a_stateful_set_keeps_its_plain_name_beside_a_deployment_without_an_objective():
    found = workload_objectives("StatefulSet", annotated=["StatefulSet"])

    assert summary(found) == {"default/web": ("StatefulSet", ["default/other"], "")}


@pytest.mark.parametrize("web_runs", [True, False])
@pytest.mark.parametrize("kind", ["Job", "CronJob", "Pod"])
def test_a_line_of_the_policy_means_the_service_even_while_that_has_no_pod(kind, web_runs):
    found = workload_objectives(kind, in_policy=True, web_runs=web_runs)

    assert summary(found) == {"default/web": ("Deployment", [str(WEB)] * web_runs, "")}


def test_a_line_that_could_mean_two_services_is_disabled_for_both():
    found = workload_objectives("StatefulSet", in_policy=True)

    assert [*found] == ["default/web", "default/web/StatefulSet"]
    assert all("could mean the Deployment or the StatefulSet" in objective.problem for objective in found.values())


def test_the_second_of_two_annotated_workloads_is_told_why_its_objective_is_disabled():
    found = workload_objectives("StatefulSet", annotated=["Deployment", "StatefulSet"])

    assert found["default/web"].problem == ""
    assert "the Deployment default/web has an objective too" in found["default/web/StatefulSet"].problem


@pytest.mark.parametrize("kind", OWNERS)
def test_a_stored_limit_applies_only_to_the_kind_that_it_was_learned_for(kind):
    learned = Tolerances(services={"default/web": Service(tolerates=0.6)}, kinds={"default/web": "Deployment"})

    known = decode_tolerances({"metadata": {"annotations": {TOLERANCES: encode_tolerances(learned)}}})

    assert known.own_limit(service_of(WEB, known)) == 0.6
    assert service_of(namesake(kind), known) not in known.services


def test_masking_keeps_the_kind_in_a_name():
    mask = name_masker("salt")

    assert mask("shop/web/StatefulSet") == mask("shop/web") + "/StatefulSet"

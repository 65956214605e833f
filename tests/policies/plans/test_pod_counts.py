"""Owners of planned pods: rollouts by revision or by a new controller, scaling, and what is not known."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

import pytest

from policies.plans.pod_counts import detect_rollout, replica_change, workloads_by_controller
from policies.values.cluster import Cluster, Workload, WorkloadRef
from policies.values.pods import Owner, Phase, Pod
from tests.builders import make_pod, make_workload
from tests.policies.plans.plan_builders import make_plan, the_paper, the_papers_plan, with_pods

WEB = WorkloadRef("Deployment", "default", "web")
REVISION = "deployment.kubernetes.io/revision"


def with_workload(cluster: Cluster, workload: Workload) -> Cluster:
    """Return a cluster with another state of a workload."""
    return replace(cluster, workloads={**cluster.workloads, workload.ref: workload})


def of_web(name: str, owner: str, cluster: Cluster, **changes: Any) -> Cluster:
    """Return a cluster with one more pod of `web`, made by some ReplicaSet."""
    pod = make_pod(name, node=None, owner=Owner("ReplicaSet", owner), **changes)
    wider = with_pods(cluster, pod)
    return replace(wider, workload_of={**wider.workload_of, pod.uid: WEB})


def test_scaling_is_no_rollout() -> None:
    now = with_workload(the_paper(), make_workload("web", wanted=9, rollout="being scaled: 3 of 9 pods exist"))

    assert detect_rollout(the_papers_plan(), the_paper(), now) is None
    assert detect_rollout(the_papers_plan(), the_paper(), of_web("web-x", "web-rs", the_paper())) is None


def test_the_next_job_of_a_cron_job_is_no_rollout() -> None:
    now = of_web("web-x", "web-rs2", the_paper())
    job = {uid: replace(pod, owner=Owner("Job", "web-2")) for uid, pod in now.pods.items() if pod.name == "web-x"}

    assert detect_rollout(the_papers_plan(), the_paper(), replace(now, pods={**now.pods, **job})) is None


def test_a_new_revision_of_a_deployment_is_a_rollout() -> None:
    first, second = (make_workload("web", annotations={REVISION: at}) for at in "12")

    said = detect_rollout(the_papers_plan(), with_workload(the_paper(), first), with_workload(the_paper(), second))

    assert said == "Deployment default/web is being rolled out: revision 2, but the plan expected 1"


def test_a_deployment_that_was_made_anew_and_has_no_revision_yet_is_not_called_a_rollout() -> None:
    old, new = make_workload("web", annotations={REVISION: "1"}), make_workload("web")

    said = detect_rollout(the_papers_plan(), with_workload(the_paper(), old), with_workload(the_paper(), new))

    assert said == "Deployment default/web may have been recreated: it has no revision, but the plan expected 1"


def test_a_new_revision_of_a_stateful_set_is_a_rollout() -> None:
    old, new = (make_workload("web", update_revision=f"web-{at}") for at in "ab")

    said = detect_rollout(the_papers_plan(), with_workload(the_paper(), old), with_workload(the_paper(), new))

    assert said == "Deployment default/web is being rolled out: revision web-b, but the plan expected web-a"


def test_a_pod_that_another_controller_made_is_a_rollout() -> None:
    said = detect_rollout(the_papers_plan(), the_paper(), of_web("web-new", "web-rs2", the_paper()))

    assert said == "Deployment default/web is being rolled out: default/web-new belongs to ReplicaSet web-rs2"


def test_old_pods_ended_ones_and_those_of_others_are_no_rollout() -> None:
    old = of_web("web-old", "web-rs0", the_paper())
    ended = of_web("web-ended", "web-rs2", the_paper(), phase=Phase.FAILED)
    others = with_pods(the_paper(), make_pod("new-0", workload="new"), make_pod("bare", owner=None))

    assert detect_rollout(the_papers_plan(), old, old) is None
    assert detect_rollout(the_papers_plan(), the_paper(), ended) is None
    assert detect_rollout(the_papers_plan(), the_paper(), others) is None


def test_a_workload_that_went_is_no_rollout() -> None:
    gone = replace(the_paper(), workloads={})

    assert detect_rollout(the_papers_plan(), the_paper(), gone) is None


def test_a_bare_pod_has_no_rollout() -> None:
    bare = make_pod("bare", node=None, owner=None)
    cluster = with_pods(the_paper(), bare)

    assert detect_rollout(make_plan(cluster, place={"bare": "n1"}), cluster, cluster) is None


# ---------------------------------------------------------------------- scaling

SCALED: Mapping[str, tuple[int | None, int]] = {"up": (5, 2), "down": (1, -2), "not": (3, 0), "unknown": (None, 0)}


@pytest.mark.parametrize("how", SCALED)
def test_growth_is_what_was_scaled_since(how: str) -> None:
    wanted, grown = SCALED[how]
    now = with_workload(the_paper(), replace(make_workload("web"), wanted=wanted))

    headcount = the_papers_plan().headcounts[0]

    assert headcount.controller.name == "web-rs"
    assert replica_change(headcount, workloads_by_controller(the_papers_plan()), now) == grown


def test_a_workload_that_is_gone_wants_nobody() -> None:
    headcount = the_papers_plan().headcounts[0]
    gone = replace(the_paper(), workloads={})

    assert replica_change(headcount, workloads_by_controller(the_papers_plan()), gone) == -3
    assert (
        replica_change(
            headcount, workloads_by_controller(the_papers_plan()), replace(gone, unreadable={"deployments": "403"})
        )
        == 0
    )


def test_where_nobody_lists_the_kind_absence_says_nothing() -> None:
    rollouts = make_pod("argo-0", node="n1", owner=Owner("Rollout", "argo"), workload="argo")
    cluster = with_pods(the_paper(), rollouts)
    plan = make_plan(cluster, move={"argo-0": "n2"})

    assert plan.headcounts[0].replicas == 3
    assert replica_change(plan.headcounts[0], workloads_by_controller(plan), replace(cluster, workloads={})) == 0


def test_a_workload_of_a_kind_that_is_not_read_is_gone_with_its_replica_sets() -> None:
    cluster = the_paper()
    ref = WorkloadRef("Rollout", "default", "big")
    plan = the_papers_plan()
    headcount = next(each for each in plan.headcounts if each.controller.name == "big-rs")
    gone = replace(cluster, workloads={})

    assert replica_change(headcount, {headcount.controller: ref}, gone) == -1
    assert replica_change(headcount, {headcount.controller: ref}, replace(gone, unreadable={"replicasets": "403"})) == 0


def test_a_controller_without_a_number_is_not_scaled() -> None:
    headcount = replace(the_papers_plan().headcounts[0], replicas=None)

    assert replica_change(headcount, workloads_by_controller(the_papers_plan()), the_paper()) == 0


def test_a_controller_that_nobody_owns_is_its_own_workload() -> None:
    lone = make_workload("lone", kind="StatefulSet", wanted=2)
    pod: Pod = make_pod("lone-0", node="n1", owner=Owner("StatefulSet", "lone"), workload="lone")
    cluster = with_workload(with_pods(the_paper(), pod), lone)
    plan = make_plan(cluster, move={"lone-0": "n2"})
    unknown = replace(plan, entries=tuple(replace(entry, workload=None) for entry in plan.entries))
    now = with_workload(cluster, replace(lone, wanted=1))

    assert replica_change(plan.headcounts[0], workloads_by_controller(unknown), now) == 1 - (
        plan.headcounts[0].replicas or 0
    )

"""The verdict on one pod names only what is true of it."""

import pytest

from policies.eviction.context import EvictionContext
from policies.eviction.remedies import opt_in_command
from policies.explain.evaluation import EvictionCase, judge_eviction
from policies.values.cluster import Taint
from policies.values.pods import MOVE_FOR_LOAD
from policies.values.sightings import Sightings
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.descheduler.builders import make_policy
from tests.policies.eviction.scenes import cases, scene


@pytest.mark.parametrize("taints", [(), (Taint("gpu", "", "NoSchedule"),)])
def test_only_a_misplaced_pod_waits_to_see_whether_that_lasts(taints):
    pod = make_pod("web-0", node="n1")
    cluster = make_cluster([make_node("n1", taints=taints), make_node("n2")], [pod])
    policy = make_policy(rules={"nodeTaints": {}})
    context = EvictionContext(cluster=cluster, policy=policy, observing=True, sightings=Sightings(at=NOW))

    verdict = judge_eviction(EvictionCase(context=context), pod.uid)

    assert ("just-misplaced" in verdict.obstacles) == bool(taints)


@cases(
    {
        "undecided": ({}, f"kubectl -n default annotate deployment web {MOVE_FOR_LOAD}=true"),
        "the pod declines": ({"pod": {"annotations": {MOVE_FOR_LOAD: "false"}}}, None),
        "the workload declines": ({"workload": {"annotations": {MOVE_FOR_LOAD: "false"}}}, None),
    }
)
def test_an_owner_who_has_declined_is_not_told_to_opt_in(given, expected):
    candidate, context = scene(given)

    assert opt_in_command(candidate.pod, context.cluster) == expected

"""Whom unreserved plans serve, who would take their room, and how long a pod rests after losing it."""

from dataclasses import replace

import pytest

from descheduler.plans.solve.from_solution import entry_for
from policies.eviction.context import preview_context
from policies.plans.competing_pods import find_contests
from policies.plans.failures import part_for
from policies.plans.keepers import keepers_for
from policies.plans.lifecycle import failed_plan_cool_downs
from policies.plans.purposes.registry import purpose_of
from policies.plans.trimming import NOBODY
from policies.plans.unreserved import back_off_key, left_out_of_turn, why_out_of_reach
from policies.scope import PodScope
from policies.values.plans import UNHELD, Plan
from policies.values.resources import COUNTED, Resources
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.policies.plans.ended_plans import POLICY, ended
from tests.policies.plans.plan_builders import with_pods
from tests.policies.plans.waiting_pods import LARGE, V2, policy_with, waiting

WEBHOOK = {"steering": {"by": "webhook"}, "scope": {"schedulerNames": ["default-scheduler"]}}
VICTIMS = [make_pod(name, workload=name, cpu=1500) for name in ("left", "right")]


def plan_of(cluster, **targets):
    entries = (entry_for(cluster.pods[f"uid-{name}"], node, cluster, "") for name, node in targets.items())
    return Plan(name="plan", trigger=UNHELD, entries=tuple(entries))


@pytest.mark.parametrize(
    ("changes", "scheduler", "why"),
    [
        ({}, "default-scheduler", None),
        ({}, "volcano", "the rules of its scheduler volcano are unknown"),
        ({"scheduler": {"profiles": [{"schedulerName": "packing"}]}}, "packing", None),
        ({"scope": {"namespaces": {"include": ["shop"]}}}, "default-scheduler", "scope.namespaces"),
        (
            {"eviction": {"protectedNamespaces": ["default"]}},
            "default-scheduler",
            "default is in eviction.protectedNamespaces",
        ),
        ({"plan": {"trigger": "off"}}, "default-scheduler", "scope.schedulerNames"),
        ({"plan": {"trigger": "off"}} | WEBHOOK, "default-scheduler", "plan.trigger is off"),
    ],
)
def test_only_pods_of_a_known_scheduler_are_served_and_only_by_the_setting(changes, scheduler, why):
    policy = policy_with(**changes)

    found = why_out_of_reach(replace(LARGE, scheduler_name=scheduler), policy, PodScope.of(policy.scope, "own"))

    assert why in found if why else found is None


@pytest.mark.parametrize(
    ("changes", "nodes", "ending", "why"),
    [
        ({}, 1, True, "needs no move to fit on n1, not counting pods that are ending"),
        ({"eviction": {"surge": {"enabled": False}}}, 1, False, "eviction.surge.enabled is false"),
        (WEBHOOK, 200, False, "set steering.gates"),
    ],
)
def test_a_pod_is_left_out_if_moves_are_needless_or_cannot_work(changes, nodes, ending, why):
    small = (make_node(f"small-{at}", cpu=100) for at in range(nodes))
    cluster = make_cluster([make_node(), *small], [LARGE, *(replace(pod, terminating=ending) for pod in VICTIMS)])
    context = replace(preview_context(cluster, policy_with(**changes), observing=False), unreserved=True)

    assert why in dict(left_out_of_turn([LARGE], context, {}))[LARGE.uid].message


@pytest.mark.parametrize(("ends_in", "waits"), [(-3600, False), (-5, True), (300, True), (3600, False)])
def test_a_pod_does_not_wait_for_pods_that_are_stuck_or_take_long_to_end(ends_in, waits):
    ending = (replace(pod, terminating=True, grace_ends_at=NOW + ends_in) for pod in VICTIMS)
    context = preview_context(make_cluster([make_node()], [LARGE, *ending]), V2, observing=False)

    assert any(left_out_of_turn([LARGE], replace(context, unreserved=True), {})) == waits


def test_a_less_important_pod_takes_devices_that_are_asked_for_as_an_extended_resource():
    device = Resources({f"{COUNTED}gpu": 1})
    node, pods = make_node(), (VICTIMS[0], LARGE, waiting("rival", 100, priority=-1))
    pods = [replace(pod, requests=pod.requests + device) for pod in (*pods, VICTIMS[1])]
    pods[1] = replace(LARGE, requests=device + device)
    cluster = make_cluster([replace(node, allocatable=node.allocatable + device + device)], pods)
    plan = plan_of(cluster, left="n2", right="n3", large="n1")

    assert any(find_contests(plan, preview_context(cluster, V2, observing=False)))


@pytest.mark.parametrize(
    ("cpu", "changes", "takes"),
    [
        pytest.param(2000, {}, True, id="fits beside the last victim"),
        pytest.param(3000, {}, False, id="behind in the queue"),
        pytest.param(3000, {"created_at": NOW - 60}, True, id="older"),
        pytest.param(3000, {"priority": 1}, True, id="more important"),
        pytest.param(5000, {"priority": 1}, False, id="too large"),
        pytest.param(1100, {}, False, id="both fit"),
        pytest.param(2000, {"priority": -1}, False, id="would be preempted"),
        pytest.param(2000, {"gated": True}, False, id="gated"),
        pytest.param(2000, {"scheduler_name": "bayplan-scheduler"}, False, id="held back by the extender"),
        pytest.param(2000, {"scheduler_name": "bayplan-scheduler", "priority": 1}, True, id="passes the extender"),
        pytest.param(2800, {"workload": "large", "created_at": NOW - 60}, False, id="a replica of the same"),
    ],
)
def test_a_waiting_pod_takes_the_room_if_it_comes_first_and_leaves_too_little(cpu, changes, takes):
    cluster = make_cluster([make_node()], [*VICTIMS, LARGE, waiting("rival", cpu, **changes)])
    plan = plan_of(cluster, left="n2", right="n3", large="n1")

    found = find_contests(plan, preview_context(cluster, V2, observing=False))

    assert [contest.rival.name for contest in found] == ["rival"] * takes


@pytest.mark.parametrize(("other", "part"), [("n2", ["left", "large"]), ("n4", ["left", "right", "large", "other"])])
def test_nodes_are_freed_independently_unless_a_step_may_clear_a_domain(other, part):
    cluster = make_cluster([], [VICTIMS[0], replace(VICTIMS[1], node="n2"), LARGE, waiting("other", 3000)])

    found = part_for(plan_of(cluster, left="n3", right="n3", large="n1", other=other), "n1")

    assert [entry.pod for entry in found.entries] == part


@pytest.mark.parametrize(("failures", "rest"), [(1, 10), (2, 100), (3, 200), (9, 300)])
def test_a_pod_rests_longer_after_each_stored_failure(failures, rest):
    plans = [ended(number=number, trigger=UNHELD) for number in range(failures)]
    (placed,) = (entry for entry in plans[0].entries if not entry.disrupts)

    assert failed_plan_cool_downs(plans, POLICY, now=NOW)[back_off_key(placed.workload, placed.uid)] == NOW + rest


@pytest.mark.parametrize(
    ("slots", "changes", "expected"),
    [
        (4, {"labels": {"app": "large", "pod-template-hash": "1"}}, [("pod-template-hash", "")]),
        (4, {"priority": 9, "priority_class": "high"}, [("app", "high")]),
        (4, {"priority": 2 * 10**9, "priority_class": "system-cluster-critical"}, [("app", "")]),
        (4, {"labels": {}}, []),
        (4, {"node": "n2"}, []),
        (3, {}, []),
    ],
)
def test_a_keeper_needs_a_pod_slot_and_a_label_and_ranks_like_the_wanted_pod(slots, changes, expected):
    cluster = make_cluster([make_node(pods=slots)], [*VICTIMS, replace(LARGE, **changes)])

    found = keepers_for(plan_of(cluster, left="n2", large="n1"), cluster)

    assert [(keeper.key, keeper.priority_class) for keeper in found] == expected


@pytest.mark.parametrize(("deleted", "why"), [([], None), (["large"], NOBODY)])
def test_no_room_is_freed_for_a_pod_that_was_deleted(deleted, why):
    cluster = make_cluster([make_node("n1"), make_node("n2")], [VICTIMS[0], LARGE])
    plan = plan_of(cluster, left="n2", large="n1")
    context = preview_context(with_pods(cluster, without=deleted), V2, observing=False)

    refusal = purpose_of(plan.trigger).check_room(plan, "n1", context)

    assert (refusal and refusal.message) == why

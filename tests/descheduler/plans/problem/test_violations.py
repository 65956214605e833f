"""Plans for misplaced pods: which pods are asked for, and the checks of the gain."""

from dataclasses import replace

import pytest

from descheduler.plans.violation_requests import ViolationRequests
from policies.eviction.context import EvictionContext
from policies.values.controls import Controls
from tests.builders import make_cluster
from tests.policies.feasibility.places import apart
from tests.policies.plans.plan_builders import make_plan
from tests.policies.rules.repair.repairs import REPAIR, decide, nodes, pods, policy_with

EXTENDER = Controls(schedulers=frozenset({"default-scheduler"}))
PLANNING = "scope: {schedulerNames: [default-scheduler]}\nplan: {violations: true}"


def stuck(names="web", others=(), rules="{nodeTaints: {}}", controls=EXTENDER):
    """Return the context of pods on a tainted node that fit nowhere else, and the outcomes of a cycle."""
    misplaced = [pod for name in names.split() for pod in pods(name, "a1")]
    cluster = make_cluster(nodes("a1", taints=(REPAIR,)) + nodes("b1 c1", cpu=1), [*misplaced, *others])
    policy = policy_with(rules, PLANNING)
    context = EvictionContext(cluster=cluster, policy=policy, observing=False, controls=controls)
    return decide(cluster, policy, controls=controls), context


def requests(outcomes, context, *, at=(0,)):
    asked = []
    requester = ViolationRequests(asked.append)
    for moment in at:
        requester.ask(outcomes, context, at=moment)
    return asked


def turns(request):
    return ["".join(sorted(uid[4] for uid in uids)) for uids in (request.relief, *request.otherwise)]


def test_pods_take_turns_once_a_minute_together_and_then_alone():
    asked = requests(*stuck("a b c d"), at=(0, 59, 60))

    assert [*map(turns, asked)] == [["abc", "a", "b", "c"], ["abd", "d", "a", "b"]]


def test_the_pods_of_a_rule_with_limits_are_planned_alone():
    (request,) = requests(*stuck("a b", rules="{nodeTaints: {limits: [{scope: cluster, max: 1, window: 1h}]}}"))

    assert turns(request) == ["a", "b"]


def test_no_plan_is_asked_for_without_the_extender():
    assert requests(*stuck(controls=Controls())) == []


def plan_of(context, **targets):
    moves = {f"{name}-0": target for name, target in targets.items() if target}
    evictions = [f"{name}-0" for name, target in targets.items() if not target]
    return make_plan(context.cluster, move=moves, evict=evictions, trigger="violations")


@pytest.mark.parametrize(
    ("targets", "message"),
    [
        ({"web": "c1"}, None),
        ({"cache": None, "web": "b1"}, "may only move pods"),
        ({"api": "c1", "cache": "c1"}, "would leave as many pods misplaced"),
        ({"cache": "c1", "web": "b1"}, "would break another constraint"),
    ],
)
def test_a_plan_must_mend_a_violation_and_cause_none(targets, message):
    outcomes, context = stuck(others=pods("cache", "b1") + pods("api", "b1", affinity=(apart(app="cache"),)))
    (request,) = requests(outcomes, context)

    refusal = request.purpose.check_solution(plan_of(context, **targets), context)

    assert refusal is None if message is None else message in refusal.message


@pytest.mark.parametrize(("evicted", "check"), [((), "resolved"), (("uid-web-0",), None)])
def test_a_plan_stops_if_the_taint_is_removed_before_the_misplaced_pod_has_left(evicted, check):
    outcomes, context = stuck(others=pods("cache", "b1"))
    (request,) = requests(outcomes, context)
    plan, cluster = plan_of(context, web="b1", cache="c1"), context.cluster
    left = {uid: pod for uid, pod in cluster.pods.items() if uid not in evicted}
    untainted = replace(cluster, pods=left, nodes={**cluster.nodes, "a1": nodes("a1")[0]})

    refusal = request.purpose.check_step(plan, replace(context, cluster=untainted))

    assert (refusal and refusal.check) == check

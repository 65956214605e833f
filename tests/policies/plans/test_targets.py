"""How much of its own load a step may bring to n2, which uses 2 of its 4 cores and may use 3.6."""

from dataclasses import replace

import pytest

from policies.eviction.known_load import Samples
from policies.plans.end_state import NO_NODE
from policies.plans.purposes.base import Exchange, RelieveNodes
from policies.plans.purposes.registry import PENDING_PODS
from policies.plans.targets import PlanTargets, with_own_use
from policies.plans.validation import validate_later_steps
from policies.scope import workload_of
from policies.values.cluster import NodeCondition
from policies.values.evictions import RecordState, Victim
from policies.values.surges import Surge, SurgePhase
from policies.values.tolerances import Service, Tolerances
from tests.builders import NOW, make_cluster, make_node, make_pod
from tests.policies.eviction.scenes import cases
from tests.policies.plans.plan_builders import make_plan
from tests.policies.plans.validity import BOTH, situation_of, two_moves
from tests.policies.rules.repair.repairs import policy_with
from tests.policies.situations import (
    CPU,
    make_candidate,
    make_policy,
    make_record,
    make_situation,
    make_standing,
    make_standings,
)

PODS = {
    name: make_pod(name, workload=name, node=node, cpu=500)
    for name, node in (("web", "n1"), ("guest", "n2"), ("api", "n3"), ("big", None))
}
SURGING = {"state": RecordState.INTENT, "surge": Surge(phase=SurgePhase.DETACHED, started_at=NOW, deadline=NOW + 600)}
AFTER_GUEST = {"guest": "n3", "web": "n2"}
IN_EXCHANGE = RelieveNodes(exchange=Exchange("n3", excess=0.1))
AFTER_API = {"api": "n2", "web": "n2"}
NEW = make_pod("new", workload="api", node="n2", cpu=500, bound_at=NOW - 1)


class HalfShown(Samples):
    """Samples that were taken half a window after each departure."""

    def still_shown(self, *_, **__):
        """Return a half."""
        return 0.5


def taken(name, **changes):
    return make_record(name, workload=name, node=PODS[name].node, **changes).noting(pod_scores={"cpu": 0.25})


def targets_for(cores, *, move=None, place=None, gone=(), more=(), records=(), **samples):
    purpose = samples.pop("purpose", PENDING_PODS)
    services = {workload_of(PODS[name]): Service(tolerates=one) for name, one in samples.pop("limits", {}).items()}
    nodes = [*map(make_node, ("n1", "n2", "n3"))]
    plan = make_plan(make_cluster(nodes, PODS.values()), move=move or {"web": "n2"}, place=place)
    use = {"cpu": {"uid-web": cores, "uid-guest": 1.0, "uid-api": 1.0}}
    context = make_situation(
        make_cluster(nodes, [*(pod for name, pod in PODS.items() if name not in gone), *more]),
        standings=make_standings(n1=2, n2=2, n3=1),
        records=tuple(records),
        tolerances=Tolerances(services=services),
        samples=HalfShown(use=use, since=NOW - 60, **samples),
    )
    return PlanTargets(plan, context, purpose), next(one for one in plan.entries if one.pod == "web")


def refusal(cores, *, at_once=False, **case):
    targets, step = targets_for(cores, **case)
    return targets.check(step, at_once=at_once)


# A plan that has begun gets 0.08 cores for noise.
MOST = {
    "alone": (1.6, {}),
    "beside a service": (0.8, {"limits": {"guest": 0.7}}),
    "as a service": (0.8, {"limits": {"web": 0.7}}),
    "after a service": (0.2, {"move": AFTER_API, "limits": {"api": 0.8}}),
    "beside a pending service": (0.3, {"place": {"big": "n2"}, "limits": {"big": 0.7}}),
    "after another step": (0.6, {"move": AFTER_API}),
    "before another step": (1.6, {"move": {"web": "n2", "api": "n2"}}),
    "another step elsewhere": (1.6, {"move": {"api": "n1", "web": "n2"}}),
    "beside a pending pod": (1.1, {"place": {"big": "n2"}}),
    "a pending pod elsewhere": (1.6, {"place": {"big": "n1"}}),
    "a pod leaves first": (2.6, {"move": AFTER_GUEST}),
    "a pod leaves afterwards": (2.6, {"move": {"web": "n2", "guest": "n1"}}),
    "it is evicted": (2.68, {"move": AFTER_GUEST, "records": [taken("guest")], "at_once": True}),
    "it is surging": (2.68, {"move": AFTER_GUEST, "records": [taken("guest", **SURGING)]}),
    "which may be undone": (1.68, {"move": AFTER_GUEST, "records": [taken("guest", **SURGING)], "at_once": True}),
    "unless both go together": (
        2.68,
        {"move": AFTER_GUEST, "records": [taken("guest", **SURGING)], "at_once": True, "purpose": IN_EXCHANGE},
    ),
    "the samples have lost half of it": (2.18, {"move": AFTER_GUEST, "records": [taken("guest")], "gone": ["guest"]}),
    "a replacement is on its way": (0.68, {"move": AFTER_API, "records": [taken("api", destination="n2")]}),
    "it is bound, and not named yet": (0.6, {"records": [taken("api", destination="n2")], "more": [NEW]}),
    "it is named": (0.6, {"records": [taken("api", replacement="new", landed_on="n2")], "more": [NEW]}),
    "a pod came after the samples": (1.1, {"more": [NEW]}),
    "and is going again": (1.6, {"more": [replace(NEW, terminating=True)]}),
    "the scores include it": (1.6, {"more": [NEW], "assumed": {NEW.uid}}),
    "a service moves elsewhere": (1.6, {"move": {"api": "n1", "web": "n2"}, "limits": {"api": 0.6}}),
    "a pending service, after a pod has left": (
        1.3,
        {"move": AFTER_GUEST, "place": {"big": "n2"}, "limits": {"big": 0.7}},
    ),
    "a pending service, in a plan that has begun": (
        1.38,
        {"move": AFTER_GUEST, "place": {"big": "n2"}, "limits": {"big": 0.7}, "records": [taken("guest")]},
    ),
}


@pytest.mark.parametrize("case", MOST)
def test_the_most_that_a_step_may_bring(case):
    cores, changes = MOST[case]

    assert refusal(cores - 0.01, **changes) is None
    assert refusal(cores + 0.01, **changes).check == "no-headroom"


def test_the_refusal_has_the_figures():
    assert refusal(2).message == (
        "n2, the target of default/web, would be over 90% load: its cpu is expected at 50%, and the pod adds 50%"
    )


def test_a_closed_target_is_not_reported_as_a_lack_of_headroom():
    assert refusal(0.1, records=[make_record(node="n2", replacement="web")]).check == NO_NODE


def test_a_failed_query_is_not_taken_for_an_idle_pod():
    assert str(refusal(0, failure="timed out")) == "unknown-load: the use of default/web could not be read: timed out"


@pytest.mark.parametrize(
    ("cores", "move", "tight"), [(1.5, AFTER_GUEST, set()), (2, AFTER_GUEST, {"n2"}), (2, None, set())]
)
def test_a_node_is_tight_if_a_pod_must_leave_it_first(cores, move, tight):
    assert targets_for(cores, move=move)[0].tight_nodes() == tight


def test_a_steps_record_keeps_the_measured_use():
    context = make_situation(samples=Samples(use={"cpu": {"uid-web-0": 1.0}}))

    assert with_own_use(make_candidate(), context).pod_scores == {"cpu": 0.25}


def test_a_plan_that_has_begun_takes_the_steps_that_do_not_depend_on_a_refused_one():
    plan, earlier = make_plan(two_moves(), move=BOTH), Victim(candidate=make_candidate(PODS["guest"]), destination=None)
    context = situation_of(two_moves(), standings=make_standings(n1=1, n2=1, n3=4.6))

    assert validate_later_steps(plan, plan.disruptions[0], context).check == "plan-doomed"
    assert validate_later_steps(plan, plan.disruptions[0], context.plus(earlier)) is None


@pytest.mark.parametrize(("requests", "passes"), [(500, False), (3800, True)], ids=["beside it", "after it"])
def test_memory_must_hold_an_evicted_pod_too_unless_its_requests_keep_the_replacement_waiting(requests, passes):
    guest = make_pod("guest", workload="guest", node="n2", cpu=requests)
    cluster = make_cluster(map(make_node, ("n1", "n2", "n3")), [PODS["web"], guest])
    context = make_situation(
        cluster,
        policy=make_policy(resources={"memory": CPU}),
        standings={"n2": make_standing("n2", 1, scores={"memory": 0.6})},
        records=(taken("guest").noting(pod_scores={"memory": 0.6}),),
        samples=Samples(use={"memory": {"uid-web": 0.6 * cluster.nodes["n1"].allocatable["memory"]}}),
    )
    targets = PlanTargets(make_plan(cluster, move=AFTER_GUEST), context, PENDING_PODS)

    assert targets.first_refusal(targets.due) is None
    assert (targets.check(targets.due[0], at_once=True) is None) is passes


@pytest.mark.parametrize(
    ("limits", "refused"), [({"guest": 0.55}, True), ({"guest": 0.65}, False), ({"big": 0.3}, False)]
)
def test_pending_pod_is_held_to_the_limits_of_residents_but_not_to_its_own(limits, refused):
    targets, _ = targets_for(0.5, move={"web": "n3"}, place={"big": "n2"}, limits=limits)

    assert ("tolerates" in str(targets.check_placements())) is refused


@cases(
    {
        "enough load leaves": ({}, True),
        "just enough, with the noise": ({"guest": 0.33}, True),
        "too little": ({"guest": 0.31}, False),
        "only its request is known": ({"guest": None}, False),
        "it leaves another node": ({"move": {"web": "n3"}}, False),
        "the noise alone cools nothing": ({"move": {"web": "n3"}, "n2": 3.64}, False),
        "it was taken": ({"guest": None, "records": [taken("guest")]}, True),
        "and counts once": ({"records": [taken("guest")], "n2": 4.8}, False),
        "it was taken off another node": ({"move": {"web": "n3"}, "records": [taken("web")]}, False),
        "another resource stays full": ({"scores": {"io": 1.0}}, False),
        "it is gone without a record": ({"gone": "guest"}, False),
        "the node is also sick": ({"conditions": (NodeCondition("KernelDeadlock", "True"),)}, False),
    }
)
def test_pending_pod_may_go_to_an_overloaded_node_that_the_plan_cools(given, expected):
    nodes = [make_node("n1"), make_node("n2", conditions=given.get("conditions", ())), make_node("n3")]
    plan = make_plan(make_cluster(nodes, PODS.values()), move=given.get("move", {"guest": "n3"}), place={"big": "n2"})
    use = {"uid-web": 1.0, "uid-guest": given.get("guest", 1.0)}
    full = make_standing("n2", given.get("n2", 4))
    rules = policy_with("{nodeConditions: {conditions: [{type: KernelDeadlock}]}}").rules
    context = make_situation(
        make_cluster(nodes, [pod for name, pod in PODS.items() if name != given.get("gone")]),
        policy=make_policy().model_copy(update={"rules": rules}),
        standings=make_standings(n1=2, n3=1) | {"n2": replace(full, scores=full.scores | given.get("scores", {}))},
        records=tuple(given.get("records", ())),
        samples=Samples(use={"cpu": {uid: cores for uid, cores in use.items() if cores}}),
    )

    assert (PlanTargets(plan, context, PENDING_PODS).check_open(plan.entries[-1:]) is None) is expected


def test_without_samples_none_of_a_departed_pods_load_is_taken_to_have_faded():
    assert Samples().still_shown("n1", "cpu", left_at=NOW - 3600) == 1

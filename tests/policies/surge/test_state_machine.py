"""The transitions of a surge. `old` is the detached pod on n1, `new` its replacement on n2."""

from dataclasses import replace

import pytest

from policies.eviction.reservations import with_reservation
from policies.model.eviction import Steering
from policies.surge import transitions
from policies.surge.last_check import last_refusal
from policies.surge.rollback_reasons import find_stop
from policies.surge.state_machine import after_refusal, next_step
from policies.surge.undo import is_stray
from policies.surge.waiting import cause_of_ending
from policies.values.cluster import Pdb
from policies.values.controls import Controls, Pause
from policies.values.evictions import Refusal, Verification
from policies.values.health import ContainerHealth, PodHealth
from policies.values.pods import NO_EVICT, Constraints, Owner, Phase, SpreadConstraint
from policies.values.resources import LabelSelector, Operator, Requirement
from policies.values.surges import SURGE, Cause, Detachment, Strategy, SurgePhase
from tests.builders import NOW, make_pod
from tests.policies.situations import make_candidate, make_policy, make_record
from tests.policies.surge.states import BEGAN, ON, UNREADY, record, state, unready_with

WEB = LabelSelector((Requirement("app", Operator.IN, ("web",)),))


PENDING = {"node": None, **UNREADY}
CORDONED = {"n1": {"cordoned": True}}


@pytest.mark.parametrize(
    ("changes", "message", "cause"),
    [
        ({"new": None}, "has not created", Cause.NOT_CREATED),
        ({"new": {"created_at": BEGAN - 60}}, "has not created", Cause.NOT_CREATED),
        ({"new": {"terminating": True}}, "has not created", Cause.NOT_CREATED),
        ({"new": {"owner": Owner("ReplicaSet", "web-rs", "another")}}, "has not created", Cause.NOT_CREATED),
        ({"records": (make_record(replacement="new"),)}, "has not created", Cause.NOT_CREATED),
        ({"new": PENDING | {"unschedulable_since": NOW - 29}}, "is not scheduled", Cause.UNSCHEDULABLE),
        ({"new": PENDING | {"unschedulable_since": BEGAN, "nominated_node": "n2"}}, "not sched", Cause.UNSCHEDULABLE),
        ({"new": UNREADY}, "is not Ready", Cause.NOT_READY),
        ({"new": {"ready_since": NOW - 29}}, "has been Ready for less than 30 s", Cause.NOT_READY),
        ({"workload": {"strategy": Strategy(generation=7, min_ready_seconds=31)}}, "0 of 1 pods", Cause.REFUSED),
        ({"workload": {"wanted": 2}, "more": [make_pod(**UNREADY)]}, "1 of 2 pods", Cause.REFUSED),
        ({"old": UNREADY, "new": UNREADY, "nodes": {"n1": {"ready": False}}}, "is not Ready", Cause.NOT_READY),
    ],
)
@pytest.mark.parametrize("phase", [SurgePhase.RECORDED, SurgePhase.LANDED])
def test_move_waits_until_its_deadline(changes, message, cause, phase):
    waiting, late = (next_step(record(phase, left=left), state(**changes)).surge for left in (1, 0))

    assert (waiting.phase, late.phase, late.cause) == (SurgePhase.DETACHED, SurgePhase.GIVING_BACK, cause)
    assert message in waiting.message


@pytest.mark.parametrize(
    ("changes", "cause", "message"),
    [
        ({"new": {"node": "n1", **UNREADY}}, Cause.BAD_NODE, "the same node"),
        ({"new": PENDING | {"nominated_node": "n1"}}, Cause.BAD_NODE, "the same node"),
        ({"new": {"node": "n9"}}, Cause.BAD_NODE, "which is gone"),
        ({"nodes": {"n2": {"cordoned": True}}}, Cause.BAD_NODE, "which is cordoned"),
        ({"recovering": {"n2"}}, Cause.BAD_NODE, "which is overloaded"),
        ({"new": None, "failure": "exceeded quota"}, Cause.NOT_CREATED, "exceeded quota"),
        ({"new": PENDING | {"unschedulable_since": NOW - 30, "unscheduled": "full"}}, Cause.UNSCHEDULABLE, "full"),
        ({"new": UNREADY, "nodes": CORDONED}, Cause.DRAIN, "n1 is cordoned"),
        ({"workload": {"strategy": Strategy(generation=8)}}, Cause.WORKLOAD_CHANGED, "was rolled out"),
        ({"old": {"owner": None}}, Cause.WORKLOAD_CHANGED, "was deleted"),
        ({"old": {"annotations": {NO_EVICT: "true"}}}, Cause.HALTED, NO_EVICT),
        ({"workload": {"annotations": {SURGE: "false"}}}, Cause.HALTED, SURGE),
        ({"controls": Controls(pause=Pause())}, Cause.HALTED, "paused"),
        ({"controls": Controls(rejection="bad")}, Cause.HALTED, "rejected"),
        ({"observing": True}, Cause.HALTED, "no longer in enforce"),
        ({"policy": make_policy()}, Cause.HALTED, "enabled is false"),
        ({"policy": make_policy(), "unreadable": {"pods": "500"}}, Cause.HALTED, "enabled is false"),
        ({"old": {"detached": None}}, Cause.HALTED, "surge metadata was removed"),
        ({"old": UNREADY}, Cause.POD_ENDED, "no longer Ready"),
    ],
)
def test_pod_is_given_back_at_once(changes, cause, message):
    surge = next_step(record(), state(**changes)).surge

    assert (surge.phase, surge.cause) == (SurgePhase.GIVING_BACK, cause)
    assert message in surge.message


@pytest.mark.parametrize(
    ("before", "changes"),
    [
        (record(), {}),
        (record(left=-100), {}),
        (record(), {"nodes": CORDONED}),
        (record(replacement="new", landed_on="n2"), {"recovering": {"n2"}}),
        (record(alternatives=("n2",)), {"recovering": {"n2"}}),
    ],
)
def test_move_lands_once_its_replacement_is_steady(before, changes):
    step = next_step(before, state(**changes))

    assert (step.surge.phase, step.verification.replacement, step.verification.node) == (SurgePhase.LANDED, "new", "n2")


@pytest.mark.parametrize("old", [None, {"terminating": True}, {"phase": Phase.FAILED}])
def test_pod_that_is_gone_counts_as_evicted_only_after_a_call(old):
    called, other = (next_step(record(phase), state(old=old)) for phase in (SurgePhase.EVICTING, SurgePhase.LANDED))

    assert (called.surge.phase, called.counts, called.ended_at) == (SurgePhase.DONE, True, NOW)
    assert (other.surge.phase, other.counts, other.uses_limits) == (SurgePhase.ABANDONED, False, True)


@pytest.mark.parametrize("unreadable", [{}, {"pods": "500"}])
@pytest.mark.parametrize("phase", [SurgePhase.EVICTING, SurgePhase.GIVING_BACK])
def test_phase_that_has_begun_to_act_is_kept(phase, unreadable):
    assert next_step(record(phase), state(unreadable=unreadable)).surge.phase is phase


def test_eviction_in_doubt_is_restricted_when_the_replacement_loses_readiness():
    step = next_step(record(SurgePhase.EVICTING), state(new=UNREADY)).surge

    assert (step.phase, step.cause) == (SurgePhase.GIVING_BACK, Cause.NOT_READY)


def test_blind_move_takes_no_pod_for_gone_and_ends_at_its_deadline():
    blind = state(old=None, unreadable={"pods": "500"})

    phases = [next_step(record(SurgePhase.LANDED, left=left), blind).surge.phase for left in (1, 0)]

    assert phases == [SurgePhase.DETACHED, SurgePhase.GIVING_BACK]


def test_recorded_move_whose_pod_has_no_marks_uses_limits_as_its_patch_may_still_arrive():
    step = next_step(record(SurgePhase.RECORDED), state(old={"detached": None}))

    assert transitions.ended(step, SurgePhase.UNDONE, now=NOW).uses_limits


@pytest.mark.parametrize(
    ("check", "left", "nodes", "cause"),
    [
        ("pdb", 1, {}, None),
        ("pdb", 0, {}, Cause.REFUSED),
        ("pdb", 1, CORDONED, Cause.DRAIN),
        ("scope", 1, {}, Cause.REFUSED),
    ],
)
def test_only_a_refusal_that_may_pass_is_waited_for(check, left, nodes, cause):
    step = after_refusal(record(SurgePhase.LANDED, left=left), Refusal(check, "no"), state(nodes=nodes))

    assert (step.surge.cause, step.surge.phase is SurgePhase.LANDED) == (cause, cause is None)


def last_check(*, pdbs=(), **changes):
    context = state(**changes).context
    context = replace(context, cluster=replace(context.cluster, pdbs=pdbs))
    refusal = last_refusal(transitions.candidate_of(record(replacement="new"), make_pod("old")), context)
    return refusal and refusal.check


def test_last_check_asks_the_checks_that_still_matter():
    pdb = Pdb(namespace="default", name="web", selector=WEB, disruptions_allowed=1)

    assert last_check(pdbs=(pdb,), nodes=CORDONED) is None
    assert last_check(pdbs=(replace(pdb, disruptions_allowed=0),)) == "pdb"
    assert last_check(pdbs=(replace(pdb, never_allows=True),)) == "veto"
    assert last_check(policy=make_policy(surge=ON, protected_namespaces=("default",))) == "protected-namespace"
    assert last_check(old={"detached": None}) == "unreadable"


@pytest.mark.parametrize(("node", "check"), [("n2", None), ("n3", "topology-spread")])
def test_replacement_must_keep_the_spread_without_the_old_pod(node, check):
    nodes = {name: {"labels": {"zone": zone}} for name, zone in (("n1", "a"), ("n2", "a"), ("n3", "b"))}
    new = {"node": node, "constraints": Constraints(spread=(SpreadConstraint("zone", 1, WEB),))}

    assert last_check(nodes=nodes, new=new, more=[make_pod(node="n3")]) == check


@pytest.mark.parametrize(
    ("move", "moving", "stray"),
    [
        ("own/a", {"own/a"}, [False, False]),
        ("own/a", set(), [True, True]),
        ("", set(), [True, True]),
        ("own/a", None, [False, True]),
        ("other/a", set(), [False, True]),
    ],
)
def test_marked_pod_without_an_open_move_is_stray(move, moving, stray):
    marks = Detachment(template_hash="abc", move=move, deadline=NOW)

    assert [is_stray(marks, moving, namespace="own", now=now) for now in (NOW - 1, NOW)] == stray


def test_only_policy_and_controls_halt_every_move():
    assert [bool(find_stop(state(observing=observing).context)) for observing in (False, True)] == [False, True]


def test_deadline_leaves_time_for_min_ready_seconds():
    context = state(workload={"strategy": Strategy(generation=3, min_ready_seconds=900)}).context

    surge = transitions.begin(make_candidate(make_pod("old")), context)

    assert (surge.phase, surge.deadline, surge.generation) == (SurgePhase.RECORDED, NOW + 1500, 3)


@pytest.mark.parametrize(
    ("reason", "bound_for", "cause"),
    [
        ("ImagePullBackOff", 120, Cause.NOT_READY),
        ("CrashLoopBackOff", 120, Cause.NOT_READY),
        ("ImagePullBackOff", 119, None),
        ("ContainerCreating", 400, None),
    ],
)
def test_replacement_that_keeps_failing_is_not_awaited_until_the_deadline(reason, bound_for, cause):
    new = UNREADY | {"bound_at": NOW - bound_for, "health": PodHealth(containers=(ContainerHealth(state=reason),))}

    assert next_step(record(), state(new=new)).surge.cause is cause


@pytest.mark.parametrize(
    ("seen", "waited", "cause"),
    [
        ({"replacement": "new", "landed_on": "n2"}, 600, Cause.NOT_READY),
        ({"replacement": "new"}, 600, Cause.UNSCHEDULABLE),
        ({}, 600, Cause.NOT_CREATED),
        ({"replacement": "new", "landed_on": "n2"}, 599, Cause.PLAN_ENDED),
        ({"replacement": "new", "landed_on": "n2", "ready_ago": 1}, 600, Cause.PLAN_ENDED),
    ],
)
def test_overdue_replacement_counts_as_failed_when_its_plan_ends(seen, waited, cause):
    assert cause_of_ending(record(**seen), make_policy(), now=BEGAN + waited) is cause


@pytest.mark.parametrize(("most", "check"), [(1, None), (0, "limits")])
def test_surge_keeps_its_place_unless_the_limit_forbids_all_evictions(most, check):
    policy = make_policy(surge=ON, limits=[{"scope": "namespace", "max": most, "window": "10m"}])
    context = state(policy=policy, records=(make_record("other", workload="api", rule="plan"),)).context

    refusal = last_refusal(make_candidate(context.cluster.pods["uid-old"], replacement="uid-new"), context)

    assert (refusal and refusal.check) == check


@pytest.mark.parametrize(
    ("changes", "stood_by"),
    [
        ({"new": unready_with(("Ready", "False", BEGAN + 2))}, True),
        ({"new": unready_with(("Ready", "False", BEGAN + 50))}, False),  # it was Ready until then
        ({"new": unready_with(("ContainersReady", "True", BEGAN + 2))}, False),  # a readiness gate holds it
        ({"new": unready_with(containers=(ContainerHealth(restarts=1),))}, False),
        ({"new": unready_with() | {"phase": Phase.PENDING}}, False),
        ({"new": unready_with(), "old": UNREADY}, False),
        ({"new": unready_with(), "workload": {"wanted": 2}}, False),
    ],
)
def test_only_a_faultless_second_copy_of_a_single_replica_stands_by(changes, stood_by):
    assert next_step(record(left=0), state(**changes)).surge.stood_by is stood_by


@pytest.mark.parametrize(
    ("surge", "changes", "expected"),
    [
        ({}, {}, (SurgePhase.LANDED, None)),
        ({"stalled": False}, {}, None),
        ({"cause": Cause.NOT_READY}, {}, None),
        ({"deadline": NOW}, {}, None),
        ({}, {"new": UNREADY}, None),
        ({}, {"old": {"detached": None}}, None),
        ({}, {"observing": True}, None),
        ({}, {"old": UNREADY}, (SurgePhase.GIVING_BACK, Cause.POD_ENDED)),
        ({"cause": Cause.POD_ENDED}, {}, None),
        ({"cause": Cause.POD_ENDED}, {"observing": True}, (SurgePhase.GIVING_BACK, Cause.HALTED)),
    ],
)
def test_stalled_undo_turns_back_only_if_its_stop_was_lifted_in_time(surge, changes, expected):
    before = transitions.in_phase(record(), SurgePhase.GIVING_BACK, **{"cause": Cause.HALTED, "stalled": True} | surge)

    step = next_step(before, state(**changes))

    assert (None if step == before else (step.surge.phase, step.surge.cause)) == expected


@pytest.mark.parametrize(
    ("replicas", "added", "wanted", "new", "expected"),
    [
        (1, 0, 1, UNREADY, (0, None)),
        (1, 0, 2, UNREADY, (1, None)),
        (1, 0, 3, UNREADY, (0, None)),
        (1, 0, 2, PENDING, (0, None)),
        (0, 0, 1, UNREADY, (0, None)),  # the size was not recorded
        (1, 1, 3, UNREADY, (2, Cause.WORKLOAD_CHANGED)),
        (1, 1, 3, {"ready_since": NOW}, (2, None)),
    ],
)
def test_replicas_that_are_added_one_by_one_end_the_surge(replicas, added, wanted, new, expected):
    before = transitions.in_phase(record(), SurgePhase.DETACHED, replicas=replicas, added=added)

    surge = next_step(before, state(new=new, workload={"wanted": wanted})).surge

    assert (surge.added, surge.cause) == expected


@pytest.mark.parametrize(
    ("by", "checked", "cause"),
    [
        ("webhook", ("n2",), None),
        ("webhook", ("n3", "n2"), None),
        ("webhook", ("n3",), Cause.BAD_NODE),
        ("extender", ("n3",), None),
    ],
)
def test_replacement_that_the_webhook_steers_must_land_on_a_checked_node(by, checked, cause):
    policy = make_policy(surge=ON).model_copy(update={"steering": Steering(by=by)})
    before = with_reservation(record(destination=checked[0], alternatives=checked[1:]), make_pod("old"), policy)

    assert next_step(before, state(policy=policy)).surge.cause is cause


def _step_of_plan(target, **changes):
    move = record(destination=target, **changes)
    return replace(move, surge=replace(move.surge, plan="plan-1"))


@pytest.mark.parametrize("new", [{}, PENDING | {"nominated_node": "n2"}])
def test_replacement_that_misses_its_planned_node_is_rolled_back(new):
    surge = next_step(_step_of_plan("n3"), state(new=new)).surge

    assert (surge.phase, surge.cause) == (SurgePhase.GIVING_BACK, Cause.BAD_NODE)
    assert surge.message == "the replacement was scheduled on n2, but the plan chose n3"


def test_replacement_on_its_planned_node_stays():
    assert next_step(_step_of_plan("n2"), state()).surge.phase is SurgePhase.LANDED


def test_replacement_may_be_nominated_to_the_node_of_another_step_of_its_wave():
    other = replace(_step_of_plan("n2"), name="other", pod_uid="other")
    seen = state(new=PENDING | {"nominated_node": "n2"}, records=(other,))

    assert next_step(_step_of_plan("n3"), seen).surge.phase is SurgePhase.DETACHED


@pytest.mark.parametrize(
    ("destination", "left_ago", "cause"), [("n3", 3500, Cause.BAD_NODE), ("n3", 3700, None), ("n2", 3500, None)]
)
def test_replacement_returns_within_the_hour_only_if_that_node_was_chosen(destination, left_ago, cause):
    move = record(destination=destination)
    earlier = replace(
        make_record("older"), node="n2", at=NOW - left_ago, verification=Verification(replacement_uid=move.pod_uid)
    )

    assert next_step(move, state(records=(earlier,))).surge.cause is cause

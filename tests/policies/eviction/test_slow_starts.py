"""How long Bayplan waits for the replacement of a pod that starts slowly."""

from dataclasses import replace

import pytest

from descheduler.records.verifying import verify
from policies.eviction.checks import failure_scope, surge_history
from policies.eviction.checks.failed_starts import LandingTimes, overdue_records
from policies.eviction.checks.history import is_in_flight, starting_siblings
from policies.eviction.checks.two_copies import Copies, check_copies
from policies.eviction.slow_starts import time_to_start
from policies.surge.state_machine import after_refusal, next_step
from policies.surge.transitions import begin
from policies.surge.waiting import cause_of_ending
from policies.values.cluster import WorkloadRef
from policies.values.evictions import Candidate, Landing, RecordState, Refusal, Verification
from policies.values.health import ContainerHealth, PodCondition, PodHealth
from policies.values.plans import RULE
from policies.values.pods import Phase
from policies.values.resources import NOTHING, ContainerRequests, RequestParts
from policies.values.surges import Cause, Surge, SurgePhase
from tests.builders import HOUR, NOW, make_pod
from tests.policies.situations import make_record
from tests.policies.surge.states import UNREADY, state

WITH_INIT = RequestParts(
    containers=(ContainerRequests("fetch", NOTHING, ends=True), ContainerRequests("main", NOTHING))
)
ALLOWED = 1200.0


def took(seconds):
    return {"bound_at": NOW - 100 * HOUR, "ready_since": NOW - 100 * HOUR + seconds}


@pytest.mark.parametrize(
    ("changes", "seconds"),
    [
        (took(5), None),
        (took(5) | {"start_allowance": 3600}, 3600),
        (took(900), 1350),
        (took(HOUR) | {"request_parts": WITH_INIT}, 1.5 * HOUR),
        (took(HOUR), None),  # it was unready in between
        (took(5) | {"start_allowance": 1_000_000}, HOUR),
        (took(120) | {"start_allowance": 3 * HOUR}, 3 * HOUR),
        (took(50 * HOUR) | {"start_allowance": 1_000_000}, 3 * HOUR),
        (took(2.5 * HOUR) | {"start_allowance": 1_000_000}, 3 * HOUR),
    ],
)
def test_the_time_to_start_comes_from_probes_and_the_last_start(changes, seconds):
    assert time_to_start(make_pod(**changes)) == seconds


@pytest.mark.parametrize("seconds", [5, 120, 900, 50 * HOUR])
def test_a_larger_allowance_never_gives_less_time(seconds):
    allowances = [600, HOUR, 2 * HOUR, 2 * HOUR + 10, 3 * HOUR, 4 * HOUR, 1_000_000]

    times = [time_to_start(make_pod(start_allowance=allowance, **took(seconds))) for allowance in allowances]

    assert times == sorted(times)


def test_a_pod_that_no_longer_shows_its_start_goes_by_its_siblings():
    probes = {"start_allowance": 1_000_000, "detached": None}
    context = state(old=took(50 * HOUR) | probes, new=took(5) | probes).context
    candidate = Candidate(pod=context.cluster.pods["uid-old"], node="n1", rule="", reason="")

    assert begin(candidate, context).deadline == NOW + 630 + HOUR


def unready(age, *, phase=Phase.RUNNING, containers=(), **conditions):
    """Return the fields of a replacement. Each condition is a status, and for how many seconds it has had that."""
    listed = tuple(
        PodCondition(type=name, status=status, since=NOW - ago) for name, (status, ago) in conditions.items()
    )
    times = dict.fromkeys(("created_at", "bound_at", "started_at"), NOW - age)
    return UNREADY | times | {"phase": phase, "health": PodHealth(conditions=listed, containers=containers)}


def pending(age, **conditions):
    return unready(age, phase=Phase.PENDING, **conditions) | {"request_parts": WITH_INIT}


def slow_surge(age):
    surge = Surge(phase=SurgePhase.DETACHED, started_at=NOW - age, deadline=NOW - age + 630 + ALLOWED, generation=7)
    return make_record("old", state=RecordState.INTENT, surge=surge).noting(start_seconds=ALLOWED)


REPLACEMENTS = {
    "loads": (unready(900), True),
    "downloads": (pending(900, Initialized=("False", 900)), True),
    "pulls its main image": (pending(900, Initialized=("True", 60)), True),
    "cannot pull its main image": (pending(900, Initialized=("True", 890)), False),
    "has no volume": (pending(900, Initialized=("False", 900), PodReadyToStartContainers=("False", 900)), False),
    "is not scheduled": (pending(900) | {"node": None, "bound_at": None}, False),
    "has restarted": (unready(900, containers=(ContainerHealth(restarts=1),)), False),
}
each_replacement = pytest.mark.parametrize(("new", "awaited"), REPLACEMENTS.values(), ids=REPLACEMENTS)


@each_replacement
def test_a_surge_waits_longer_only_for_a_replacement_that_is_starting(new, awaited):
    surge = next_step(slow_surge(900), state(new=new)).surge

    assert surge.phase is (SurgePhase.DETACHED if awaited else SurgePhase.GIVING_BACK)
    assert (surge.deadline > NOW) is awaited


@each_replacement
def test_a_plain_eviction_is_judged_by_the_same_time(new, awaited):
    record = make_record("old", ago=900, verification=Verification(replacement_uid="uid-new", node="n2"))
    record = record.noting(start_seconds=ALLOWED)
    context = state(old=None, new=new, records=(record,)).context

    ((_, seen),) = verify([record], context.cluster, LandingTimes.of(context.policy))

    assert seen.landing is (Landing.PENDING if awaited else Landing.TIMED_OUT)
    assert is_in_flight(record, context) is awaited
    assert overdue_records(context) == ([] if awaited else [record])


def test_a_slow_pod_that_never_gets_ready_is_not_taken_for_a_leader():
    surge = next_step(slow_surge(1830), state(new=unready(1830))).surge

    assert (surge.cause, surge.message, surge.stood_by) == (Cause.NOT_READY, "timed out: new is not Ready", False)


def test_a_pod_that_has_only_just_left_its_init_containers_is_not_taken_for_a_leader():
    record = replace(slow_surge(1830), evidence={})

    assert not next_step(record, state(new=unready(630, Initialized=("True", 20)))).surge.stood_by


@pytest.mark.parametrize(
    ("phase", "stored", "is_leader_only"),
    [(SurgePhase.GIVING_BACK, RecordState.INTENT, False), (SurgePhase.UNDONE, RecordState.REFUSED, True)],
)
def test_a_pod_is_taken_for_a_leader_only_once_its_move_has_ended(phase, stored, is_leader_only):
    surge = Surge(phase=phase, started_at=NOW - 700, cause=Cause.NOT_READY, standby=True)
    record = make_record("old", state=stored, surge=surge, controller=WorkloadRef("ReplicaSet", "default", "web-rs"))
    context = state(old={"detached": None}, new=None, records=(record,)).context

    why = surge_history.why_leader_only(context.cluster.workloads[record.workload], context.view)

    assert (why is not None) is is_leader_only


def test_a_replacement_that_was_ready_at_once_does_not_wait_longer_for_a_blocked_eviction():
    quick = state(new={"created_at": NOW - 700, "ready_since": NOW - 695})
    slow = state(new={"created_at": NOW - 700, "ready_since": NOW - 40})
    record = replace(slow_surge(700), verification=Verification(replacement_uid="uid-new"))
    blocked = Refusal("eviction-api", "429")

    assert after_refusal(record, blocked, quick).surge.phase is SurgePhase.GIVING_BACK
    assert after_refusal(record, blocked, slow).surge.phase is SurgePhase.DETACHED


def test_a_plan_that_ends_during_a_slow_start_does_not_blame_the_workload():
    record = replace(slow_surge(900), verification=Verification(replacement_uid="uid-new", node="n2"))

    assert cause_of_ending(record, state().context.policy, now=NOW) is Cause.PLAN_ENDED


@pytest.mark.parametrize(("ago", "is_left_alone"), [(3000, True), (3700, False)])
def test_a_long_wait_in_vain_is_not_repeated_at_once(ago, is_left_alone):
    surge = Surge(phase=SurgePhase.UNDONE, started_at=NOW - ago - 1800, cause=Cause.NOT_READY)
    controller = WorkloadRef("ReplicaSet", "default", "web-rs")
    record = make_record("old", ago=ago, state=RecordState.REFUSED, surge=surge, controller=controller)
    record = record.noting(start_seconds=ALLOWED)
    context = state(old={"detached": None}, new=None, records=(record,)).context
    workload = context.cluster.workloads[record.workload]

    why = surge_history.why_waited_in_vain(workload, context.view)

    assert ("was not Ready after 30 min" in (why or "")) is is_left_alone
    assert [*surge_history.remembered_records(workload, context.view)] == [record]


@pytest.mark.parametrize(
    ("purpose", "wait_for_slow_pods", "seconds", "begins"),
    [(RULE, 600, 900, True), (RULE, 0, 900, False), ("consolidation", 600, 900, False), ("consolidation", 0, 5, True)],
)
def test_only_a_plan_for_a_pending_pod_waits_for_a_slow_start(purpose, wait_for_slow_pods, seconds, begins):
    context = state(old=took(seconds) | {"detached": None, "start_allowance": 1_000_000}, new=None).context
    plan = context.policy.plan.model_copy(update={"wait_for_slow_pods": wait_for_slow_pods})
    policy = context.policy.model_copy(update={"plan": plan})
    context = replace(context, policy=policy, section="plan.eviction", purpose=purpose)
    candidate = Candidate(pod=context.cluster.pods["uid-old"], node="n1", rule="", reason="")

    obstacle = check_copies(candidate, context, waived=~Copies.TOO_SLOW_FOR_PLAN)

    assert (obstacle is None) is begins
    assert begins or "it took 15 min to start" in obstacle.message


@pytest.mark.parametrize(
    ("unreserved", "keeper", "begins"), [(True, True, False), (True, False, True), (False, True, True)]
)
def test_a_plan_whose_room_a_keeper_holds_does_not_wait_for_a_slow_start(unreserved, keeper, begins):
    context = state(old=took(900) | {"detached": None, "start_allowance": ALLOWED}, new=None).context
    plan = context.policy.plan.model_copy(update={"wait_for_slow_pods": 600, "keeper": keeper})
    policy = context.policy.model_copy(update={"plan": plan})
    context = replace(context, policy=policy, section="plan.eviction", purpose=RULE, unreserved=unreserved)
    candidate = Candidate(pod=context.cluster.pods["uid-old"], node="n1", rule="", reason="")

    assert (check_copies(candidate, context, waived=~Copies.TOO_SLOW_FOR_PLAN) is None) is begins


# What the probes allow, how long the Ready pod took, the new pod, and whether that may still become Ready.
NEW_PODS = {
    "has no probe": (0, 5, unready(900), False),
    "loads": (ALLOWED, 900, unready(900), True),
    "has used up its time": (ALLOWED, 900, unready(2000), False),
    "has restarted": (ALLOWED, 900, unready(900, containers=(ContainerHealth(restarts=1),)), False),
    "loads for hours": (1_000_000, 900, unready(2 * HOUR), True),
    "hangs, though its sibling took seconds": (1_000_000, 5, unready(2 * HOUR), False),
}
each_new_pod = pytest.mark.parametrize(("allowed", "seconds", "new", "starts"), NEW_PODS.values(), ids=NEW_PODS)


def with_new_pod(allowed, seconds, new):
    probes = {"start_allowance": allowed, "detached": None}
    return state(old=took(seconds) | probes, new=new | probes, workload={"wanted": 2}).context


@each_new_pod
def test_a_sibling_counts_as_starting_for_as_long_as_it_may_take(allowed, seconds, new, starts):
    context = with_new_pod(allowed, seconds, new)
    candidate = Candidate(pod=context.cluster.pods["uid-old"], node="n1", rule="", reason="")

    assert starting_siblings(candidate, context) == (["default/new"] if starts else [])


@each_new_pod
def test_the_breaker_counts_a_pod_as_stuck_only_once_its_time_is_over(allowed, seconds, new, starts):
    context = with_new_pod(allowed, seconds, new)
    failed_at = {WorkloadRef("Deployment", "default", "other"): NOW - 3 * HOUR}

    new_pods = vars(failure_scope)["_new_pods"](context, besides=failed_at)

    assert len(new_pods.stuck) == (0 if starts else 1)

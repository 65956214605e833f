"""What the checks leave to urgent moves, and what they refuse to moves that can wait."""

from dataclasses import replace

import pytest

from policies.eviction.checks.failed_starts import check_pods_not_starting
from policies.eviction.checks.limits import check_limits
from policies.model.loading import load_preset
from policies.model.rules.catalog import RULE_TYPES
from policies.plans.purposes.base import RelieveNodes
from policies.plans.purposes.registry import PURPOSES, purpose_of
from policies.values.evictions import RecordState, Urgency
from policies.values.plans import PlanAction, PlanEntry
from policies.values.surges import Cause, Surge, SurgePhase
from tests.builders import NOW, make_cluster, make_node, make_pod, make_workload
from tests.descheduler.builders import make_policy
from tests.policies.situations import make_candidate, make_record, make_situation

RULES = {"nodeTaints": {}, "duplicates": {}}
STEP = PlanEntry(action=PlanAction.MOVE, namespace="default", pod="web-0", uid="uid-web-0", source="n1", target="n2")


def limit(most, scope="cluster"):
    return [{"scope": scope, "max": most, "window": "10m"}]


def allowed(candidate, context):
    """Count how many such evictions, each of another workload and node, the limits allow in a row."""
    for count in range(99):
        if check_limits(candidate, context) is not None:
            return count
        made = make_record(f"p{count}", workload=f"w{count}", node=f"m{count}", rule=candidate.rule)
        context = replace(context, records=(*context.records, replace(made, evidence=candidate.evidence)))
    return None


def test_only_moves_for_memory_load_and_waiting_pods_are_urgent():
    rules = {name for name, kind in RULE_TYPES.items() if not kind.urgency.can_wait}
    plans = {one.name for one in PURPOSES if make_policy().urgency_of(one.name) is Urgency.LOAD}

    assert rules == {"memory", "objectives", "soft-slo", "buoyancy", "expectedOverload"}
    assert plans == {"plan", "relief"}


@pytest.mark.parametrize(("most", "others"), [(0, 0), (1, 1), (2, 1), (3, 2), (5, 3), (10, 8), (40, 32)])
def test_part_of_a_limit_is_kept_for_urgent_moves(most, others):
    context = make_situation(policy=make_policy(rules=RULES, eviction={"limits": limit(most)}))

    counts = [allowed(make_candidate(rule=rule), context) for rule in ("buoyancy", "nodeTaints", "duplicates")]

    assert counts == [most, others, others]


@pytest.mark.parametrize(("most", "load"), [(1, 1), (3, 3), (4, 3), (10, 9)])
def test_moves_for_load_leave_one_place_to_memory(most, load):
    policy = load_preset("recommended-v2").policy
    limits = make_policy(eviction={"limits": limit(most)}).eviction.limits
    context = make_situation(
        policy=policy.model_copy(update={"eviction": policy.eviction.model_copy(update={"limits": limits})})
    )
    for_load = make_candidate(rule="expectedOverload")

    assert (allowed(for_load, context), allowed(make_candidate(rule="memory"), context)) == (load, most)


@pytest.mark.parametrize(("ago", "siblings"), [(1, 1), (3600, 2)])
def test_pod_whose_eviction_another_thread_has_just_recorded_does_not_count_as_ready(ago, siblings):
    cluster = make_cluster([make_node("n1")], [make_pod(f"web-{at}") for at in range(3)], [make_workload("web")])
    context = make_situation(cluster, records=(make_record("web-1", ago=ago, state=RecordState.INTENT),))

    assert context.ready_siblings(make_candidate()) == siblings


def test_only_place_of_a_node_is_kept_while_its_overload_is_confirmed():
    context = make_situation(policy=make_policy(rules=RULES, eviction={"limits": limit(1, "node")}))
    newly_saturated, repair = replace(context, newly_saturated=frozenset({"n1"})), make_candidate(rule="nodeTaints")

    assert check_limits(repair, newly_saturated).message.endswith("0 used, 1 kept for more urgent moves")
    assert (check_limits(repair, context), check_limits(make_candidate(), newly_saturated)) == (None, None)


@pytest.mark.parametrize(
    ("rule", "cause", "began", "refused"),
    [
        ("buoyancy", Cause.PLAN_ENDED, 601, False),
        ("buoyancy", Cause.PLAN_ENDED, 599, True),
        ("buoyancy", Cause.NOT_READY, 601, True),
        ("nodeTaints", Cause.PLAN_ENDED, 601, True),
    ],
)
def test_surge_that_ended_with_its_plan_counts_from_its_start_against_urgent_moves(rule, cause, began, refused):
    surge = Surge(phase=SurgePhase.UNDONE, started_at=NOW - began, cause=cause)
    records = (make_record(ago=5, state=RecordState.REFUSED, surge=surge),)
    context = make_situation(policy=make_policy(rules=RULES, eviction={"limits": limit(1, "node")}), records=records)

    assert bool(check_limits(make_candidate(rule=rule), context)) is refused


def one_per_node():
    return make_policy(rules=RULES | {"memory": {}}, eviction={"limits": limit(1, "node")})


def surge_off_n1(rule, *, began, phase=SurgePhase.DETACHED):
    state = RecordState.REFUSED if phase is SurgePhase.UNDONE else RecordState.INTENT
    return make_record(rule=rule, state=state, surge=Surge(phase=phase, started_at=NOW - began))


@pytest.mark.parametrize(
    ("rule", "slow", "refused"),
    [
        ("buoyancy", surge_off_n1("nodeTaints", began=601), False),
        ("memory", surge_off_n1("buoyancy", began=601), False),
        ("buoyancy", surge_off_n1("nodeTaints", began=601, phase=SurgePhase.UNDONE), False),
        ("buoyancy", surge_off_n1("nodeTaints", began=599), True),
        ("buoyancy", surge_off_n1("nodeTaints", began=601, phase=SurgePhase.EVICTING), True),
        ("buoyancy", surge_off_n1("buoyancy", began=601), True),
    ],
)
def test_more_urgent_move_overtakes_a_slow_surge_under_a_limit_of_one(rule, slow, refused):
    context = make_situation(policy=one_per_node(), records=(slow,))

    assert bool(check_limits(make_candidate(rule=rule), context)) is refused


@pytest.mark.parametrize(("rule", "ago", "waits"), [("memory", 599, True), ("memory", 601, False), ("plan", 5, False)])
def test_overtaken_surge_evicts_once_the_limit_has_room_again(rule, ago, waits):
    context = make_situation(policy=one_per_node(), records=(make_record(rule=rule, ago=ago),))

    assert bool(check_limits(make_candidate(rule="nodeTaints", replacement="uid-new"), context)) is waits


@pytest.mark.parametrize(
    ("ready_at", "backup", "refused"), [(NOW, False, False), (None, True, False), (NOW, True, True)]
)
def test_backup_does_not_overtake_a_surge_whose_replacement_is_ready(ready_at, backup, refused):
    slow = surge_off_n1("nodeTaints", began=601)
    slow = replace(slow, verification=replace(slow.verification, ready_at=ready_at))
    context = make_situation(policy=one_per_node(), records=(slow,))

    assert bool(check_limits(make_candidate(rule="memory").noting(is_backup=backup), context)) is refused


@pytest.mark.parametrize(
    ("begun", "other", "waits"),
    [
        ("nodeTaints", surge_off_n1("memory", began=5), True),
        ("nodeTaints", surge_off_n1("memory", began=5).noting(is_backup=True), False),
        ("nodeTaints", surge_off_n1("memory", began=5, phase=SurgePhase.EVICTING).noting(is_backup=True), True),
        ("memory", surge_off_n1("nodeTaints", began=700, phase=SurgePhase.LANDED), False),
        ("memory", surge_off_n1("nodeTaints", began=700, phase=SurgePhase.EVICTING), True),
    ],
)
def test_only_one_of_two_open_surges_evicts_under_a_limit_of_one(begun, other, waits):
    context = make_situation(policy=one_per_node(), records=(other,))

    assert bool(check_limits(make_candidate(rule=begun, replacement="uid-new"), context)) is waits


def test_refusal_says_what_is_kept_and_when_the_next_place_is_free():
    records = tuple(make_record(f"p{ago}", ago=ago) for ago in (400, 300, 200, 100))
    context = make_situation(policy=make_policy(rules=RULES, eviction={"limits": limit(5)}), records=records)

    message = check_limits(make_candidate(rule="nodeTaints"), context).message

    assert message.endswith("in eviction.limits: 4 used, 2 kept for more urgent moves, next in 5 min")


def test_nothing_is_kept_if_no_move_can_be_urgent():
    policy = make_policy(rules=RULES, eviction={"limits": limit(5)})
    policy = policy.model_copy(update={"signals": policy.signals.model_copy(update={"source": "none"})})

    assert allowed(make_candidate(rule="nodeTaints"), make_situation(policy=policy)) == 5


@pytest.mark.parametrize(
    ("trigger", "single", "count"),
    [("periodic", 5, 10), ("keep-room", 5, 4), ("violations", 5, 4), ("keep-room", 99, 8), ("consolidation", 5, 10)],
)
def test_plan_that_can_wait_leaves_room_in_the_limits_that_it_uses_up(trigger, single, count):
    plan = {"eviction": {"limits": limit(10)}, "consolidation": {"limits": limit(10)}}
    context = make_situation(policy=make_policy(eviction={"limits": limit(single, "namespace")}, plan=plan))
    purpose = purpose_of(trigger)

    assert allowed(purpose.candidate(STEP, make_pod()), purpose.with_limits(context)) == count


def test_relief_and_its_rule_share_the_rules_limit():
    context, purpose = (
        make_situation(policy=make_policy(rules={"buoyancy": {"limits": limit(2)}})),
        RelieveNodes("buoyancy"),
    )
    step = purpose.candidate(STEP, make_pod())
    made = tuple(make_record(name, workload=name, node=name, rule="relief", evidence=step.evidence) for name in "ab")

    assert allowed(step, purpose.with_limits(context)) == 2
    assert "rules.buoyancy.limits" in check_limits(make_candidate(), replace(context, records=made)).message


@pytest.mark.parametrize(
    ("rule", "surge", "started", "refused"),
    [
        ("consolidation", False, False, True),
        ("nodeTaints", False, False, True),
        ("consolidation", False, True, False),
        ("nodeTaints", True, False, False),
        ("buoyancy", False, False, False),
    ],
)
def test_after_an_outage_nothing_that_can_wait_is_evicted_outright_until_pods_start(rule, surge, started, refused):
    failed = Surge(phase=SurgePhase.UNDONE, started_at=NOW - 7800, cause=Cause.NOT_READY)
    records = tuple(
        make_record(name, workload=name, ago=7200, state=RecordState.REFUSED, surge=failed) for name in "abc"
    )
    born = NOW - (100 if started else 9000)
    pod = make_pod(created_at=born, bound_at=born, ready_since=born)
    cluster = make_cluster([make_node("n1")], [pod], [make_workload(name) for name in ("web", *"abc")])
    context = make_situation(cluster, policy=make_policy(rules=RULES), records=records)

    assert bool(check_pods_not_starting(make_candidate(pod, rule=rule, surge=surge), context)) is refused

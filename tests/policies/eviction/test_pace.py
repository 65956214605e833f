"""The pace of a Deployment of eight replicas, in a plan for waiting pods under `recommended-v2`."""

from dataclasses import replace

import pytest

from policies.eviction.pace import most_at_once
from policies.eviction.rails.failed_starts import find_rest
from policies.eviction.rails.history import check_cool_down, check_in_flight
from policies.eviction.rails.limits import check_limits
from policies.eviction.rails.order import check_max_grace
from policies.eviction.surge_steps import next_step
from policies.eviction.verdict.copies import Copies, check_copies
from policies.model.loading import load
from policies.plans.purposes.base import RelieveNodes
from policies.plans.purposes.registry import PENDING_PODS
from policies.values.evictions import Landing, RecordState, Verification
from policies.values.surges import Autoscaler, Cause, Detachment, Strategy, Surge, SurgePhase
from tests.builders import NOW, make_cluster, make_node, make_pod, make_workload
from tests.policies.eviction.test_surge_steps import BEGAN, record, state
from tests.policies.situations import make_candidate, make_record, make_situation

# These pods have no template that could show a probe.
V2 = load("{preset: recommended-v2, eviction: {surge: {withoutProbe: true}}}", file="p.yaml").policy
PODS = [make_pod(f"web-{at}") for at in range(8)]
EVICTED = replace(make_candidate(PODS[-1]), rule="plan")
SURGED = replace(EVICTED, surge=True)
OPEN = Surge(phase=SurgePhase.DETACHED, started_at=NOW - 10, deadline=NOW + 500)
MARKS = {"detached": Detachment(template_hash="abc")}


def situation(*records, pods=(), purpose=PENDING_PODS, policy=V2, **workload):
    """`pods` has the changes to the first pods."""
    changed = [replace(pod, **changes) for pod, changes in zip(PODS, pods, strict=False)]
    given = {"wanted": 8, "strategy": Strategy(max_surge=3, max_unavailable=2)} | workload
    cluster = make_cluster([make_node("n1")], [*changed, *PODS[len(changed) :]], [make_workload(**given)])
    context = make_situation(cluster, policy=policy, records=records)
    return purpose.with_limits(context) if purpose else context


def moved(at, **changes):
    return replace(
        make_record(f"web-{at}"), **({"rule": "plan", "at": NOW - 10, "verification": Verification()} | changes)
    )


def surging(at, rule="plan", **changes):
    return moved(at, rule=rule, state=RecordState.INTENT, surge=replace(OPEN, **changes))


@pytest.mark.parametrize(
    ("changes", "most"),
    [
        ({}, (3, 2)),
        ({"strategy": Strategy(max_surge=20)}, (7, 1)),
        ({"strategy": None}, (1, 1)),
        ({"gateway": "Sablier"}, (1, 1)),
        ({"purpose": RelieveNodes()}, (1, 1)),
        ({"purpose": None}, (1, 1)),
    ],
)
def test_the_rolling_update_says_how_many_surge_or_are_evicted_at_once(changes, most):
    assert tuple(most_at_once(one, situation(**changes)) for one in (SURGED, EVICTED)) == most


def test_a_wave_stays_below_what_an_autoscaler_would_add_a_replica_for():
    scaler = Autoscaler(name="web", max_replicas=20, memory_ratio=0.75)

    assert most_at_once(SURGED, replace(situation(), autoscaler_of=lambda _: scaler)) == 2


@pytest.mark.parametrize(
    ("first", "second", "joins"),
    [
        ({}, {}, True),
        ({"rule": "memory"}, {}, False),
        ({"generation": 5}, {}, False),
        ({"phase": SurgePhase.GIVING_BACK}, {}, False),
        ({}, {"ready": False}, False),
        ({}, MARKS, False),
    ],
)
def test_a_surge_joins_only_a_wave_that_explains_all_that_is_amiss(first, second, joins):
    context = situation(surging(0, **first), pods=[MARKS, second])

    assert (check_copies(SURGED, context, waived=~Copies.BUSY) is None) == joins


def test_no_pod_is_evicted_outright_beside_a_surge():
    assert "is surging" in check_in_flight(EVICTED, situation(surging(0), pods=[MARKS])).message


@pytest.mark.parametrize("ready", [True, False])
def test_any_unready_pod_counts_against_max_unavailable(ready):
    context = situation(moved(0), pods=[{"terminating": True}, {"ready": ready}])

    assert (check_in_flight(EVICTED, context) is None) == ready


@pytest.mark.parametrize("landing", [Landing.MOVED, Landing.RETURNED])
def test_only_a_move_that_did_not_help_starts_a_cool_down(landing):
    context = situation(moved(0, verification=Verification(landing=landing)))

    assert (check_cool_down(SURGED, context) is None) == (landing is Landing.MOVED)


def test_a_failed_wave_counts_as_one_failure():
    failed = replace(OPEN, phase=SurgePhase.UNDONE, cause=Cause.NOT_READY)
    context = situation(*(moved(at, state=RecordState.REFUSED, surge=failed) for at in range(3)))
    context = replace(context, records=tuple(replace(one, at=NOW) for one in context.records))

    assert find_rest(context.ref(SURGED), context).left == 600


def test_a_plan_leaves_the_limits_of_moves_for_load_unused():
    assert check_limits(replace(EVICTED, rule="memory"), situation(*map(moved, range(7)), purpose=None)) is None


@pytest.mark.parametrize("guess", [None, make_pod("new").uid])
def test_a_replacement_belongs_to_the_surge_that_chose_its_node(guess):
    mine = replace(record(), destination="n3", verification=Verification(replacement_uid=guess))
    sibling = replace(mine, name="sibling", destination="n2", verification=Verification())
    later = make_pod("later", node="n3", created_at=BEGAN + 2)

    assert next_step(mine, state(more=[later], records=(sibling,))).verification.replacement == "later"


@pytest.mark.parametrize(
    ("plan", "warns"),
    [("{}", False), ("{price: 17}", True), ("{eviction: {limits: [{scope: node, max: 5, window: 10m}]}}", True)],
)
def test_limits_below_the_price_are_warned_about(plan, warns):
    loaded = load(f"preset: recommended-v2\nplan: {plan}", file="p.yaml")

    assert ("less than plan.price" in str(loaded.warnings)) == warns


@pytest.mark.parametrize(("rule", "purpose"), [("memory", None), ("evenOut", None), ("plan", PENDING_PODS)])
def test_a_tightened_limit_counts_all_moves_together(rule, purpose):
    policy = load(
        "preset: recommended-v2\neviction: {limits: [{scope: cluster, max: 2, window: 10m}]}", file="p"
    ).policy
    context = situation(moved(0), moved(1, rule="evenOut"), purpose=purpose, policy=policy)

    assert "in eviction.limits: 2 used" in check_limits(replace(EVICTED, rule=rule), context).message


@pytest.mark.parametrize("purpose", [PENDING_PODS, RelieveNodes(), None])
def test_only_a_waiting_pod_is_worth_a_long_grace_period(purpose):
    slow = replace(EVICTED, pod=replace(EVICTED.pod, grace_seconds=300))

    assert (check_max_grace(slow, situation(purpose=purpose)) is None) == (purpose is PENDING_PODS)

"""The pace of a Deployment of eight replicas, in a plan for waiting pods under `recommended-v2`."""

from dataclasses import replace

import pytest

from policies.eviction.checks.failed_starts import find_rest
from policies.eviction.checks.history import check_cool_down, check_in_flight, check_just_moved, check_starting
from policies.eviction.checks.limits import check_limits
from policies.eviction.checks.max_in_flight import may_join, most_at_once, open_surges, spare_pods, wave_of
from policies.eviction.checks.order import check_max_grace, refusal_in_turn
from policies.eviction.checks.two_copies import Copies, check_copies
from policies.eviction.checks.workload import check_ready_floor
from policies.model.loading import load
from policies.plans.purposes.base import RelieveNodes
from policies.plans.purposes.registry import PENDING_PODS
from policies.surge.state_machine import next_step
from policies.values.evictions import Landing, RecordState, Verification, Victim
from policies.values.pods import Constraints, SpreadConstraint
from policies.values.surges import SURGE, TEMPLATE_HASH, Autoscaler, Cause, Detachment, Strategy, Surge, SurgePhase
from policies.values.templates import PodTemplate
from tests.builders import NOW, make_cluster, make_node, make_pod, make_workload
from tests.policies.drains.cases import make_pdb, table
from tests.policies.eviction.scenes import assert_says, cases
from tests.policies.situations import make_candidate, make_record, make_situation, with_objects
from tests.policies.surge.states import BEGAN, record, state

# These pods have no template that could show a probe. Plain evictions have a pace too, so they are allowed.
V2 = load(
    "{preset: recommended-v2, enforce: ['*'], eviction: {onlySafeMoves: false, surge: {withoutProbe: true}}}",
    file="p.yaml",
).policy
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
        ({"strategy": Strategy(max_surge=3, plain=False)}, (1, 1)),
        ({"strategy": Strategy(max_surge=0)}, (1, 1)),
        ({"wanted": 3}, (2, 2)),
        ({"wanted": None}, (1, 2)),
        ({"kind": "Rollout"}, (1, 1)),
        ({"gateway": "Sablier"}, (1, 1)),
        ({"purpose": RelieveNodes()}, (1, 1)),
        ({"purpose": None}, (1, 1)),
    ],
)
def test_the_rolling_update_says_how_many_surge_or_are_evicted_at_once(changes, most):
    assert tuple(most_at_once(one, situation(**changes)) for one in (SURGED, EVICTED)) == most


@pytest.mark.parametrize(("ratio", "most"), [(0.75, 2), (0.95, 1)])
def test_a_wave_stays_below_what_an_autoscaler_would_add_a_replica_for(ratio, most):
    scaler = Autoscaler(name="web", max_replicas=20, memory_ratio=ratio)

    assert most_at_once(SURGED, replace(situation(), autoscaler_of=lambda _: scaler)) == most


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


def test_a_wave_excuses_no_other_objection():
    context = situation(surging(0), pods=[MARKS], annotations={SURGE: "false"})

    assert SURGE in check_copies(SURGED, context, waived=~Copies.OPTED_OUT).message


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


def after(context, *moves):
    """Return a context in which the first pods were chosen to move like these candidates."""
    chosen = (replace(one, pod=pod) for one, pod in zip(moves, PODS, strict=False))
    return replace(context, victims=tuple(Victim(candidate=one, destination=None) for one in chosen))


def test_no_surge_can_be_joined_unless_a_deployments_generation_is_known():
    rollout = replace(surging(0), workload=make_workload(kind="Rollout").ref)

    assert not open_surges(SURGED, situation(surging(0), strategy=None))
    assert not open_surges(SURGED, situation(rollout, kind="Rollout"))
    assert not open_surges(SURGED, with_objects(situation(surging(0)), workloads={}))


def test_pods_with_a_hard_spread_surge_one_at_a_time():
    pod = replace(SURGED.pod, constraints=Constraints(spread=(SpreadConstraint("zone", 1, None),)))

    assert most_at_once(replace(SURGED, pod=pod), situation()) == 1


@cases({"paced": ({}, 1), "not paced": ({"purpose": RelieveNodes()}, 0)})
def test_a_wave_has_only_the_open_surges_of_paced_moves(given, expected):
    assert len(wave_of(SURGED, situation(surging(0), moved(1), **given))) == expected


SLOW = {"strategy": Strategy(max_unavailable=2, min_ready_seconds=100)}
JOINING = {
    "third surge": (SURGED, [SURGED] * 2, {}, True),
    "fourth surge": (SURGED, [SURGED] * 3, {}, False),
    "second eviction": (EVICTED, [EVICTED], {}, True),
    "third eviction": (EVICTED, [EVICTED] * 2, {}, False),
    "another method": (SURGED, [EVICTED], {}, False),
    "another rule": (SURGED, [replace(SURGED, rule="memory")], {}, False),
    "not paced": (SURGED, [], {"purpose": None}, False),
    "a sibling is just available": (EVICTED, [EVICTED], SLOW | {"pods": [{}, {"ready_since": NOW - 100}]}, True),
    "it is not yet": (EVICTED, [EVICTED], SLOW | {"pods": [{}, {"ready_since": NOW - 99}]}, False),
    "unknown size": (EVICTED, [], {"wanted": None}, True),
}


@table(("candidate", "chosen", "changes", "joins"), JOINING)
def test_a_move_joins_those_of_its_kind_up_to_the_pace(candidate, chosen, changes, joins):
    assert may_join(candidate, after(situation(**changes), *chosen), ()) is joins


MINDS_PROBES = load(
    "{preset: recommended-v2, eviction: {likeRollingUpdate: false}, plan: {eviction: {minReadyReplicas: 2}}}",
    file="p.yaml",
).policy


def unprobed(*, unreserved=True, pdbs=(), **changes):
    return with_objects(replace(situation(policy=MINDS_PROBES, **changes), unreserved=unreserved), pdbs=tuple(pdbs))


@cases(
    {
        "maxUnavailable": ({}, 2),
        "a plan may always take one": ({"strategy": Strategy()}, 1),
        "an evening may not": ({"strategy": Strategy(), "purpose": None, "unreserved": False}, 0),
        "an evening": ({"purpose": None, "unreserved": False}, 2),
        "the plan could evict": ({"unreserved": False}, 0),
        "no rolling update": ({"strategy": None}, 0),
        "one above the floor": ({"wanted": 3}, 1),
        "below the floor": ({"wanted": 1}, 0),
        "a PDB counts an extra pod": ({"pdbs": [make_pdb(2, healthy=9, desired_healthy=7)]}, 1),
        "a PDB misses a pod": ({"pdbs": [make_pdb(0, healthy=7, desired_healthy=7)]}, 0),
    }
)
def test_without_a_probe_as_many_surge_as_could_be_evicted(given, expected):
    candidate, context = replace(SURGED, rule="evenOut") if "purpose" in given else SURGED, unprobed(**given)

    assert (spare_pods(candidate, context), most_at_once(candidate, context)) == (expected, max(1, expected))


@cases(
    {
        "pods to spare": ({}, None),
        "none to spare": ({"unreserved": False}, "no readiness probe"),
        "a later objection": ({"pdbs": [make_pdb(healthy=8, never_allows=True)]}, "never allows"),
    }
)
def test_spare_pods_stand_in_only_for_the_probe(given, expected):
    assert_says(check_copies(SURGED, unprobed(**given), waived=Copies.NO_HASH | Copies.NO_TEMPLATE), expected)


@pytest.mark.parametrize(
    ("moves", "rule", "purpose", "waits"),
    [
        (1, "plan", PENDING_PODS, False),
        (2, "plan", PENDING_PODS, True),
        (1, "plan", RelieveNodes(), True),
        (1, "evenOut", None, True),
    ],
)
def test_only_a_paced_plan_moves_a_replacement_at_once_and_only_once(moves, rule, purpose, waits):
    records = make_record("b", replacement=SURGED.pod.name), make_record("a", replacement="b")

    refusal = check_just_moved(replace(SURGED, rule=rule), situation(*records[:moves], purpose=purpose))

    assert (refusal is not None) is waits


@pytest.mark.parametrize(
    ("starting", "purpose", "waits"), [(1, PENDING_PODS, False), (2, PENDING_PODS, True), (1, None, True)]
)
def test_a_paced_move_does_not_wait_for_the_replacements_of_its_wave(starting, purpose, waits):
    context = situation(moved(9), pods=[{"ready": False, "bound_at": NOW}] * starting, purpose=purpose)

    assert (check_starting(EVICTED, context) is not None) is waits


@pytest.mark.parametrize(
    ("first", "ready", "purpose", "passes"),
    [
        (SURGED, True, PENDING_PODS, True),
        (SURGED, False, PENDING_PODS, False),
        (EVICTED, True, PENDING_PODS, False),
        (SURGED, True, RelieveNodes(), False),
    ],
)
def test_a_paced_plans_surge_of_a_ready_pod_counts_for_the_floor(first, ready, purpose, passes):
    pods = [{"ready": ready}, *[{"ready": False}] * 5]
    context = after(situation(pods=pods, purpose=purpose, policy=MINDS_PROBES), first)

    assert (check_ready_floor(EVICTED, context) is None) is passes


NO_SURGE = {"annotations": {SURGE: "false"}}
TURNS = {
    "beyond the pace": (EVICTED, [EVICTED] * 2, {}, None),
    "not paced": (EVICTED, [EVICTED], {"strategy": None}, "in-flight"),
    "the PDB will recover": (EVICTED, [EVICTED], {"pdbs": [make_pdb()]}, None),
    "not for the first step": (EVICTED, [], {"pdbs": [make_pdb()]}, "PDB default/web"),
    "a surge": (SURGED, [SURGED], {}, None),
    "behind a detached pod": (SURGED, [SURGED], {"pods": [MARKS]}, None),
    "cannot surge": (SURGED, [SURGED], NO_SURGE, "no-surge"),
    "need not surge": (EVICTED, [EVICTED], NO_SURGE, None),
    "below the floor": (EVICTED, [EVICTED], {"pods": [{"ready": False}] * 7}, "ready-floor"),
    "after a failed plan": (EVICTED, [EVICTED], {"resting": {(make_workload().ref, "n1"): NOW + 9}}, "another 9 s"),
}


@table(("candidate", "earlier", "changes", "expected"), TURNS)
def test_a_later_step_is_refused_only_for_what_outlasts_the_earlier_ones(candidate, earlier, changes, expected):
    changes, pod = dict(changes), replace(candidate.pod, labels={"app": "web", TEMPLATE_HASH: "abc"})
    pdbs, resting = tuple(changes.pop("pdbs", ())), changes.pop("resting", {})
    templates = {pod.owner.uid: PodTemplate(controller_uid=pod.owner.uid, probed=True)}
    context = after(with_objects(situation(**changes), pdbs=pdbs, templates=templates), *earlier)

    assert_says(refusal_in_turn(replace(candidate, pod=pod), context, resting=resting), expected)

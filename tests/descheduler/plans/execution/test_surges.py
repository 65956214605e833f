"""Plans whose moves start the replacement first: what is solved, in which order it runs, and what undoes it."""

from contextlib import ExitStack
from dataclasses import replace

import pytest

from policies.plans.surges import order_surges, why_order_fails
from policies.plans.validation import validate_plan
from policies.values.evictions import RecordState
from policies.values.plans import PlanAction, PlanEntry
from policies.values.surges import SURGE
from sources.kube import custom_resources
from tests.descheduler.plans.execution.surge_site import NEVER, Surging, one_move
from tests.descheduler.plans.site import OWN
from tests.manifests import rights
from tests.policies.situations import make_record
from tests.raw import raw_object
from tests.simulator.kube.faults import Before

NO_SURGE = {"metadata": {"annotations": {SURGE: "false"}}}
NO_FLOOR = {"minReadyReplicas": 0}


def swap(*, change=None, **plan):
    """`new` fits only if `a` and `b` change places."""
    site = Surging(**plan)
    site.deploy("a", 500, "n1")
    site.deploy("b", 300, "n2", change=change)
    site.deploy("fixed-1", 300, "n1", change=NEVER)
    site.deploy("fixed-2", 500, "n2", change=NEVER)
    site.deploy("new", 400)
    return site


def steps(result):
    return [(entry.verb, entry.workload.name) for entry in result.plan.disruptions]


@pytest.mark.slow
@pytest.mark.parametrize("rollouts", [False, True])
def test_a_single_replica_moves_without_a_gap(rollouts):
    site = one_move(hold="all", rollouts=rollouts)

    result = site.attempt()

    assert (result.outcome, steps(result), result.plan.hold) == ("Completed", [("surge", "web")], "reservations")
    assert site.places() == {"web": "n2", "fixed": "n2", "new": "n1"}
    assert (site.fewest["web"], site.surges(), site.plan().progress.moved) == (1, [("Done", "")], 1)


def test_a_budget_without_allowance_is_passed_only_by_a_surge():
    site = one_move(eviction=NO_FLOOR)
    spec = {"minAvailable": 1, "selector": {"matchLabels": {"app": "web"}}}
    site.server.put(raw_object("policy/v1", "PodDisruptionBudget", "web", namespace="default") | {"spec": spec})

    assert (site.attempt().outcome, site.fewest["web"]) == ("Completed", 1)


def test_an_observed_plan_writes_to_no_pod():
    site = one_move(mode="observe")

    assert steps(site.attempt()) == [("surge", "web")]
    assert (site.most_detached, site.evictions(), site.surges()) == (0, [], [("Observed", "")])


@pytest.mark.slow
def test_surges_run_side_by_side():
    site = Surging()
    site.deploy("a", 200, "n1")
    site.deploy("b", 200, "n1")
    site.deploy("fixed", 500, "n2", change=NEVER)
    site.deploy("new", 900)

    assert (site.attempt().outcome, site.most_detached, min(site.fewest.values())) == ("Completed", 2, 1)


@pytest.mark.slow
def test_two_pods_of_one_workload_surge_in_turn():
    site = Surging(eviction={"victimsPerWorkload": 2, "minReadyReplicas": 2, "limits": []})
    site.deploy("web", 200, "n1", "n1")
    site.deploy("fixed", 500, "n2", change=NEVER)
    site.deploy("new", 900)

    assert (site.attempt().outcome, site.most_detached, site.fewest["web"]) == ("Completed", 1, 2)


@pytest.mark.slow
def test_a_surge_waits_until_the_step_before_has_freed_its_target():
    site = Surging(nodes=3)
    site.deploy("a", 500, "n1")
    site.deploy("b", 300, "n2")
    for node, cpu in (("n1", 300), ("n2", 450), ("n3", 700)):
        site.deploy(f"fixed-{node}", cpu, node, change=NEVER)
    site.deploy("new", 700)

    result = site.attempt()

    assert (result.outcome, steps(result)) == ("Completed", [("surge", "b"), ("surge", "a")])
    assert (site.most_detached, min(site.fewest.values())) == (1, 1)


def test_single_replicas_are_not_swapped():
    site = swap()

    result = site.attempt()

    assert (result.plan, site.evictions()) == (None, [])
    assert "plan.eviction.minReadyReplicas is 1, 0 would" in result.detail


def test_a_solver_that_insists_on_a_swap_gets_no_plan():
    site = swap()
    names = {app: site.pods(app)[0]["metadata"]["uid"].removeprefix("uid-") for app in ("a", "b", "new")}
    site.solver.goes = {names["a"]: "n2", names["b"]: "n1", names["new"]: "n1"}

    result = site.process().attempt()

    assert (result.outcome, result.plan, len(site.solver.asked)) == ("refused", None, 4)


def test_an_order_that_the_cluster_has_overtaken_is_refused():
    site = one_move(mode="observe")
    computed = site.attempt().computed
    plan, context = computed.plan, computed.question.context
    assert validate_plan(plan, context) is None

    # The room that a victim frees is there in the end, but not before its step.
    (fixed,) = (pod for pod in context.cluster.pods.values() if pod.node == "n2")
    large = replace(fixed, requests=fixed.requests + fixed.requests)
    leaves = PlanEntry(action=PlanAction.EVICT, namespace="default", pod=fixed.name, uid=fixed.uid, source="n2")
    context = replace(context, cluster=replace(context.cluster, pods={**context.cluster.pods, fixed.uid: large}))

    assert why_order_fails(replace(plan, entries=(leaves, *plan.entries)), context) is None
    assert "cannot start its replacement first: n2" in why_order_fails(
        replace(plan, entries=(*plan.entries, leaves)), context
    )

    plain = replace(plan, entries=tuple(replace(entry, surge=False) for entry in plan.entries))
    assert order_surges(plain, context, surge_only=()) == (plain, ())


@pytest.mark.slow
def test_a_swap_begins_with_the_pod_that_cannot_surge_anyway():
    site = swap(change=NO_SURGE, eviction=NO_FLOOR)

    result = site.attempt()

    assert (result.outcome, steps(result)) == ("Completed", [("move", "b"), ("surge", "a")])
    assert site.fewest["a"] == 1


@pytest.mark.slow
@pytest.mark.parametrize(("homes", "expected"), [(["n1"], None), (["n1", "n3"], [("move", "a"), ("move", "b")])])
def test_no_surge_takes_the_room_of_an_evicted_pod_that_waits_for_its_own(homes, expected):
    site = Surging(nodes=3, mode="observe")
    site.deploy("a", 500, *homes)
    site.deploy("b", 300, "n2", "n3", change=NO_SURGE)
    for node, cpu in (("n1", 300), ("n2", 500), ("n3", 1200 - 500 * len(homes))):
        site.deploy(f"fixed-{node}", cpu, node, change=NEVER)
    site.deploy("new", 400)

    result = site.attempt()

    assert (result.plan and sorted(steps(result))) == expected


ORDERS = {
    "a chain": (
        {"first": (500, "n1", "n2"), "surging": (400, "n2", "n3"), "last": (300, "n3", "n4")},
        {"n1": 300, "n2": 500, "n3": 600, "n4": 700},
        [("move", "last"), ("surge", "surging"), ("move", "first")],
    ),
    "a swap beside a surge": (
        {"first": (600, "n1", "n2"), "last": (200, "n2", "n1"), "surging": (400, "n3", "n1")},
        {"n1": 400, "n2": 400, "n3": 300, "n4": 1000},
        [("move", "first"), ("move", "last"), ("surge", "surging")],
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize(("moves", "fixed", "order"), ORDERS.values(), ids=ORDERS)
def test_an_evicted_pod_does_not_wait_for_a_later_surge(moves, fixed, order):
    site = Surging(nodes=4, mode="observe", eviction=NO_FLOOR)
    for app, (cpu, source, _) in moves.items():
        site.deploy(app, cpu, source, change=None if app == "surging" else NO_SURGE)
    for node, cpu in fixed.items():
        site.deploy(f"fixed-{node}", cpu, node, change=NEVER)
    site.deploy("new", 700)
    targets = {app: target for app, (*_, target) in moves.items()} | {"new": min(fixed, key=fixed.get)}
    site.solver.goes = {site.pods(app)[0]["metadata"]["uid"].removeprefix("uid-"): to for app, to in targets.items()}
    site.wait(3)
    computed = site.process().attempt().computed
    by_name = sorted(computed.plan.entries, key=lambda entry: entry.pod)

    plan, _ = order_surges(replace(computed.plan, entries=tuple(by_name)), computed.built.context, surge_only=())

    assert [(step.verb, step.workload.name) for step in plan.disruptions] == order


def test_a_single_replica_does_not_give_way_to_a_more_important_pod():
    site = Surging(nodes=1)
    site.scheduler.preemption = False
    site.deploy("web", 600, "n1")
    site.deploy("new", 600, priority=100)

    assert (site.attempt().plan, site.evictions()) == (None, [])


@pytest.mark.slow
@pytest.mark.parametrize(("checks", "expected"), [({}, None), (NO_FLOOR, [("move", "web")])])
def test_without_the_right_to_patch_the_ordinary_checks_decide(checks, expected):
    site = one_move(eviction=checks)
    site.rights = rights("descheduler")

    result = site.attempt()

    assert (result.plan and steps(result)) == expected


def test_a_pod_that_stays_says_why_it_cannot_surge():
    result = one_move(web={"change": NO_SURGE}).attempt()

    assert any(
        "its replacement cannot start first: annotation" in refusal.message
        for refusal in result.computed.built.fixed.values()
    )


@pytest.mark.slow
def test_a_replacement_that_does_not_start_ends_the_plan_and_costs_no_service():
    site = one_move()
    site.broken_apps.add("web")
    old = site.pods("web")[0]["metadata"]["uid"]

    result = site.attempt()

    assert (result.outcome, site.surges(), site.slot().plan) == ("Aborted", [("Undone", "not-ready")], None)
    assert "is not Ready" in result.detail
    assert ([raw["metadata"]["uid"] for raw in site.pods("web")], len(site.evictions())) == ([old], 1)


def depose(site):
    site.leader.frozen = True
    site.wait(20)
    site.process("b")


def pause(site):
    site.policy = site.policy.model_copy(update={"eviction": site.policy.eviction.model_copy(update={"paused": True})})


@pytest.mark.slow
@pytest.mark.parametrize(
    ("trouble", "reason"),
    [
        (lambda site: site.patch("placementplans", (OWN, site.plan().name), {"spec": {"abort": "no"}}), "abort"),
        (lambda site: site.leader.stop.set(), "shutting down"),
        (lambda site: setattr(site, "policy_hash", "other"), "the policy has changed"),
        (lambda site: site.patch("nodes", ("", "n2"), {"spec": {"unschedulable": True}}), "n2"),
        (lambda site: site.patch("deployments", ("default", "web"), NO_SURGE), SURGE),
        (pause, "paused"),
        (depose, "lease"),
    ],
)
def test_whatever_ends_the_plan_gives_the_pod_back(trouble, reason):
    site = one_move(web={"starts_in": 5})
    site.meanwhile = lambda: trouble(site)
    old = site.pods("web")[0]["metadata"]["name"]

    result = site.attempt()

    assert (result.outcome, result.for_nothing) == ("Aborted", False)
    assert reason in result.detail
    assert (site.most_detached, old in site.evictions(), site.fewest["web"]) == (1, False, 1)
    # A deposed leader evicts no replacement. Its successor's cycles go on from the record.
    assert (site.detached(), site.surges()[0][0]) == ((1, "GivingBack") if trouble is depose else (0, "Undone"))


def test_a_single_replica_is_not_evicted_if_its_entry_loses_the_mark(monkeypatch):
    """An outdated CRD prunes the field."""
    encode = custom_resources._encode_entry
    monkeypatch.setattr(custom_resources, "_encode_entry", lambda entry: encode(replace(entry, surge=False)))
    site = one_move()

    assert "ready-floor" in site.attempt().detail
    assert site.evictions() == []


def two_needs():
    """`new-a` fits on n1 once `a1` and `a2` have left, and `new-b` on n2 once `b` has."""
    site = Surging(nodes=3)
    site.deploy("a1", 200, "n1")
    site.deploy("a2", 200, "n1")
    site.broken_apps.add("a2")
    site.deploy("b", 200, "n2", starts_in=8)
    site.deploy("fixed-2", 150, "n2", change=NEVER)
    site.deploy("fixed-3", 400, "n3", change=NEVER)
    site.deploy("new-a", 900)
    site.deploy("new-b", 850)
    return site


@pytest.mark.slow
@pytest.mark.parametrize(
    "change",
    [None, {"spec": {"replicas": 0}}, {"spec": {"template": {"metadata": {"annotations": {"version": "2"}}}}}],
)
def test_a_failed_step_ends_only_the_steps_that_serve_the_same_pod(change):
    site = two_needs()
    site.meanwhile = change and (lambda: site.patch("deployments", ("default", "a1"), change))

    result = site.attempt()

    assert (result.outcome, site.detached()) == ("Aborted", 0)
    assert [pod["spec"]["nodeName"] for pod in site.pods("a2")] == ["n1"]
    assert (site.places()["b"], site.places()["new-b"]) == ("n3", "n2")
    assert result.detail.endswith("; the rest is done")


@pytest.mark.slow
def test_a_step_holds_the_lock_for_its_record_but_not_while_its_replacement_starts():
    site, seen = one_move(web={"starts_in": 5}), []

    def claim():
        with site.leader.gate.single() as refusal:
            seen.append(refusal)

    site.meanwhile = claim
    site.server.faults.add(Before(claim), method="POST", path="*/evictionrecords")

    assert (site.attempt().outcome, [one and one.check for one in seen]) == ("Completed", ["plan-active", None])


def test_a_plan_that_makes_way_gives_its_pod_back_and_starts_no_cool_down():
    site = one_move(web={"starts_in": 5})
    site.meanwhile = lambda: site.leader.gate.ask_to_end(site.plan().name, "a move")

    result = site.attempt()

    assert (result.detail, result.for_nothing, site.detached()) == ("it made way for a move", True, 0)
    assert site.leader.planner.memory.recovery.resting(site.loaded, site.clock.now()) == {}


def test_a_step_waits_for_the_cycles_claim_and_then_sees_its_record():
    site = one_move(eviction={"limits": [{"scope": "cluster", "max": 1, "window": "1h"}]})
    lock, began = ExitStack(), []

    def claim():
        site.leader.deps.record_store.write(
            make_record("other", workload="other"), name="other", state=RecordState.INTENT
        )
        lock.close()

    def begin_to_claim():
        if site.leader.gate.running and not began:
            began.append(lock.enter_context(site.leader.gate.single()))
            site.clock.call_after(1, claim)

    site.server.faults.add(Before(begin_to_claim), method="PATCH", path="*/placementplans/*", times=99)

    assert ("limits: cluster limit of 1" in site.attempt().detail, site.most_detached) == (True, 0)

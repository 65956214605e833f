"""Single moves by urgency, and beside a running plan. `web-0` overloads n1, and n2 is its best destination."""

from dataclasses import replace

import pytest

from descheduler.cycle.state import stranded_pods
from policies.plans.beside_moves import PlanClaims
from policies.plans.purposes.base import PlanPurpose
from policies.plans.purposes.registry import purpose_of
from policies.values.cluster import WorkloadRef
from policies.values.evictions import Outcome, Proposal, Refusal
from policies.values.plans import Plan, PlanAction, PlanEntry
from simulator.kube.faults import Fail
from simulator.kube.objects import Failure
from tests.descheduler.acts import EVICTIONS, RECORDS
from tests.descheduler.builders import make_policy
from tests.descheduler.cycle.daily_load import site_of
from tests.descheduler.cycles import refusals, saturated_site
from tests.descheduler.site import WIDE
from tests.descheduler.surging import layout, single
from tests.policies.eviction.scenes import CLEAN_UP, RESTART, assert_says, scene
from tests.policies.situations import make_candidate
from tests.raw import raw_node
from tests.simulator.kube.faults import Before


def awaiting(node):
    return PlanEntry(action=PlanAction.PLACE, namespace="default", pod=node, uid=f"for-{node}", target=node)


def leaving(app, node="rest"):
    workload = WorkloadRef("Deployment", "default", app)
    return PlanEntry(
        action=PlanAction.EVICT, namespace="default", pod=f"{app}-1", uid=f"uid-{app}-1", source=node, workload=workload
    )


def begin(process, trigger, *entries, hold="reservations"):
    """Run a plan that ends half a second after it is asked to. Return the list that gets its reason."""
    gate, clock, ended = process.gate, process.site.clock, []
    assert gate.enter("plan-1")
    gate.running = Plan(name="plan-1", trigger=trigger, entries=entries, hold=hold), purpose_of(trigger)

    def poll():
        if gate.ending:
            ended.append(gate.ending)
            gate.leave()
        else:
            clock.call_after(0.5, poll)

    clock.call_after(0.5, poll)
    return ended


def moved(process):
    return [(line.pod.name, line.destination) for line in process.run().decisions if line.kind == "evicted"]


@pytest.mark.parametrize(
    ("entries", "move"),
    [
        ((awaiting("n3"),), ("web-0", "n2")),
        ((awaiting("n2"),), ("web-0", "n3")),
        ((leaving("other", "n2"),), ("web-0", "n3")),
        ((leaving("web"),), ("api-0", "n2")),
    ],
)
def test_move_takes_what_the_plan_leaves(entries, move):
    process = saturated_site().process()
    ended = begin(process, "periodic", *entries)

    assert (moved(process), ended) == ([move], [])


@pytest.mark.parametrize(
    ("trigger", "entries", "hold"),
    [
        ("periodic", (awaiting("n2"), awaiting("n3")), "reservations"),
        ("periodic", (), "all"),
        ("relief", (leaving("other", "n1"),), "reservations"),
    ],
)
def test_move_waits_for_a_plan_as_urgent_that_needs_the_same(trigger, entries, hold):
    process = saturated_site().process()
    ended = begin(process, trigger, *entries, hold=hold)

    assert (refusals(process)["web-0"], process.site.evictions(), ended) == ("plan-active", [], [])


@pytest.mark.parametrize("entries", [(awaiting("n2"), awaiting("n3")), (leaving("web"),)])
def test_urgent_move_ends_a_plan_that_can_wait_and_goes_in_the_same_cycle(entries):
    process = saturated_site().process()
    ended = begin(process, "keep-room", *entries)

    assert (moved(process), ended) == ([("web-0", "n2")], ["the move of default/web-0 by the rule buoyancy"])
    assert process.gate.enter("plan-2")
    assert not process.gate.ending


@pytest.mark.parametrize(("trigger", "evicted"), [("periodic", []), ("keep-room", ["web-0"])])
def test_steps_to_come_keep_their_place_except_against_a_more_urgent_move(trigger, evicted):
    site = saturated_site(limits=[{"scope": "cluster", "max": 1, "window": "1h"}])
    site.demands["other"] = 0.0
    site.add("other", "rest", "rest")
    process = site.process()
    begin(process, trigger, leaving("other"))

    process.run()

    assert site.evictions() == evicted


def test_plan_cannot_claim_between_a_moves_check_and_its_record_but_can_during_its_retries():
    site, entered = saturated_site(), []
    process = site.process()
    site.server.faults.add(Before(lambda: entered.append(process.gate.enter("plan-0"))), method="POST", path=RECORDS)
    site.server.faults.add(Fail(Failure(429, "TooManyRequests", "busy", retry_after=1)), path=EVICTIONS)
    site.clock.call_after(0.5, lambda: begin(process, "periodic", awaiting("n2")))

    (line,) = process.run().decisions

    assert (entered, line.check, site.witness.evicted) == ([False], "plan-active", {})


def test_victims_share_one_step_of_waiting_for_a_plan_that_holds_every_pod():
    site = site_of({"n1": 0.1, "n2": 0.1, "n3": 0.1}, {"a": ("n1", 0.01), "b": ("n2", 0.01)})
    for name in ("n1", "n2"):
        site.server.put(raw_node(name, patch={"spec": {"taints": [{"key": "old", "effect": "NoSchedule"}]}}))
    site.settle("n3")
    rules = {"nodeTaints": {"includedTaints": ["old"]}}
    site.policy = make_policy(
        enforce=["*"], eviction={"limits": WIDE, "misplacedFor": "0s"}, signals=site.policy.signals, rules=rules
    )
    process = site.process()
    begin(process, "periodic", hold="all")

    result = process.run()

    assert [line.check for line in result.decisions] == ["plan-active"] * 2
    assert result.duration == pytest.approx(site.policy.signals.step, abs=1)


def test_surge_finishes_while_a_plan_runs():
    site = single()
    process = site.process()
    process.run()
    assert process.gate.enter("plan-1")

    process.run(after=35)

    assert layout(site) == ["n2"]


def test_pod_that_must_leave_for_memory_is_stranded_before_its_node_is_overloaded():
    refused = ((make_candidate(), Refusal("no-destination", "")),)
    outcome = Outcome(proposal=Proposal(rule="memory", trouble="memory", node="n1"), refused=refused)
    repair = replace(outcome, proposal=replace(outcome.proposal, rule="nodeTaints"))

    assert [*stranded_pods([outcome, repair], (), {"memory"})] == ["uid-web-0"]


@pytest.mark.parametrize(("given", "why"), [(RESTART, "needs the room on n1"), (CLEAN_UP, None)])
def test_a_clean_up_needs_nothing_that_a_plan_claims(given, why):
    candidate, context = scene(given)
    claims = PlanClaims(Plan(name="plan-1", entries=(awaiting("n1"),)), purpose_of("periodic"), context)

    assert_says(claims.check(candidate, None), why)


def test_a_purpose_must_say_itself_when_it_is_enabled():
    with pytest.raises(NotImplementedError):
        PlanPurpose().is_enabled(make_policy())

"""Holds and preemption vetoes across calls, and per-node explanations."""

from dataclasses import replace
from typing import Any

import pytest

from extender.caches import CompiledPolicy, PodAndNodeCache
from extender.explanation import explain
from extender.handler import ExtenderHandler
from extender.http.codec import Victims
from extender.replica_state import ReplicaState
from extender.scores.cache import Readings
from policies.buoyancy.ranking import Ratings
from policies.model.buoyancy import Buoyancy
from policies.model.plan import Plan
from policies.model.policy import Policy
from policies.model.signals import ResourceSignal, Signals
from policies.placement.filter_reasons import Reason
from policies.placement.preempt import EMPTIED, PLAN_FIRST, PLANNED
from policies.values.cluster import Node
from policies.values.evictions import RecordState
from policies.values.plans import PlanSlot
from policies.values.pods import Owner
from simulator.clock import ManualClock
from tests.builders import GIB, NOW, make_node, make_pod, make_resources
from tests.extender.fakes import ONE_VICTIM, OVERLOADED, FakeNodes, FakeState, judge_of, make_state, retune
from tests.extender.scores.polled import make_memory
from tests.policies.eviction_records import make_record
from tests.policies.placement.cases import make_standing
from tests.policies.placement.measured import make_history
from tests.policies.plans.making import make_entry, make_plan, make_quota, moving_off, pending

POD = make_pod(node=None, owner=Owner("ReplicaSet", "web-7d4"), labels={"pod-template-hash": "7d4"})


class ChangingNodes(FakeNodes):
    """Nodes that are rated otherwise each time that somebody looks."""

    def __init__(self, *ratings: Ratings) -> None:
        super().__init__()
        self.left = list(ratings)

    @property
    def ratings(self) -> Ratings:
        """Return the next ratings."""
        return self.left.pop(0)


def test_a_pod_refused_everywhere_waits_for_max_hold_and_no_longer(clock: ManualClock) -> None:
    judge = judge_of(make_state([OVERLOADED], clock=clock, max_refused_nodes=1.0))

    assert judge.filter(POD, ["n1"]).passed == []
    clock.advance(299)
    assert judge.filter(POD, ["n1"]).passed == []
    clock.advance(1)
    assert judge.filter(POD, ["n1"]).passed == ["n1"]


def test_a_pod_refused_while_its_node_came_free_is_woken_at_once(clock: ManualClock) -> None:
    state = make_state([OVERLOADED], clock=clock, max_refused_nodes=1.0)
    nodes = ChangingNodes(state.scores.ratings, Ratings())
    judge = judge_of(state.changed(scores=nodes))

    assert judge.filter(POD, ["n1"]).passed == []

    assert nodes.left == []
    assert state.nudged.is_set()


def test_a_pod_refused_by_nodes_that_stay_overloaded_is_not_woken(clock: ManualClock) -> None:
    state = make_state([OVERLOADED], clock=clock, max_refused_nodes=1.0)

    judge_of(state).filter(POD, ["n1"])

    assert not state.nudged.is_set()


def test_a_hold_counts_from_the_pods_own_condition_if_that_is_older(clock: ManualClock) -> None:
    judge = judge_of(make_state([OVERLOADED], clock=clock, max_refused_nodes=1.0))

    # Its time is cut to whole seconds: it may have been refused up to a second later.
    assert judge.filter(make_pod(node=None, unschedulable_since=NOW - 300), ["n1"]).passed == []
    assert judge.filter(make_pod(node=None, unschedulable_since=NOW - 301), ["n1"]).passed == ["n1"]


def test_setting_the_clock_back_does_not_lengthen_a_hold(clock: ManualClock) -> None:
    judge = judge_of(make_state([OVERLOADED], clock=clock, max_refused_nodes=1.0))
    judge.filter(POD, ["n1"])

    clock.jump(-10_000)
    clock.advance(300)

    assert judge.filter(POD, ["n1"]).passed == ["n1"]


def test_a_pod_whose_list_buoyancy_emptied_preempts_nobody_until_its_hold_is_over(clock: ManualClock) -> None:
    state = make_state([OVERLOADED, make_standing("n2", 0.5)], clock=clock, max_refused_nodes=1.0)
    judge = judge_of(state)
    judge.filter(POD, ["n1"])
    elsewhere = {"n2": Victims(("b",), 0, {})}

    vetoed = judge.preempt(POD, elsewhere)
    clock.advance(300)
    passed = judge.preempt(POD, elsewhere)

    assert vetoed.veto == EMPTIED
    assert passed.kept == ["n2"]


def test_a_pod_that_got_a_node_meanwhile_may_preempt(clock: ManualClock) -> None:
    state = make_state([OVERLOADED, make_standing("n2", 0.5)], clock=clock, max_refused_nodes=1.0)
    judge = judge_of(state)
    judge.filter(POD, ["n1"])
    judge.filter(POD, ["n2"])

    assert judge.preempt(POD, {"n2": Victims(("b",), 0, {})}).kept == ["n2"]


def test_on_a_full_cluster_the_hold_begins_with_the_first_vetoed_preemption(clock: ManualClock) -> None:
    judge = judge_of(make_state([OVERLOADED], clock=clock))

    assert judge.preempt(POD, ONE_VICTIM).kept == ()
    clock.advance(299)
    assert judge.preempt(POD, ONE_VICTIM).kept == ()
    clock.advance(1)
    assert judge.preempt(POD, ONE_VICTIM).kept == ["n1"]


def test_scores_that_are_simply_the_nodes_own_are_given_as_they_are_written() -> None:
    judge = judge_of(make_state([OVERLOADED, make_standing("n2", 0.5)]))

    lines = judge.lines(POD, ["n2", "n1"])

    assert lines == ['{"Host":"n2","Score":2}', '{"Host":"n1","Score":0}']
    assert judge.prioritize(POD, ["n2", "n1"]) == [2, 0]
    assert judge.lines(POD, ["n2", "n9"]) is None
    assert judge.lines(make_pod(node=None, owner=Owner("DaemonSet", "agent")), ["n2"]) is None


def test_victims_count_with_their_use_and_priority() -> None:
    nodes = FakeNodes(uses={"a": 0.7, "b": 0.7}, priorities={"a": 5, "b": 9})
    judge = judge_of(make_state([OVERLOADED, make_standing("n2", -0.5)], nodes=nodes))

    kept = judge.preempt(POD, {"n1": Victims(("a",), 0, {"a": 10}), "n2": Victims(("b",), 0, {})}).kept

    assert kept == ["n2"]


def test_a_workload_is_kept_off_the_node_it_was_evicted_from(clock: ManualClock) -> None:
    state = make_state(clock=clock)
    state.records.put(make_record(at=NOW - 599))
    judge = judge_of(state)

    assert judge.filter(POD, ["n1", "n2"]).refused == {Reason.STEERING: ["n1"]}
    clock.advance(1)
    assert judge.filter(POD, ["n1", "n2"]).passed == ["n1", "n2"]


@pytest.mark.parametrize("state", [RecordState.REFUSED, RecordState.OBSERVED])
def test_what_was_not_evicted_does_not_steer(state: RecordState) -> None:
    made = make_state()
    made.records.put(make_record(state=state))

    assert judge_of(made).filter(POD, ["n1", "n2"]).passed == ["n1", "n2"]


def test_a_sleeping_pod_wakes_when_its_hold_or_an_earlier_steering_ends(clock: ManualClock) -> None:
    state = make_state([OVERLOADED], clock=clock, max_refused_nodes=1.0)
    state.records.put(make_record(node="n2", at=NOW - 500))
    judge = judge_of(state)

    judge.filter(POD, ["n1", "n2"])

    hold = state.waiting_pods.sleepers()[POD.uid]
    assert (hold.until, hold.wakes) == (300.0, 100.0)


def test_another_policy_is_used_from_the_next_call_on() -> None:
    state = make_state([OVERLOADED, make_standing("n2", 0.5)], max_refused_nodes=1.0)
    judge = judge_of(state)

    retune(state, max_refused_nodes=0.0)

    assert judge.filter(POD, ["n1", "n2"]).passed == ["n1", "n2"]


def test_a_pod_without_a_uid_is_known_by_its_name() -> None:
    state = make_state([OVERLOADED], max_refused_nodes=1.0)

    judge_of(state).filter(make_pod(node=None, uid=""), ["n1"])

    assert state.waiting_pods.sleepers().keys() == {"default/web-0"}


def test_fc_058_at_debug_level_each_filter_call_is_logged_with_its_refusals(caplog: pytest.LogCaptureFixture) -> None:
    judge = judge_of(make_state([OVERLOADED]))

    with caplog.at_level("DEBUG", logger="extender.judging"):
        judge.filter(POD, ["n1", "n2"])
        judge.filter(make_pod(scheduler_name="other"), ["n1"])

    assert [record.getMessage() for record in caplog.records] == [
        "filter default/web-0: 1 of 2 pass ({'buoyancy': ['n1']})",
        "filter default/web-0: 1 of 1 pass (out of scope: scheduler other)",
    ]


# ---------------------------------------------------------------------- plans


def _enforcing(clock: ManualClock, **plan: Any) -> FakeState:
    """Return a state under a policy whose plans come and go first."""
    state = make_state(clock=clock)
    chosen = {"trigger": "periodic", "before_preemption": 10.0} | plan
    policy = state.compiled_policies.current.policy.model_copy(update={"plan": Plan(**chosen)})
    state.compiled_policies.current = replace(state.compiled_policies.current, policy=policy)
    state.plans.leader(("d", "2"), now=clock.monotonic())
    return state


def test_a_plan_may_come_before_a_pods_first_preemptions_and_no_longer(clock: ManualClock) -> None:
    judge = judge_of(_enforcing(clock))

    assert judge.preempt(POD, ONE_VICTIM).veto == PLAN_FIRST
    clock.advance(9.9)
    assert judge.preempt(POD, ONE_VICTIM).veto == PLAN_FIRST
    clock.advance(0.1)
    assert judge.preempt(POD, ONE_VICTIM).kept == ["n1"]


def test_what_a_pod_has_waited_before_we_lived_counts(clock: ManualClock) -> None:
    judge = judge_of(_enforcing(clock))
    since = clock.now()

    clock.advance(11.0)  # one second more: times of conditions are cut

    assert judge.preempt(replace(POD, unschedulable_since=since), ONE_VICTIM).kept == ["n1"]


def test_the_time_behind_scheduling_gates_is_no_wait_for_a_node(clock: ManualClock) -> None:
    # kube-scheduler's first refusal changes the condition's reason, not its time: that is the pod's own age.
    gated_until_now = replace(POD, created_at=NOW - 7200, unschedulable_since=NOW - 7200)
    cache = PodAndNodeCache()  # as after a restart: what it finds is refused since now
    cache.put(gated_until_now, now=clock.now())
    enforcing = _enforcing(clock).changed(cache=cache)
    holding = make_state([OVERLOADED], clock=clock).changed(cache=cache)

    assert judge_of(enforcing).preempt(gated_until_now, ONE_VICTIM).veto == PLAN_FIRST
    assert judge_of(holding).preempt(gated_until_now, ONE_VICTIM).held
    clock.advance(301)
    assert judge_of(enforcing).preempt(gated_until_now, ONE_VICTIM).kept == ["n1"]
    assert judge_of(holding).preempt(gated_until_now, ONE_VICTIM).kept == ["n1"]


def test_nobody_waits_for_a_plan_that_cannot_come(clock: ManualClock) -> None:
    silent = _enforcing(clock)
    silent.plans.leader(("", "3"), now=clock.monotonic())
    for state in (silent, _enforcing(clock, trigger="off"), _enforcing(clock, before_preemption=0.0)):
        assert judge_of(state).preempt(POD, ONE_VICTIM).veto is None

    late = _enforcing(clock)
    clock.advance(15.1)
    assert judge_of(late).preempt(POD, ONE_VICTIM).veto is None


def test_a_leader_that_only_observes_brings_no_plan(clock: ManualClock) -> None:
    state = _enforcing(clock)
    policy = state.compiled_policies.current.policy.model_copy(update={"enforce": ()})
    state.compiled_policies.current = replace(state.compiled_policies.current, policy=policy)

    assert judge_of(state).preempt(POD, ONE_VICTIM).veto is None


def test_a_system_critical_pod_waits_for_no_plan(clock: ManualClock) -> None:
    critical = replace(POD, priority_class="system-cluster-critical")

    assert judge_of(_enforcing(clock)).preempt(critical, ONE_VICTIM).kept == ["n1"]


def test_a_pod_that_a_plan_places_is_refused_elsewhere_and_preempts_nobody(clock: ManualClock) -> None:
    state = make_state([OVERLOADED], clock=clock)
    state.plans.plan(None, moving_off("n2", make_plan(make_quota())), now=clock.monotonic())
    state.plans.slot(PlanSlot(plan="p", plan_uid="u", revision=1), now=clock.monotonic())
    judge, pod = judge_of(state), make_pod(node=None)

    assert judge.filter(pod, ["n1", "n2"]).passed == ["n1"]
    assert judge.preempt(pod, ONE_VICTIM).veto == PLANNED
    assert judge.prioritize(pod, ["n1"]) == [0]
    assert state.plans.figures().claims == 1
    assert judge.filter(pod, ["n2"]).refused == {Reason.PLANNED: ["n2"]}
    assert state.plans.figures().waiting == 1
    assert state.waiting_pods.sleepers() == {}


def test_a_preemption_that_goes_on_claims_its_node_until_it_is_seen_nominated(clock: ManualClock) -> None:
    state = make_state(clock=clock)
    state.plans.plan(None, make_plan(make_quota("db")), now=clock.monotonic())
    state.plans.slot(PlanSlot(plan="p", plan_uid="u", revision=1), now=clock.monotonic())
    state.plans.node("n1", make_node("n1"))

    assert judge_of(state).preempt(POD, ONE_VICTIM).kept == ["n1"]

    assert state.plans.figures().claims == 1


def named(*names: str) -> dict[str, Node]:
    return {name: Node(name=name) for name in names}


def read(memory: ReplicaState, **cpu: float) -> None:
    memory.cache.nodes.update({name: make_node(name) for name in cpu})
    history = make_history({name: {"cpu": use} for name, use in cpu.items()})
    memory.scores.take(Readings(history=history), now=NOW)


def test_fc_058_each_node_has_its_values_ages_assumed_load_steering_and_score(clock: ManualClock) -> None:
    memory = make_memory()
    read(memory, n1=0.7, n2=0.2, n3=0.4)
    memory.records.put(make_record(node="n3", at=NOW - 60))
    pod = make_pod("p", node="n1", bound_at=NOW, requests=make_resources(cpu=1500))
    memory.scores.turn(memory.cache.put(pod, now=NOW) or "")

    told = explain(POD, named("n3", "n1", "n2"), handler=ExtenderHandler(memory, clock), nodes=memory.scores)

    overloaded, fine, steered = told["nodes"]
    assert overloaded["verdict"] == "refused"
    assert overloaded["reason"] == "buoyancy"
    assert overloaded["resources"]["cpu"]["assumed"] > 0
    assert overloaded["resources"]["cpu"]["measured"] == 0.7
    assert overloaded["resources"]["cpu"]["age"] == 10.0
    assert fine == {
        "congested": False,
        "unusable": None,
        "node": "n2",
        "verdict": "feasible",
        "reason": None,
        "text": None,
        "spared": False,
        "evictedFromAt": None,
        "score": 4,
        "confidence": "full",
        "buoyancy": {"filter": 0.8, "score": 0.8},
        "headroom": 0.8,
        "slack": None,
        "contested": "cpu",
        "resources": {"cpu": {"score": 0.2, "assumed": 0.0, "state": "fresh", "measured": 0.2, "age": 10.0}},
        "promised": None,
    }
    assert told["plan"] is None
    assert steered["reason"] == "steering"
    assert steered["evictedFromAt"] == NOW - 60


def test_neutral_is_relative_to_the_nodes_that_the_filter_passes(clock: ManualClock) -> None:
    memory = make_memory()
    read(memory, n1=0.97, n2=0.95, n3=0.3)
    memory.cache.nodes["n4"] = make_node("n4")

    told = explain(POD, named("n1", "n2", "n3", "n4"), handler=ExtenderHandler(memory, clock), nodes=memory.scores)

    assert [node["verdict"] for node in told["nodes"]] == ["refused", "refused", "feasible", "feasible"]
    assert [node["score"] for node in told["nodes"]][2:] == [3, 3]


def test_an_overloaded_node_that_the_limit_saves_is_said_to_be_spared(clock: ManualClock) -> None:
    memory = make_memory()
    read(memory, n1=0.95)

    (node,) = explain(POD, named("n1"), handler=ExtenderHandler(memory, clock), nodes=memory.scores)["nodes"]

    assert node["verdict"] == "feasible"
    assert node["spared"]


def test_a_node_that_is_not_known_is_unknown(clock: ManualClock) -> None:
    told = explain(POD, named("nX"), handler=ExtenderHandler(make_memory(), clock), nodes=make_memory().scores)

    assert told["nodes"][0]["confidence"] == "unknown"
    assert told["nodes"][0]["resources"] == {}


def test_why_a_pod_is_none_of_our_business_is_said(clock: ManualClock) -> None:
    told = explain(
        make_pod(scheduler_name="other"), {}, handler=ExtenderHandler(make_memory(), clock), nodes=make_memory().scores
    )

    assert told["exempt"] == "out of scope: scheduler other"


def test_an_explanation_is_not_remembered_as_a_refusal(clock: ManualClock) -> None:
    signals = Signals(resources={"cpu": ResourceSignal(node="q", age="q")})
    policy = Policy(
        api_version="bayplan.dev/v1alpha1",
        kind="Policy",
        enforce=("*",),
        signals=signals,
        buoyancy=Buoyancy(max_refused_nodes=1.0),
    )
    memory = ReplicaState(CompiledPolicy.of(policy, digest="abc", own_namespace="bayplan-system"))
    read(memory, n1=0.95)

    told = explain(POD, named("n1"), handler=ExtenderHandler(memory, clock), nodes=memory.scores)

    assert told["emptied"]
    assert memory.waiting_pods.sleepers() == {}


def test_what_the_plan_means_to_the_pod_and_promises_on_each_node_is_said(clock: ManualClock) -> None:
    memory = make_memory()
    tool = pending("tool", owner=None)
    plan = make_plan(make_quota(wanted=2), entries=[make_entry(tool, "n1")])
    memory.plans.plan(None, plan, now=0.0)
    memory.plans.slot(PlanSlot(plan="p", plan_uid="u", revision=1), now=clock.monotonic())
    judge = ExtenderHandler(memory, clock)
    judge.filter(pending("web-0"), ["n1", "n2"])

    planned = explain(pending("web-0"), named("n1", "n2"), handler=judge, nodes=memory.scores)
    other = explain(pending("api-0", "api"), named("n1", "n2"), handler=judge, nodes=memory.scores)

    assert planned["plan"] == {
        "name": "p",
        "version": "u/1",
        "phase": "Evicting",
        "hold": "reservations",
        "planned": True,
        "held": False,
        "awaited": {"n1": 2},
        "open": {"n1": 2},
        "claim": {"place": "n1", "nodes": []},
    }
    assert [node["reason"] for node in planned["nodes"]] == [None, "planned"]
    assert other["plan"]["planned"] is False
    assert other["plan"]["claim"] is None
    promised, free = (node["promised"] for node in other["nodes"])
    assert promised["to"] == [{"whom": "ReplicaSet default/web-rs", "count": 2}, {"whom": "uid-tool", "count": 1}]
    assert promised["left"] == {"cpu": 3700, "memory": 8 * GIB - 3 * 64 * 2**20, "pods": 107}
    assert promised["claimed"] == {}
    assert free is None
    assert memory.plans.figures().claims == 1

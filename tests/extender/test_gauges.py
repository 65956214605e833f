"""The state of a replica as gauges."""

from collections.abc import Iterator
from pathlib import Path

import numpy as np
import pytest

from extender.caches import ReportStatus, decode_report
from extender.gauges import MOST_NODES, Gauges
from extender.replica_state import ReplicaState
from extender.scores.cache import Readings
from extender.waiting.pods import PlanWait
from policies.buoyancy.node_scores import NodeSlacks, ObjectiveCompliance
from policies.values.evictions import Landing, RecordState, Verification
from policies.values.plans import PlanSlot
from policies.values.signals import Freshness, Grid, ResourceReadings, SignalHistory
from simulator.clock import ManualClock
from sources.policy_file import PolicyFile
from tests.builders import NOW, make_node, make_pod, make_resources
from tests.extender.scores.polled import make_memory
from tests.policies.eviction_records import make_record
from tests.policies.placement.measured import make_history
from tests.policies.plans.making import make_plan, make_quota

POLICY = "apiVersion: bayplan.dev/v1alpha1\nkind: Policy\n"


@pytest.fixture
def policy_file(tmp_path: Path, clock: ManualClock) -> PolicyFile:
    path = tmp_path / "policy.yaml"
    path.write_text(POLICY)
    return PolicyFile(path, clock=clock)


@pytest.fixture
def memory(policy_file: PolicyFile, clock: ManualClock) -> ReplicaState:
    made = make_memory()
    made.metrics.registry.register(Gauges(made, policy_file, clock=clock))
    return made


def value(memory: ReplicaState, name: str, **labels: str) -> float | None:
    return memory.metrics.registry.get_sample_value(f"bayplan_{name}", labels)


def states(memory: ReplicaState) -> Iterator[float | None]:
    return (
        value(memory, "extender_signal_nodes", resource="cpu", state=state)
        for state in ("fresh", "stale", "missing", "nan")
    )


def test_before_the_first_poll_every_signal_is_missing(memory: ReplicaState) -> None:
    assert [*states(memory)] == [0, 0, 1, 0]
    assert value(memory, "extender_nodes", confidence="unknown") == 1
    assert value(memory, "extender_signal_age_seconds", resource="cpu") is None


def test_signals_are_counted_by_state_and_grow_old_between_polls(memory: ReplicaState, clock: ManualClock) -> None:
    memory.cache.nodes.update({name: make_node(name) for name in ("n2", "n3")})
    state = np.array([[Freshness.FRESH], [Freshness.NAN], [Freshness.FRESH]], dtype=np.uint8)
    node = Grid.of(
        ("n1", "n2", "gone"),
        values=np.array([[0.5], [np.nan], [0.5]]),
        states=state,
        ages=np.array([[10.0], [np.nan], [20.0]]),
        verified=True,
    )
    history = SignalHistory(times=np.array([NOW]), step=15.0, resources={"cpu": ResourceReadings(node=node)})
    memory.scores.take(Readings(history=history), now=NOW)

    fresh = [*states(memory)]
    clock.advance(55.0)

    assert fresh == [1, 0, 1, 1]
    assert [*states(memory)] == [0, 1, 1, 1]


def test_nodes_loads_pods_and_sleepers_are_counted(memory: ReplicaState) -> None:
    memory.scores.take(Readings(history=make_history({"n1": {"cpu": 0.95}})), now=NOW)
    pod = make_pod(bound_at=NOW, requests=make_resources(cpu=400))
    memory.scores.turn(memory.cache.put(pod, now=NOW) or "")
    memory.waiting_pods.refuse("u", now=0.0, until=300.0, asleep=True, wakes=300.0)

    assert value(memory, "extender_nodes", confidence="full") == 1
    assert value(memory, "extender_refusable_nodes") == 1
    assert value(memory, "extender_assumed_load", resource="cpu") == pytest.approx(0.1)
    assert value(memory, "extender_pods") == 1
    assert value(memory, "extender_sleeping_pods") == 1
    assert value(memory, "extender_signal_age_seconds", resource="cpu") == 10.0
    assert value(memory, "extender_policy", hash="abc") == 1


def test_nodes_tell_what_the_product_is_named_after(memory: ReplicaState) -> None:
    memory.cache.nodes["n2"] = make_node("n2")
    history = make_history({"n1": {"cpu": 0.75}})
    slacks = NodeSlacks(any={"n1": 0.1}, objectives={"p99": ObjectiveCompliance(slack=-0.5, compliance=0.75)})
    memory.scores.take(Readings(history=history, slacks=slacks), now=NOW)

    assert value(memory, "extender_node_buoyancy", node="n1", verb="filter") == pytest.approx(0.25)
    assert value(memory, "extender_node_buoyancy", node="n1", verb="prioritize") == pytest.approx(0.1)
    assert value(memory, "extender_node_headroom", node="n1") == pytest.approx(0.25)
    assert value(memory, "extender_node_contention", node="n1", resource="cpu") == pytest.approx(0.75)
    assert value(memory, "extender_node_score", node="n1") == memory.scores.ratings.scores["n1"]
    assert value(memory, "extender_node_headroom", node="n2") is None
    assert value(memory, "extender_slo_slack", slo="p99") == -0.5
    assert value(memory, "extender_slo_compliance", slo="p99") == 0.75


@pytest.mark.slow
def test_of_many_nodes_the_least_buoyant_are_told(memory: ReplicaState) -> None:
    names = [f"n{at}" for at in range(MOST_NODES + 20)]
    memory.cache.nodes.update({name: make_node(name) for name in names})
    loads = {name: {"cpu": at / 1000} for at, name in enumerate(names)}
    memory.scores.take(Readings(history=make_history(loads)), now=NOW)

    told = [name for name in names if value(memory, "extender_node_headroom", node=name) is not None]

    assert told == names[-MOST_NODES:]


def test_the_plan_obeyed_and_who_waits_for_it_are_counted(memory: ReplicaState) -> None:
    assert value(memory, "extender_awaited_pods") == 0
    memory.plans.plan(None, make_plan(make_quota(wanted=2)), now=0.0)
    memory.plans.slot(PlanSlot(plan="p", plan_uid="u", revision=1), now=0.0)
    memory.plans.waiting.put("a", PlanWait(at=0.0, held=True))
    memory.plans.waiting.put("b", PlanWait(at=0.0))

    assert value(memory, "extender_plan", plan="p", revision="1", phase="Evicting") == 1
    assert value(memory, "extender_promised_nodes") == 1
    assert value(memory, "extender_awaited_pods") == 2
    assert value(memory, "extender_claims") == 0
    assert value(memory, "extender_waiting_pods") == 2
    assert value(memory, "extender_held_pods") == 1

    memory.plans.step(10.1)
    assert value(memory, "extender_plan", plan="p", revision="1", phase="Evicting") is None
    assert value(memory, "extender_dropped_plans_total") == 1


def test_changes_of_the_policy_are_counted_by_result(
    memory: ReplicaState, policy_file: PolicyFile, tmp_path: Path
) -> None:
    for text in (POLICY + "buoyancy: {filterBelow: 0.2}\n", "kind: Nonsense"):
        (tmp_path / "policy.yaml").write_text(text)
        policy_file.poll()

    assert value(memory, "extender_policies_total", result="taken") == 1
    assert value(memory, "extender_policies_total", result="rejected") == 1


def test_records_and_the_deschedulers_totals_are_told(memory: ReplicaState) -> None:
    moved = Verification(landing=Landing.MOVED)
    memory.records.put(make_record("u1", state=RecordState.ACCEPTED, verification=moved))
    memory.records.put(make_record("u2", state=RecordState.ACCEPTED, verification=moved))
    totals = {"refusals/pdb": 4, "evictions/buoyancy/Accepted": 2}
    memory.reports.put(decode_report({"status": {"totals": totals}}))

    assert value(memory, "eviction_records", rule="buoyancy", state="Accepted", landing="Moved") == 2
    assert value(memory, "descheduler_total", what="refusals", of="pdb", result="") == 4
    assert value(memory, "descheduler_total", what="evictions", of="buoyancy", result="Accepted") == 2


def test_the_deschedulers_state_is_exported_until_its_report_is_stale(
    memory: ReplicaState, clock: ManualClock, tmp_path: Path
) -> None:
    policy = tmp_path / "policy.yaml"
    policy.write_text("apiVersion: bayplan.dev/v1alpha1\nkind: Policy\n")
    gauges = Gauges(memory, PolicyFile(policy), clock=clock)

    def states() -> list[str]:
        (family,) = (one for one in gauges.collect() if one.name == "bayplan_descheduler_state")
        return [sample.labels["state"] for sample in family.samples if sample.value]

    assert states() == []
    memory.reports.put(ReportStatus(state="blind", stale_at=clock.now() + 600))
    assert states() == ["blind"]
    clock.advance(601)
    assert states() == ["stale"]


def test_a_stopped_namespace_is_exported_for_a_cronjob(memory: ReplicaState) -> None:
    assert value(memory, "descheduler_namespace_stopped") == 0

    memory.reports.put(ReportStatus(state="acting", cause_kind="namespace-stopped"))

    assert value(memory, "descheduler_namespace_stopped") == 1


def test_a_report_without_totals_has_none() -> None:
    assert decode_report({}).totals == {}
    assert decode_report({"status": None}).totals == {}


def test_the_oldest_move_without_an_outcome_is_exported(memory: ReplicaState) -> None:
    memory.records.put(make_record(name="ended", at=NOW - 900))
    assert value(memory, "descheduler_oldest_open_move_timestamp_seconds") is None

    memory.records.put(make_record(name="unanswered", at=NOW - 600, state=RecordState.UNKNOWN))
    memory.records.put(make_record(name="asking", at=NOW - 1, state=RecordState.INTENT))

    assert value(memory, "descheduler_oldest_open_move_timestamp_seconds") == NOW - 600

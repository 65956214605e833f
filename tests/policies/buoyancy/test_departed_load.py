"""Evidence keys, and the load of evicted and otherwise departed pods."""

import math
from collections.abc import Mapping
from dataclasses import replace
from typing import Any

import pytest

from policies.buoyancy.departed_load import DepartedSince, departed_loads, read_records, split_by_grace
from policies.rules.analysis import SignalAnalysis, analyse_signals, without_departed_load
from policies.rules.load import saturated_nodes
from policies.rules.objectives import soft_slo
from policies.values.cluster import WorkloadRef
from policies.values.evictions import Candidate, RecordState, as_evidence
from policies.values.pods import PREFER_NO_EVICTION, Phase, Pod
from policies.values.signals import Traces
from tests.builders import make_cluster, make_node, make_pod
from tests.policies.buoyancy.histories import NOW, STEP, Series, make_grid, make_times
from tests.policies.rules.worlds import Given, checks, make_policy, make_record, make_slo, steady, victims


def test_a_pods_scores_come_back_out_of_its_record() -> None:
    written = as_evidence(node_scores={"cpu": 1.1}, pod_scores={"cpu": 0.3, "mbw": 0.2}, headroom=-0.1, slack=None)

    assert written == {"headroom": -0.1, "node.cpu": 1.1, "pod.cpu": 0.3, "pod.mbw": 0.2}
    assert make_record(evidence=written).pod_scores == {"cpu": 0.3, "mbw": 0.2}


WEB = WorkloadRef("Deployment", "default", "web")


@pytest.mark.parametrize("state", [RecordState.INTENT, RecordState.ACCEPTED, RecordState.UNKNOWN])
def test_what_may_have_happened_is_believed(state: RecordState) -> None:
    found = read_records(
        [make_record(state=state, evidence={"pod.cpu": 0.2, "grace": 0.0})], make_cluster(), policy=make_policy()
    )

    assert [(one.node, one.at, one.scores) for one in found.departures] == [("n1", NOW - 60, {"cpu": 0.2})]


@pytest.mark.parametrize(
    ("evidence", "left_at"),
    [({"grace": 10.0}, NOW - 50), ({}, NOW - 30), ({"grace": 600.0}, NOW), ({"grace": -5.0}, NOW - 60)],
    ids=["known", "unknown", "longer than it took", "nonsense"],
)
def test_a_pod_that_is_gone_left_at_the_end_of_its_grace_at_the_latest(
    evidence: dict[str, float], left_at: float
) -> None:
    found = read_records([make_record(evidence=evidence)], make_cluster(), policy=make_policy())

    assert found.departures[0].at == left_at


@pytest.mark.parametrize("state", [RecordState.REFUSED, RecordState.OBSERVED])
def test_what_did_not_happen_is_not(state: RecordState) -> None:
    found = read_records([make_record(state=state, workload=WEB)], make_cluster(), policy=make_policy())

    assert (found.departures, found.last_by_node, found.last_by_workload) == ((), {}, {})


def test_the_last_eviction_of_each_node_and_workload_is_kept() -> None:
    records = [make_record("a", ago=90, workload=WEB), make_record("b", ago=30), make_record("c", ago=60, workload=WEB)]

    found = read_records(records, make_cluster(), policy=make_policy())

    assert found.last_by_node == {"n1": NOW - 30}
    assert found.last_by_workload == {WEB: NOW - 60}


@pytest.mark.parametrize(
    ("pod", "left_at"),
    [
        (make_pod("gone", terminating=True), math.inf),
        (make_pod("gone", terminating=True, phase=Phase.FAILED), NOW - 30),
        (make_pod("gone"), NOW - 60),
    ],
    ids=["ending", "ended", "running on"],
)
def test_a_pod_that_is_still_ending_has_not_left_yet(pod: Pod, left_at: float) -> None:
    found = read_records([make_record("gone")], make_cluster(pods=[pod]), policy=make_policy())

    assert found.departures[0].at == left_at
    assert found.last_by_node == {"n1": NOW - 60}


POLICY = make_policy("cpu", deschedule_after=45.0)
STAYS = make_pod("web", node="n1", bound_at=NOW - 9000)
GONE = "default/batch"
FADING = [1.6, 1.6, 1.6, 1.2]
"""Cores of a pod that ended 15 s ago: a rate over a minute still has three quarters of it."""


def make_traces(use: Mapping[str, Series], **nodes: str) -> Traces:
    """Return what pods took, and where (by the pod's own name)."""
    grid = make_grid(use)
    places = {f"default/{pod}": frozenset(names.split()) for pod, names in nodes.items()}
    return Traces(times=make_times(grid.values.shape[1]), use=grid, nodes=places)


def judged(traces: Traces | None, *, others: Any = (), **given: Any) -> SignalAnalysis:
    """Return a world whose n1 is at 120 % until 15 s ago and fades since; `web` takes 2 of its 4 cores."""
    scores = {"cpu": {"n1": [*steady(1.2, 39), 1.1], "n2": steady(0.1)}}
    known = Given(policy=POLICY, scores=scores, pods=[STAYS, *others], use={"cpu": {"web": 2.0}}, **given)
    seen = without_departed_load(known.world(), known.history(), {"cpu": traces})
    return replace(seen, pod_scores={"cpu": {"default/web": 0.5}})


def test_nobody_goes_for_a_pod_that_ended_before_the_debounce_was_over() -> None:
    assert victims(saturated_nodes.propose(judged(Traces()))) == [["web"]]

    world = judged(make_traces({GONE: FADING}, batch="n1"))

    assert saturated_nodes.propose(world) == ()
    assert world.contention.headroom_of("n1") == pytest.approx(0.2)


def test_pods_that_come_and_go_with_little_keep_nobody_on_a_hot_node() -> None:
    few = {f"default/job-{number}": [0.1, 0.1, None, None] for number in range(3)}

    world = judged(make_traces(few, **{f"job-{number}": "n1" for number in range(3)}))

    assert victims(saturated_nodes.propose(world)) == [["web"]]


@pytest.mark.parametrize("way_out", [{"terminating": True}, {"phase": "Succeeded"}, {"phase": "Failed"}])
def test_a_pod_on_its_way_out_is_where_the_cluster_says(way_out: dict[str, Any]) -> None:
    leaving = make_pod("batch", node="n1", bound_at=NOW - 9000, **way_out)

    assert saturated_nodes.propose(judged(make_traces({GONE: FADING}), others=[leaving])) == ()


def test_a_name_that_came_back_elsewhere_left_its_load_behind() -> None:
    again = make_pod("batch", node="n2", bound_at=NOW - 10)

    world = judged(make_traces({GONE: [1.6, 1.6, 1.6, 1.6]}, batch="n1 n2"), others=[again])

    assert saturated_nodes.propose(world) == ()
    assert world.contention.headroom_of("n2") == pytest.approx(0.9)


@pytest.mark.parametrize("ago", [9000, 10], ids=["stays", "came back"])
def test_a_name_that_is_on_its_node_is_taken_off_nowhere(ago: float) -> None:
    there = make_pod("batch", node="n1", bound_at=NOW - ago)

    assert victims(saturated_nodes.propose(judged(make_traces({GONE: FADING}, batch="n1"), others=[there]))) == [
        ["web"]
    ]


@pytest.mark.parametrize("recorded", [0.1, 0.9])
def test_an_evicted_pod_is_taken_off_once_by_the_larger_of_record_and_samples(recorded: float) -> None:
    records = [make_record("batch", ago=30.0, evidence={"pod.cpu": recorded, "grace": 0.0})]
    traces = make_traces({GONE: FADING}, batch="n1")

    both, *alone = (
        world.contention.headroom_of("n1")
        for world in (judged(traces, records=records), judged(traces), judged(Traces(), records=records))
    )

    assert both == pytest.approx(max(alone))


@pytest.mark.parametrize(("use", "proposed"), [([1.6] * 4, [["web"]]), (FADING, [])], ids=["level", "falling"])
def test_a_series_that_outlives_an_evicted_pod_hides_no_overload(use: Series, proposed: list[list[str]]) -> None:
    records = [make_record("batch", ago=120.0, evidence={"pod.cpu": 0.4, "grace": 0.0})]

    assert victims(saturated_nodes.propose(judged(make_traces({GONE: use}, batch="n1"), records=records))) == proposed


def test_what_cannot_be_traced_is_not_known() -> None:
    world = judged(None)

    assert saturated_nodes.propose(world) == ()
    assert world.contention.headroom_of("n1") is None


def test_a_breach_beside_a_neighbour_that_is_gone_is_no_reason_to_move() -> None:
    policy = make_policy("cpu", slos=[make_slo(window=0.0)], consecutive=2, deschedule_after=45.0)
    suffers = replace(STAYS, labels={"app": "web"}, ready_since=0.0)
    given = Given(policy=policy, scores={"cpu": {"n1": steady(0.95)}}, slack={"p99": {"default/web": steady(-0.5)}})
    cluster = make_cluster([*given.cluster().nodes.values()], [suffers])
    seen = analyse_signals(cluster, given.history(), records=(), policy=policy)
    left = make_traces({GONE: [0.6, 0.6, 0.6, 0.6]}, batch="n1")

    assert victims(soft_slo.propose(seen)) == [["web"]]
    assert soft_slo.propose(without_departed_load(seen, given.history(), {"cpu": left})) == ()
    assert checks(soft_slo.propose(without_departed_load(seen, given.history(), {"cpu": None}))) == ["unknown-headroom"]


def test_whose_samples_tell_of_load_that_is_gone() -> None:
    young = make_pod("young", node="n1", bound_at=NOW - STEP)
    ending = make_pod("ending", node="n1", bound_at=0.0, terminating=True)

    found = DepartedSince({str(pod): pod for pod in (STAYS, young, ending)}, since=NOW - 60)

    assert [name in found for name in ("default/web", "default/young", "default/ending", GONE)] == [
        False,
        True,
        True,
        True,
    ]


def test_load_on_a_deleted_node_is_left_out() -> None:
    traces, signal = make_traces({GONE: FADING}, batch="n1 deleted"), POLICY.signals.resources["cpu"]

    ((name, load),) = departed_loads(traces, make_cluster([make_node("n1")]), resource="cpu", signal=signal)

    assert (name, load.node, list(load.scores)) == (GONE, "n1", pytest.approx([0.4, 0.4, 0.4, 0.3]))


@pytest.mark.parametrize(
    ("grace", "ago", "subtracted"),
    [
        (3600, 50, [{"cpu": 0.2, "memory": 0.3}]),
        (3600, 100, [{"cpu": 0.2, "memory": 0.0}]),
        (3600, 200, []),
        (3600, 3550, [{"cpu": 0.2, "memory": 0.3}]),
        (120, 70, [{"cpu": 0.2, "memory": 0.3}]),
        (30, 300, []),
    ],
)
def test_a_node_waits_for_a_pod_only_near_the_ends_of_its_grace(grace, ago, subtracted) -> None:
    pod = make_pod("gone", terminating=True, grace_seconds=grace, grace_ends_at=NOW - ago + grace)
    record = make_record("gone", evidence={"pod.cpu": 0.2, "pod.memory": 0.3})

    found = read_records([record], make_cluster(pods=[pod]), policy=make_policy())

    assert [one.scores for one in found.departures] == subtracted


def test_a_long_grace_does_not_send_a_pod_that_asks_to_go_last_ahead() -> None:
    pods = make_pod("slow", grace_seconds=3600), make_pod("last", annotations={PREFER_NO_EVICTION: ""}), make_pod("web")
    candidates = [Candidate(pod=pod, node="n1", rule="", reason="") for pod in pods]

    groups = split_by_grace(candidates, "cpu", policy=make_policy("cpu"))

    assert [[one.pod.name for one in group] for group in groups] == [["web"], ["slow", "last"]]

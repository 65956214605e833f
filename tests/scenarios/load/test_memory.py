"""The kubelet and the kernel free memory on a full node, unless Bayplan has moved a pod in time."""

import math
from dataclasses import replace

import pytest

from policies.buoyancy.memory_growth import GROWTH_SPAN
from simulator.prometheus import SimulatedPrometheus
from sources.prometheus.responses import SourceTimedOut
from tests.scenarios.load.full_memory import trial
from tests.simulator.scenarios.trials import run


@pytest.mark.parametrize(
    ("size", "over", "harm"), [("20.5Gi", "13m", "kubeletEvictions"), ("18Gi", "330s", "oomKills")]
)
def test_a_pod_moves_before_the_node_runs_out(size, over, harm):
    growth = {"workload": "cache", "memory": "7Gi", "over": over}

    alone, ours = (
        run(trial(growth, duration="5m", installed=installed, cache_size=size)) for installed in (False, True)
    )

    assert alone.measures[harm] >= 1
    assert (ours.measures["kubeletEvictions"], ours.measures["oomKills"]) == (0, 0)
    assert [(one.rule, one.workload.name) for one in ours.evictions] == [("memory", "web")]
    assert ours.measures["belowWantedWorkloadSeconds"] == 0


@pytest.mark.slow
def test_a_pod_that_starts_too_slowly_for_a_surge_is_evicted_outright():
    growth = {"workload": "cache", "memory": "8Gi", "over": "6m"}
    slow = {"replicas": 4, "usage": {"memory": "4Gi"}, "readiness": {"after": "4m"}}

    outcome = run(trial(growth, duration="5m", installed=True, **slow))

    assert (outcome.measures["kubeletEvictions"], outcome.measures["oomKills"]) == (0, 0)
    assert "its replacement cannot start first: memory runs out in" in outcome.evictions[0].reason


@pytest.mark.slow
@pytest.mark.parametrize("readable", [True, False])
@pytest.mark.expects_blind("memory.cache: timed out")
def test_page_cache_moves_nothing_even_while_its_query_fails(monkeypatch, readable):
    cached = trial({"workload": "cache", "memory": "1Mi"}, duration="3m", installed=True, cache_size="4Gi")
    memory = cached.cluster.memory
    memory.profiles = {**memory.profiles, "cache": replace(memory.profiles["cache"], cache=24 * 2**30)}
    evaluate = SimulatedPrometheus._evaluate

    def answer(prometheus, query, times):
        if prometheus._names.get(query) == "memory.cache" and not readable:
            raise SourceTimedOut("timed out")
        return evaluate(prometheus, query, times)

    monkeypatch.setattr(SimulatedPrometheus, "_evaluate", answer)

    assert run(cached).evictions == []
    events = cached.cluster.server.peek("events")
    assert any("could not be read: timed out" in raw["message"] for raw in events) != readable


@pytest.mark.slow
def test_a_leak_is_named_in_an_event_and_not_moved():
    leaking = trial({"workload": "web", "pods": 1, "leak": "370Mi"}, duration="11m", installed=True, caches=2)
    outcome = run(leaking)

    assert outcome.evictions == []
    events = [raw for raw in leaking.cluster.server.peek("events") if "seems to leak" in raw["message"]]
    assert [raw["involvedObject"]["name"] for raw in events] == ["web"]


@pytest.mark.slow
@pytest.mark.parametrize("query", ["memory.pod", "memory.pod_age"])
@pytest.mark.parametrize("fails", [True, False], ids=["timed out", "not scraped"])
@pytest.mark.expects_blind("signal/memory.pod")
def test_a_move_for_cpu_waits_only_while_the_memory_of_pods_cannot_be_read(monkeypatch, query, fails):
    web = {"replicas": 4, "usage": {"cpu": "3", "memory": "2Gi"}}
    hot = trial({"workload": "cache", "cpu": "11"}, duration="6m", installed=True, cache_size="1Gi", **web)
    evaluate = SimulatedPrometheus._evaluate

    def answer(prometheus, text, times):
        if prometheus._names.get(text) != query:
            return evaluate(prometheus, text, times)
        if fails:
            raise SourceTimedOut("timed out")
        return []

    monkeypatch.setattr(SimulatedPrometheus, "_evaluate", answer)

    assert [one.rule for one in run(hot).evictions] == ([] if fails else ["expectedOverload"])
    messages = [raw["message"] for raw in hot.cluster.server.peek("events")]
    assert any("the memory of pods could not be read: timed out" in one for one in messages) == fails


@pytest.mark.slow
@pytest.mark.parametrize(
    ("query", "shift", "words"), [("memory.pod_age", -110, "stale"), ("memory.pod", math.nan, "not numbers")]
)
def test_a_move_for_cpu_waits_while_no_sample_of_pods_memory_is_usable(monkeypatch, query, shift, words):
    web = {"replicas": 4, "usage": {"cpu": "3", "memory": "2Gi"}}
    hot = trial({"workload": "cache", "cpu": "11"}, duration="6m", installed=True, cache_size="1Gi", **web)
    evaluate = SimulatedPrometheus._evaluate

    def answer(prometheus, text, times):
        added = shift if prometheus._names.get(text) == query else 0
        return [one._replace(values=[at + added for at in one.values]) for one in evaluate(prometheus, text, times)]

    monkeypatch.setattr(SimulatedPrometheus, "_evaluate", answer)

    assert run(hot).evictions == []
    assert any(f"the samples are {words}" in raw["message"] for raw in hot.cluster.server.peek("events"))


@pytest.mark.slow
@pytest.mark.expects_blind("recent memory could not be read")
def test_nothing_moves_for_memory_while_a_leak_cannot_be_ruled_out(monkeypatch):
    full = trial({"workload": "cache", "memory": "4Gi"}, duration="3m", installed=True)
    evaluate = SimulatedPrometheus._evaluate

    def answer(prometheus, text, times):
        if prometheus._names.get(text) == "memory.pod" and times[-1] - times[0] >= GROWTH_SPAN:
            raise SourceTimedOut("timed out")
        return evaluate(prometheus, text, times)

    monkeypatch.setattr(SimulatedPrometheus, "_evaluate", answer)

    assert run(full).evictions == []
    assert any("the query for its recent values failed" in raw["message"] for raw in full.cluster.server.peek("events"))

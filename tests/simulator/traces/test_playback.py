"""Small traces whose figures can be worked out by hand."""

from pathlib import Path

import pytest

from simulator.traces.playback import TracePlayback
from tests.simulator.traces.fragmented import fragmented

POLICY = (Path(__file__).parents[3] / "tools/evaluation/placement/policy.yaml").read_text()


def test_a_pod_that_never_runs_counts_until_its_deletion_but_not_for_the_paper():
    found = TracePlayback(fragmented()).run()

    assert found.usage == pytest.approx(0.4 * 59.75 / 60)  # bound at the first tick
    assert found.usage_bound == pytest.approx(0.4 + 0.35 * 40 / 60)
    assert found.latency == pytest.approx((40 + 2 * 0.25) / 3)
    assert (found.never_ran, found.sampled_latency, found.natural_ends) == (1, None, 0)


@pytest.mark.parametrize(("wait", "runs_for"), [(2, 38), (10, 30), (45, 0)])
def test_usage_if_no_pod_had_waited_longer(wait, runs_for):
    playback = TracePlayback(fragmented())
    usage = playback.run().usage

    assert playback.monitor.usage_if_started_within(wait) == pytest.approx(usage + 0.35 * runs_for / 60)


def test_demand_is_capped_and_waiting_ends_with_the_trace():
    found = TracePlayback(fragmented(replicas=2, departure=500)).run()

    assert found.usage_bound == pytest.approx((0.4 * 10 + 50) / 60)
    assert found.latency == pytest.approx((2 * 50 + 2 * 0.25) / 4)


@pytest.mark.slow
def test_a_plan_evicts_one_pod_to_place_one():
    found = TracePlayback(fragmented(), POLICY).run()

    assert (found.natural_ends, found.preemptions, found.evictions, found.sampled_deletions) == (1, 0, 1, 2)
    assert (found.solves, found.plans_completed, found.placed_by_plans, found.never_ran) == (1, 1, 1, 0)
    assert found.wait_per_replica == pytest.approx(found.latency * 4 / 3)


@pytest.mark.slow
@pytest.mark.expects_blind("signal/cpu.node: gave no series")  # it starts before the first scrape
def test_the_shipped_preset_makes_room_too_once_the_pods_are_old_enough():
    trace = fragmented(arrival=320, departure=400)
    web, batch = trace.workloads
    trace = trace.model_copy(update={"seconds": 360, "workloads": (web.model_copy(update={"departure": 400}), batch)})
    policy = "{preset: recommended-v2, enforce: ['*'], scope: {schedulerNames: [default-scheduler], enrolment: false}}"

    found = TracePlayback(trace, policy).run()

    assert (found.placed_by_plans, found.never_ran) == (1, 0)


@pytest.mark.parametrize("preemption", [False, True])
def test_preemptions_are_counted_apart(preemption):
    found = TracePlayback(fragmented(priority=1), preemption=preemption).run()

    assert (found.preemptions, found.evictions, found.never_ran) == (int(preemption), 0, int(not preemption))

"""The placement experiment: its matrix, ceiling and tables, and two short runs against their committed figures."""

import pytest

from evaluation.experiments import ResultSet, RunResult, as_stored, load
from evaluation.placement import report, runs
from evaluation.placement.ceiling import recoverable_share
from policies.model import loading
from simulator.services import SolvePace
from simulator.traces.generator import SEEDS
from simulator.traces.monitor import TraceMetrics
from simulator.traces.playback import TracePlayback
from tests.simulator.traces.fragmented import fragmented

EXPERIMENTS = {one.name.removeprefix("placement-"): one for one in runs.EXPERIMENTS}


def test_short_runs_give_the_committed_figures():
    measured = [as_stored(runs.measure(run)) for run in runs.CHECK.runs]

    assert measured[1]["plans_completed"] > 0
    assert measured == [one.figures for one in load(runs.CHECK)], (
        "if decisions were meant to change: "
        "rm tools/evaluation/results/placement-check.*; make evaluate ARGS=placement-check"
    )


def test_the_matrix_and_the_other_modes_are_the_runs_of_the_paper():
    matrix = {run.key for name in (runs.DEFAULT, *runs.TRIGGERS) for run in EXPERIMENTS[name].runs}

    assert len(matrix) == 240
    assert len(matrix | {run.key for run in EXPERIMENTS["all-modes"].runs}) == 1740


def test_every_variant_has_a_valid_policy_that_carries_out_plans():
    for name, variant in runs.VARIANTS.items():
        policy = loading.load(runs.policy_of("periodic", variant), file=name).policy

        assert policy.carries_out_plans
        assert variant.preset or policy.plan.time_limit == variant.seconds


@pytest.mark.parametrize(
    ("batch", "share"), [({}, 1), ({"replicas": 2}, 0.35 / 0.6), ({"milli_cpu": 1100}, 0), ({"milli_cpu": 100}, 0)]
)
def test_the_ceiling_recovers_what_moves_can_place(batch, share):
    playback = TracePlayback(fragmented(**batch))
    playback.run()

    assert recoverable_share(playback.monitor) == pytest.approx(share)


@pytest.mark.parametrize("name", ["Algorithm 8 as released", "Algorithm 8 repaired"])
def test_algorithm_8_places_a_pod_and_takes_only_the_time_it_uses(name):
    variant = runs.VARIANTS[name]
    pace = SolvePace(seconds=variant.seconds, effort=variant.effort, resident=False)

    found = TracePlayback(fragmented(departure=25), runs.policy_of("periodic", variant), pace=pace).run()

    assert (found.plans_completed, found.never_ran) == (1, 0)


def finished(name, count, figures):
    ones, every = dict.fromkeys(TraceMetrics.__slots__, 1), EXPERIMENTS[name].runs
    done = [RunResult(run=run, figures=ones | figures(run), seconds=1, environment={}) for run in every[:count]]
    return {f"placement-{name}": ResultSet(done, every[count:])}


def test_the_summary_uses_whole_seeds():
    def ours(run):
        usage = 0.838 if run.settings["gap"] == 16 else 0.826
        return {"usage": usage, "latency": 2 + SEEDS.index(run.seed), "evictions": run.settings["priorities"]}

    default = {"usage": 0.8, "usage_ceiling": 0.84, "usage_bound": 0.85, "latency": 5}
    results = {one.name: ResultSet([], one.runs) for one in runs.EXPERIMENTS}
    results |= finished("default", 60, lambda _: default) | finished("periodic", 30, ours)

    rows = [line[2:].split(" | ") for line in report.blocks(results)["placement-summary"].splitlines()]

    assert rows[2][:3] == ["traces run, of 60", "not run", "24"]
    assert {row[0]: row[2] for row in rows}.items() >= {
        "in the paper": "+1.5",
        "share of the solver's ceiling": "75%",
        "share of min(1, demand)": "60%",
        "difference, s": "-2.5 ± 6.4",
        "evictions per pod placed": "2.50",
    }.items()


def test_losses_are_shares_of_the_possible_gain_and_prices_are_compared_on_the_same_traces():
    def ours(run):
        capped = {"usage_within_2s": 0.845, "usage_within_10s": 0.84}
        return capped | {"usage": 0.83, "usage_bound": 0.85, "evictions": 2 + SEEDS.index(run.seed)}

    results = {one.name: ResultSet([], one.runs) for one in runs.EXPERIMENTS}
    results |= finished("default", 60, lambda _: {"usage": 0.8, "usage_ceiling": 0.84, "usage_bound": 0.85})
    results |= finished("scheduling-failure", 60, ours) | finished("price", 12, lambda _: {"usage": 0.82})

    blocks = report.blocks(results)

    assert "| scheduling-failure | 4 | 40% | 10% | 20% |" in blocks["placement-losses"]
    assert blocks["placement-prices"].splitlines()[2:] == [
        "| `price: 8` | 75% | 2 | 2.00 |",
        "| `price: 1` | 50% | 1 | 1.00 |",
    ]

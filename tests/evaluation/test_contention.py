"""The contention model, and a sample of the committed runs of the second paper's experiments."""

from dataclasses import replace
from statistics import fmean

import pytest

from evaluation.contention import runs, tables
from evaluation.contention.model import MACHINE, PATTERNS, SERVICES, InterferenceModel, LoadedService, sizing
from evaluation.contention.scenarios import ScenarioPlayback, overload
from evaluation.contention.variants import PROTECTING, VARIANTS
from evaluation.experiments import ResultSet, as_stored, load
from evaluation.intervals import paired

EXPERIMENTS = {one.name: one for one in runs.EXPERIMENTS}


@pytest.mark.parametrize("pattern", PATTERNS)
def test_load_averages_the_nominal_load_and_stays_within_the_knee(pattern):
    workload = LoadedService(service=SERVICES[0], pattern=pattern, period=100, phase=0.005)

    loads = [workload.load(moment) for moment in range(100)]

    assert fmean(loads) == pytest.approx(0.8 * sizing(SERVICES[0]).knee)
    assert max(loads) <= sizing(SERVICES[0]).knee + 1e-9


@pytest.mark.parametrize("service", SERVICES, ids=lambda service: service.name)
def test_only_neighbours_cause_violations(service):
    model = InterferenceModel(workloads={"app": LoadedService(service=service, pattern="square", period=100, phase=0)})

    alone, crowded = (model.together([("pod", "app")] * count, MACHINE, 0)[0] for count in (1, 16 // service.cores))

    assert alone.latency == pytest.approx(1 / 1.5)
    assert crowded.latency > 1


@pytest.mark.parametrize(
    ("experiment", "variant"), [("overload-1", "window 0 s"), ("overload-1", "buoyancy"), ("room-8", PROTECTING)]
)
def test_a_run_gives_the_committed_figures(experiment, variant):
    committed = next(one for one in load(EXPERIMENTS[experiment]).where(variant=variant) if one.figures["evictions"])

    figures = as_stored(runs.measure(committed.run))

    expected = {name: value and pytest.approx(value, rel=1e-4) for name, value in committed.figures.items()}
    assert figures == expected, "decisions have changed: see tools/evaluation/README.md"


def test_coarse_steps_give_the_figures_of_fine_ones_on_one_node():
    scenario = replace(overload(1), requested=1, seconds=120, settling=0)

    coarse, fine = (ScenarioPlayback(scenario, VARIANTS["window 0 s"], 1).run(tick=tick) for tick in (5, 0.25))

    assert coarse == fine
    assert coarse["evictions"] > 0


@pytest.fixture
def crowded(monkeypatch):
    """One node with twelve pods that miss their objective. Its requests have room for the pod that arrives at 90 s."""
    workload = LoadedService(service=SERVICES[-1], pattern="constant", period=100, phase=0)
    monkeypatch.setattr(LoadedService, "draw", lambda _: workload)
    return replace(overload(1), requested=0.75, gap=90, seconds=105, settling=0)


@pytest.mark.parametrize("variant", ["window 0 s", "window 60 s"])
def test_a_soft_limit_evicts_every_pod_that_misses_in_one_cycle(crowded, variant):
    figures = ScenarioPlayback(replace(crowded, gap=5, seconds=15), VARIANTS[variant], 1).run()

    assert figures["evictions"] == 12


@pytest.mark.parametrize(("variant", "admitted"), [("window 0 s", 0), ("window 60 s", 0), ("stock", 100)])
def test_a_soft_limit_admits_no_pod_beside_one_that_misses(crowded, variant, admitted):
    paused = replace(VARIANTS[variant], patches=(*VARIANTS[variant].patches, {"eviction": {"paused": True}}))

    assert ScenarioPlayback(crowded, paused, 1).run()["admitted"] == admitted


@pytest.mark.expects_traceback("ZeroDivisionError")
def test_a_failing_cycle_fails_the_run(monkeypatch):
    monkeypatch.setattr("descheduler.cycle.cycle.Cycle.run", lambda *_, **__: 1 / 0)

    with pytest.raises(RuntimeError, match="failed"):
        ScenarioPlayback(replace(overload(1), seconds=10), VARIANTS["buoyancy"], 1).run()


def test_tables_say_what_has_not_been_run():
    blocks = tables.blocks({name: ResultSet([], one.runs) for name, one in EXPERIMENTS.items()})

    assert blocks["saved-on-one-node"] == blocks["stock-on-one-node"] == "n/a"


@pytest.mark.parametrize("experiment", ["overload-8", "overload-100"])
def test_the_shipped_preset_is_no_worse_than_stock_in_a_full_cluster(experiment):
    results = load(EXPERIMENTS[experiment])

    gain = paired(results.where(variant="shipped"), results.where(variant="stock"), "compliance")

    assert gain.mean > 0 or not gain.excludes_zero


@pytest.mark.parametrize("experiment", ["room-8", "room-100"])
def test_with_counters_and_objectives_it_beats_stock_where_pods_have_room_to_move(experiment):
    results = load(EXPERIMENTS[experiment])

    assert paired(results.where(variant=PROTECTING), results.where(variant="stock"), "compliance").mean > 0


@pytest.mark.parametrize("experiment", ["overload-8", "overload-100"])
def test_with_counters_and_objectives_it_beats_stock_in_a_full_cluster(experiment):
    results = load(EXPERIMENTS[experiment])

    gain = paired(results.where(variant=PROTECTING), results.where(variant="stock"), "compliance")

    assert gain.mean > 0
    assert gain.excludes_zero

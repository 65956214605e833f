"""The world of the experiments on objectives, and its figures."""

from dataclasses import replace

import numpy as np
import pytest

from evaluation.experiments import load
from evaluation.objectives import peer_settings
from evaluation.objectives.playing import play
from evaluation.objectives.runs import PEER_SEARCH, STUDY, policy_of
from evaluation.objectives.world import World, draw_world, with_workers
from evaluation.recorded.clusters import ClusterKind
from evaluation.recorded.traces import TRACES
from tests.evaluation.recorded_load import hot_node, waves


def busy_node(slots=1):
    """Return a world in which n0 is at 81%, and all tolerate 70%. Workload 1 has an objective."""
    history = hot_node(slots)
    history.demand[:, 9] = 7
    return World(
        history=history,
        declared=np.arange(4) == 1,
        idle=np.full((slots + 3, 4), 0.3**1.5),
        slowdowns=np.tile((1 - np.linspace(0, 2, 401).clip(max=0.97)) ** -1.5, (4, 1)),
        faults=np.ones((slots + 3, 4)),
    )


def test_a_short_run_is_the_beginning_of_the_long_one():
    short, long = (draw_world(waves(), seed=2, hours=hours, kind=ClusterKind(nodes=4)) for hours in (1, 12))

    assert len(long.history.demand) - long.history.start == 144
    assert long.declared.mean() == pytest.approx(0.3, abs=0.03)
    np.testing.assert_equal(short.history.demand, long.history.demand[:-132])
    np.testing.assert_equal((short.idle, short.declared), (long.idle, long.declared))


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({}, [1 / 3, 0, 3 / 7]),
        ({"faults": np.tile([1, 9, 1, 1], (4, 1))}, [2 / 3, 0, 5 / 7]),
        ({"idle": np.tile([0.01, 2, 0.01, 0.01], (4, 1))}, [1, 1, 0]),
    ],
    ids=["load", "slow node", "bad release"],
)
def test_misses_are_counted_by_their_cause(changes, expected):
    figures = play(replace(busy_node(), **changes), None, declares=False, seed=0)

    assert [figures[name] / 100 for name in ("missed", "floor", "others_missed")] == pytest.approx(expected)


def test_spread_is_the_share_of_a_workload_on_its_fullest_node():
    world = busy_node()
    piled = replace(world.history, node=np.where(world.history.workload == 0, 1, world.history.node))

    spread_out, piled_up = (
        play(replace(world, history=history), None, declares=False, seed=0)["node_share"]
        for history in (world.history, piled)
    )

    assert (spread_out, piled_up) == pytest.approx((100 / 3, (100 + 2 * 100 / 3) / 3))


@pytest.mark.slow
@pytest.mark.parametrize(("arm", "moves"), [("without", 0), ("with", 1), ("webhook", 1)])
def test_only_an_objective_relieves_a_node_that_is_not_overloaded(arm, moves):
    figures = play(busy_node(2), policy_of(arm), declares=arm != "without", seed=0)

    assert (figures["replacements"], figures["missed"] < 33) == (moves, bool(moves))


def test_a_third_of_the_workloads_become_workers_and_none_has_an_objective():
    world = with_workers(draw_world(waves(), seed=2, hours=1, kind=ClusterKind(nodes=4)), seed=2)

    assert len(world.workers) == round(world.history.workloads / 3)
    assert not world.declared[[*world.workers]].any()


@pytest.mark.slow
def test_busy_workers_stay_on_an_overloaded_node():
    world = replace(busy_node(2), history=hot_node(2))

    servers, workers = (
        play(replace(world, workers=frozenset(chosen)), policy_of("workers"), declares=False, seed=0)
        for chosen in ((), range(4))
    )

    assert (servers["replacements"], workers["replacements"]) == (1, 0)


@pytest.mark.parametrize("arm", peer_settings.BEST)
def test_the_peer_has_the_best_settings_of_the_stored_search(arm):
    search = load(PEER_SEARCH)

    assert not search.remaining
    assert peer_settings.BEST[arm] == {trace: peer_settings.best(search, arm=arm, trace=trace) for trace in TRACES}


def test_the_search_uses_no_published_seed():
    published = {
        run.seed for experiment in STUDY.experiments if experiment is not PEER_SEARCH for run in experiment.runs
    }

    assert published.isdisjoint(run.seed for run in PEER_SEARCH.runs)

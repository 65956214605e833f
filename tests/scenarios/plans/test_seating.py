"""The search that says which waiting pods could be seated, and a few cases of `make evaluate ARGS='seating-*'`."""

from random import Random

import pytest

from evaluation.seating import playing
from evaluation.seating.cases import from_trace
from evaluation.seating.runs import draw_case
from evaluation.seating.search import App, Case, Size, fewest_moves


def app(cores, *nodes, gib=1, **traits):
    return App(size=Size(1000 * cores, 1024 * gib), nodes=nodes, **traits)


def case(cores, *apps):
    return Case(node=Size(8000, 8192), count=3, apps=apps, waiting=Size(1000 * cores, 1024))


FIXED = app(5, 1, 2, vetoed=True)
SEARCHES = {
    "it fits": (case(3, app(3, 0), FIXED), 0),
    "one large pod beats two small ones": (case(6, app(1, 0, 0), app(2, 0), FIXED), 1),
    "a veto": (case(6, app(3, 0, vetoed=True), FIXED), None),
    "a single replica without a probe": (case(6, app(3, 0, probed=False), FIXED), None),
    "a StatefulSet with a sibling": (case(6, app(3, 0, 1, stateful=True), FIXED), 1),
    "no limit, budget or grace period counts": (case(8, app(1, *[0] * 6, pdb=True, grace=3600), FIXED), 6),
    "room is used once": (case(8, app(2, 0, 0, 0), FIXED), None),
    "memory counts": (case(6, app(3, 0, gib=8), FIXED), None),
    "the first fit is wrong": (case(8, app(3, 0), app(2, 0, 0), app(4, 1, vetoed=True), app(5, 2, vetoed=True)), 3),
}


@pytest.mark.parametrize(("given", "fewest"), SEARCHES.values(), ids=SEARCHES)
def test_search_finds_the_fewest_safe_moves(given, fewest):
    assert fewest_moves(given) == fewest


@pytest.mark.slow
@pytest.mark.parametrize("layout", ["extender", "webhook"])
@pytest.mark.parametrize("cluster", ["mixed", "churning", "large"])
def test_preset_seats_the_first_case_without_a_gap(cluster, layout):
    found = playing.play(draw_case(cluster, 1), layout=layout, churns=cluster == "churning", seed=1)

    assert found["seconds"] is not None
    assert found["gap_seconds"] == 0


@pytest.mark.slow
@pytest.mark.parametrize("layout", ["extender", "webhook"])
def test_pod_waits_a_quarter_less_than_79_s_for_the_move_of_a_replica(layout):
    """The replacement takes 10 s to start, and the old pod 30 s to end."""
    given = case(6, app(3, 0, 1, start=10), app(1, 1, vetoed=True), app(6, 2, vetoed=True))

    found = playing.play(given, layout=layout, churns=False, seed=1)

    assert (found["moves"], found["outright"], found["gap_seconds"]) == (1, 0, 0)
    assert found["seconds"] <= 0.75 * 79


@pytest.mark.slow
def test_plan_moves_two_replicas_in_turn_although_the_first_ends_at_once():
    given = case(8, app(2, 0, 0, 1, grace=1), app(1, 1, vetoed=True), app(7, 2, vetoed=True))
    events = []

    found = playing.play(given, layout="extender", churns=False, seed=1, tell=events.append)

    assert (found["moves"], found["outright"], found["gap_seconds"]) == (2, 0, 0)
    assert found["seconds"] is not None
    assert sum("PlanCompleted" in event for event in events) == 1, events
    assert not [event for event in events if "PlanAborted" in event]


@pytest.mark.slow
def test_preset_empties_a_node_for_a_pod_of_eight_gpus():
    pods = [Size(88_000, 320 * 1024, 8), Size(11_000, 48 * 1024, 1)]
    given = from_trace(Random(1), nodes=[Size(96_000, 384 * 1024, 8)], pods=pods, by_size=True)

    found = playing.play(given, layout="extender", churns=False, seed=1)

    assert found["seconds"] is not None
    assert (found["moves"], found["outright"]) == (fewest_moves(given), 0)


@pytest.mark.slow
def test_runs_notice_a_gap(monkeypatch):
    allowed = "eviction: {onlySafeMoves: false}\nplan: {eviction: {minReadyReplicas: 0}}"
    reckless = playing.policy_of("extender") + allowed
    monkeypatch.setattr(playing, "policy_of", lambda _: reckless)

    found = playing.play(case(6, app(3, 0, stateful=True), FIXED), layout="extender", churns=False, seed=1)

    assert (found["moves"], found["outright"]) == (1, 1)
    assert found["gap_seconds"] > 0

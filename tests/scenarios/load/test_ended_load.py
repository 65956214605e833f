"""The newest samples call off a move for load that has ended but is still in the rate's window."""

from contextlib import nullcontext
from types import SimpleNamespace

import pytest

from bayplan.cluster.live_sources import LiveSources
from simulator.prometheus import SimulatedPrometheus
from simulator.services import policy_file
from sources.prometheus.responses import QueryRefused
from tests.scenarios.drains.views import Desk
from tests.scenarios.recommended import EVICTED_FIRST, PINNED, RecommendedShop, pod_spec

pytestmark = pytest.mark.slow


def single(shop):
    shop.deploy("web", "n1", uses=3, spec=pod_spec())


def exchange(shop):
    shop.deploy("base", "n2", "n3", uses=4, annotations=PINNED)
    shop.deploy("small", "n2", "n3", uses=1, spec=pod_spec())
    single(shop)


def relief(shop):
    shop.deploy("small", "n2", uses=0.2, spec=pod_spec(requests={"cpu": "3"}))
    shop.deploy("other", "n3", uses=0.2, requests=3, annotations=PINNED)
    shop.deploy("web", "n1", uses=3, spec=pod_spec(requests={"cpu": "6"}))


@pytest.mark.parametrize("ends", [True, False], ids=["ended", "lasting"])
@pytest.mark.parametrize("kind", [single, exchange, relief])
def test_pods_move_only_for_load_that_is_still_there(kind, ends):
    with RecommendedShop() as shop:
        shop.deploy("batch", "n1", uses=5.8, annotations=PINNED)
        kind(shop)
        shop.wait(120)
        shop.enforce(after=150)  # the pods come of age 30 s later
        shop.wait(21)

        shop.uses("batch", 3.5 if ends else 5.8)
        shop.wait(90)

        assert (bool(shop.records()), "load-ended" in shop.refusals) == (not ends, ends)
        assert bool(shop.server.all("placementplans")) == (kind is not single and not ends)


def test_load_that_swings_is_relieved():
    with RecommendedShop() as shop:
        shop.deploy("batch", "n1", uses=7, annotations=PINNED)
        single(shop)

        for turn in range(28):
            shop.uses("batch", 3 if turn % 2 else 7)
            shop.enforce(after=15) if turn == 21 else shop.wait(15)

        assert shop.evicted() == ["web"]


@pytest.mark.parametrize(("annotations", "moved"), [(PINNED, []), ({}, ["web"])], ids=["no move is due", "one is"])
def test_samples_are_asked_for_only_before_a_move_which_their_failure_does_not_stop(monkeypatch, annotations, moved):
    asked, answer = [], SimulatedPrometheus.instant

    def instant(source, query, at):
        if "irate(" not in query:
            return answer(source, query, at)
        asked.append(at)
        raise QueryRefused(400, "unknown function")

    monkeypatch.setattr(SimulatedPrometheus, "instant", instant)
    with RecommendedShop() as shop:
        shop.deploy("batch", "n1", uses=5.8, annotations=PINNED)
        shop.deploy("web", "n1", uses=3, spec=pod_spec(), annotations=annotations)

        shop.enforce()
        shop.wait(90)

        assert (shop.evicted(), len(set(asked))) == (moved, len(moved))


def test_an_eviction_that_had_to_wait_is_called_off():
    with RecommendedShop() as shop:
        shop.deploy("batch", "n1", uses=5.8, annotations=PINNED)
        shop.deploy("web", "n1", "n2", "n3", uses=3, spec=pod_spec(), annotations=EVICTED_FIRST)
        shop.enforce()
        shop.cluster.throttle(45, path="*/eviction")
        shop.wait(9)

        shop.uses("batch", 3.5)
        shop.wait(90)

        assert ({one.state for one in shop.records()}, "load-ended" in shop.refusals) == ({"Refused"}, True)


def test_explain_says_that_the_load_has_ended(monkeypatch):
    with RecommendedShop() as shop:
        shop.deploy("batch", "n1", uses=5.8, annotations=PINNED)
        single(shop)
        shop.wait(321)
        shop.uses("batch", 3.5)
        shop.wait(15)
        policy = policy_file("preset: recommended-v2")
        desk = Desk(SimpleNamespace(server=shop.server, policy=policy))
        source = SimulatedPrometheus(policy.current.policy, shop.cluster.scraper)
        monkeypatch.setattr("bayplan.explain.command.cluster_connection", lambda _: nullcontext(desk))
        monkeypatch.setattr(LiveSources, "prometheus", lambda *_: source)
        monkeypatch.setattr(
            "sources.signals.prometheus.narrowing.narrow", lambda query, *_: query
        )  # no PromQL is evaluated

        assert "the newest samples put n1 at 8" in desk(f"explain pod shop/{shop.pods('web')[0]['metadata']['name']}")

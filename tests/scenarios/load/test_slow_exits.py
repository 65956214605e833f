"""Load has left its node when its pod has, however long the grace period."""

import pytest

from bayplan.status.moves import describe_moves
from policies.eviction.benefit import verdict_of
from policies.values.pods import MOVE_FOR_LOAD
from policies.values.surges import SURGE
from simulator.kube.objects import kind_named
from simulator.kube.writes import PODS, DeleteOptions
from simulator.memory import MemoryProfile
from tests.scenarios.recommended import EVICTED_FIRST, PINNED, RecommendedShop, pod_spec

pytestmark = pytest.mark.slow
HOURS = 4 * 3600
WILLING = {MOVE_FOR_LOAD: "true", SURGE: "true"}  # a long grace period is a sign of work in progress


@pytest.fixture
def shop():
    with RecommendedShop() as shop:
        shop.deploy("base", "n1", uses=4, annotations=PINNED)
        yield shop


def move_worker(shop, *, grace=HOURS, surges=True, web_grace=30):
    """Move `worker` off n1, which is at 105%. `web` is too young at first, and could move a minute later."""
    annotations = WILLING if surges else EVICTED_FIRST
    shop.deploy("worker", "n1", "n2", "n3", uses=2.4, annotations=annotations, spec=pod_spec(grace=grace))
    shop.wait(90)
    shop.deploy("web", "n1", uses=2, annotations=WILLING, spec=pod_spec(grace=web_grace))
    shop.enforce(after=240)
    shop.wait(75)
    assert shop.evicted() == ["worker"]


def end_worker(shop):
    with shop.server.writing() as writer:
        writer.delete(PODS, ("shop", shop.records()[0].pod), DeleteOptions(grace=0))


@pytest.mark.parametrize("surges", [True, False], ids=["surge", "eviction"])
def test_a_node_is_relieved_although_its_moved_pod_runs_on(shop, surges):
    move_worker(shop, surges=surges)

    shop.wait(300)

    assert shop.evicted() == ["worker", "web"]


def test_slow_pods_do_not_follow_each_other_and_a_move_is_judged_once_its_pod_has_gone(shop):
    move_worker(shop, web_grace=HOURS)
    shop.wait(360)
    meanwhile = verdict_of(shop.records()[0])
    assert "judged once the old pod has gone" in describe_moves(shop.records())["last"][0]["message"]

    end_worker(shop)
    shop.wait(120)

    assert (shop.evicted(), meanwhile, verdict_of(shop.records()[0])) == (["worker"], "Unknown", "Helped")
    assert "may run for another" in shop.refusals["still-terminating"]


@pytest.mark.parametrize("surges", [True, False], ids=["surge", "eviction"])
def test_a_later_overload_is_seen_after_a_quick_exit_and_a_restart(shop, surges):
    move_worker(shop, surges=surges)
    end_worker(shop)
    shop.wait(90)
    shop.uses("base", 6.5)
    shop.wait(150)

    shop.restart()
    shop.wait(150)

    assert shop.evicted() == ["worker", "web"]


def test_memory_that_a_moved_pod_keeps_is_freed_by_another(shop):
    sizes = {"base": 20, "worker": 6, "web": 4.8}
    shop.cluster.memory.profiles = {app: MemoryProfile(size=size * 2**30) for app, size in sizes.items()}
    shop.deploy("worker", "n1", uses=0.1, annotations=WILLING, spec=pod_spec(grace=HOURS))
    shop.wait(90)
    shop.deploy("web", "n1", uses=0.1, spec=pod_spec())

    shop.enforce(after=240)
    shop.wait(330)

    assert shop.evicted() == ["worker", "web"]


def test_no_pod_follows_one_that_takes_five_minutes_to_end(shop):
    move_worker(shop, grace=300)

    shop.wait(390)

    assert shop.evicted() == ["worker"]


@pytest.mark.parametrize("rules", [{}, {"expectedOverload": {"enabled": False}}], ids=["expectedOverload", "buoyancy"])
def test_a_pod_that_leaves_soon_goes_first(shop, rules):
    shop.deploy("worker", "n1", uses=2.8, annotations=WILLING, spec=pod_spec(grace=HOURS))
    shop.deploy("web", "n1", uses=1.6, spec=pod_spec())

    shop.enforce(rules=rules)
    shop.wait(75)

    assert shop.evicted() == ["web"]


def test_a_pod_that_was_scaled_away_and_runs_on_still_loads_its_node(shop):
    shop.deploy("worker", "n1", uses=2.4, annotations=WILLING, spec=pod_spec(grace=HOURS))
    shop.deploy("web", "n1", uses=2, spec=pod_spec())
    shop.wait(30)
    with shop.server.writing() as writer:
        writer.patch(kind_named("deployments"), ("shop", "worker"), {"spec": {"replicas": 0}})

    shop.enforce()
    shop.wait(75)

    assert shop.evicted() == ["web"]

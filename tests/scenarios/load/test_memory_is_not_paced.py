"""The pods of a node that runs out of memory are looked at in every cycle, even if none could move so far."""

import pytest

from simulator.memory import MemoryGrowth, MemoryProfile
from tests.builders import GIB
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec

pytestmark = pytest.mark.slow


@pytest.fixture
def shop():
    with RecommendedShop(nodes=2) as shop:
        shop.cluster.memory.profiles = {"db": MemoryProfile(size=26 * GIB), "web": MemoryProfile(size=4.5 * GIB)}
        shop.deploy("db", "n1", uses=0.1, annotations=PINNED)
        yield shop


def until_stuck(shop):
    """Wait until just after the first cycle of a calm step."""
    shop.deploy("web", "n1", uses=0.1, spec=pod_spec())
    shop.enforce()
    shop.wait(315 - int(shop.server.now()) % 60)
    assert shop.records() == []


def test_a_destination_is_used_in_the_next_cycle(shop):
    shop.edit("n2", spec={"taints": [{"key": "other", "effect": "NoSchedule"}]})
    until_stuck(shop)

    shop.edit("n2", spec={"taints": []})

    assert shop.until(shop.records, 21)


def test_page_cache_that_gives_way_to_real_use_is_noticed_although_the_working_set_stays(shop):
    profiles = shop.cluster.memory.profiles
    profiles["db"] = MemoryProfile(size=16 * GIB, cache=10 * GIB)
    until_stuck(shop)

    profiles["db"] = MemoryProfile(size=26 * GIB)

    assert shop.until(shop.records, 39 + 45)  # the node must be too full for 45 s


def test_a_leak_is_named_while_a_limit_is_used_up(shop):
    shop.cluster.memory.profiles["web"] = MemoryProfile(size=1 * GIB)
    shop.deploy("web", "n1", "n2", uses=0.1, spec=pod_spec())
    leak = MemoryGrowth(since=shop.server.now(), leak=3.5 * GIB / 630)
    shop.cluster.memory.growth[shop.name_of("web", "n1")] = [leak]

    shop.enforce(after=630, eviction={"limits": [{"scope": "cluster", "max": 0, "window": "10m"}]})
    shop.wait(60)

    assert "memory-leak" in shop.refusals

"""Under `recommended-v2` as shipped, a pod with a probe and siblings goes 5 s after its replacement is Ready."""

import pytest

from policies.values.evictions import Landing
from simulator.controllers.standard import set_ready
from simulator.kube.writes import is_ready
from sources.kube.decode.pods import decode_pod
from tests.scenarios.recommended import RecommendedShop, pod_spec

pytestmark = pytest.mark.slow


@pytest.fixture
def shop():
    with RecommendedShop() as shop:
        yield shop


def misplace_two_pods(shop, *, probe=True, **eviction):
    """Taint the node of two of four replicas."""
    shop.deploy("web", "n1", "n1", "n2", "n3", uses=0.1, spec=pod_spec(probe=probe))
    shop.enforce(eviction={"misplacedFor": "0s"} | eviction)
    shop.edit("n1", spec={"taints": [{"key": "dedicated", "effect": "NoSchedule"}]})


def move_first_pod(shop, **given):
    """Return the first replacement, once the old pod has gone."""
    misplace_two_pods(shop, **given)
    assert shop.until(shop.evicted, 300), shop.refusals
    return replacement_of(shop, shop.records()[0])


def replacement_of(shop, record):
    return decode_pod(shop.server.find("pods", record.verification.replacement, "shop"))


def count_events(shop, reason):
    return sum(event["reason"] == reason for event in shop.server.all("events", "shop"))


def probe(shop, pod, *, ready):
    with shop.server.writing() as writer:
        set_ready((pod.namespace, pod.name), writer, ready=ready)


def test_old_pod_goes_early_but_the_next_move_waits_in_full(shop):
    new = move_first_pod(shop)

    assert shop.until(lambda: [record.verification.landing for record in shop.records()] == [Landing.MOVED] * 2, 150)
    first, second = shop.records()
    assert 5 <= first.at - new.ready_since <= 12
    assert second.surge.started_at >= new.ready_since + 30
    assert "failed-replacement" not in shop.refusals
    assert count_events(shop, "EvictionMoved") == 2


@pytest.mark.parametrize(
    ("given", "wait"),
    [({"readyFor": "2m"}, 120), ({"probe": False, "surge": {"withoutProbe": True}}, 30)],
    ids=["a longer readyFor", "no probe"],
)
def test_others_wait_in_full(shop, given, wait):
    new = move_first_pod(shop, **given)

    assert shop.records()[0].at - new.ready_since >= wait


def test_replacement_that_flapped_waits_in_full(shop):
    misplace_two_pods(shop)
    assert shop.until(lambda: any(record.verification.ready_at for record in shop.records()), 300), shop.refusals
    assert not shop.evicted()
    new = replacement_of(shop, shop.records()[0])
    probe(shop, new, ready=False)
    shop.wait(6)

    probe(shop, new, ready=True)

    assert shop.until(shop.evicted, 300), shop.refusals
    first = shop.records()[0]
    assert first.at - replacement_of(shop, first).ready_since >= 30


def test_replacement_that_fails_after_the_old_pod_went_stops_its_workload(shop):
    new = move_first_pod(shop)
    shop.wait(6)
    assert shop.cluster.clock.now() - new.ready_since < 30

    probe(shop, new, ready=False)

    assert not shop.until(lambda: sum(map(is_ready, shop.pods("web"))) != 3, 900)
    (record,) = shop.records()
    assert (record.verification.landing, shop.evicted()) == (Landing.TIMED_OUT, ["web"])
    assert count_events(shop, "EvictionTimedOut") == 1


def test_workload_whose_replacement_relapsed_waits_in_full_next_time(shop):
    new = move_first_pod(shop)
    probe(shop, new, ready=False)
    shop.wait(6)

    probe(shop, new, ready=True)

    assert shop.until(lambda: len(shop.evicted()) == 2, 300), shop.refusals
    second = shop.records()[1]
    assert second.at - replacement_of(shop, second).ready_since >= 30

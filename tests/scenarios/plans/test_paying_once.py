"""Under `recommended-v2`, a waiting pod gets a new node or moves, but not both."""

from contextlib import contextmanager
from dataclasses import replace
from functools import partial

import pytest
from click.testing import CliRunner

from bayplan.cli import main
from descheduler.cycle.live_snapshot import take_live_snapshot
from policies.model.loading import load
from simulator.autoscaling.nodes import ClusterAutoscaler, NodeGroup
from simulator.cluster import node
from simulator.prometheus import simulated_reader
from simulator.services import OWN
from sources.snapshots.masking import mask
from sources.snapshots.snapshot import dump_snapshot
from tests.scenarios.plans.outcomes import plans, told
from tests.scenarios.recommended import RecommendedShop, pod_spec
from tests.scenarios.settings import WEBHOOK

pytestmark = pytest.mark.slow


@contextmanager
def waiting_pod(*, offset=0, policy=None, **group):
    """One move would seat the pod `new`, which comes `offset` seconds later in the autoscaler's scan."""
    with RecommendedShop(nodes=2) as shop:
        for app, name in (("left", "n1"), ("right", "n2")):
            shop.deploy(app, name, uses=0.1, spec=pod_spec(requests={"cpu": "3"}))
        shop.enforce(**policy or {})
        pool = NodeGroup(template=partial(node, cores=8, gigabytes=32), min_size=2, **group)
        autoscaler = ClusterAutoscaler(shop.server, pool) if group else None
        shop.wait(45)
        shop.run(offset)
        shop.deploy("new", None, uses=0.1, requests=6)
        yield shop, autoscaler


def bill(shop, autoscaler):
    """Return the numbers of nodes bought and of pods evicted until the pod is seated."""
    assert shop.until(lambda: None not in shop.places("new"), 300), told(shop)
    return len(autoscaler.log.ordered), len(shop.evicted())


@pytest.mark.parametrize("offset", range(0, 10, 2))
def test_nothing_moves_while_a_node_is_bought(offset):
    with waiting_pod(offset=offset, boot_time=120) as (shop, autoscaler):
        assert (bill(shop, autoscaler), plans(shop)) == ((1, 0), [])
        assert "an autoscaler" in told(shop)


def test_without_the_setting_both_are_paid_for():
    with waiting_pod(policy={"plan": {"waitForAutoscaler": "0s"}}, boot_time=120) as (shop, autoscaler):
        assert bill(shop, autoscaler) == (1, 1)
        assert not shop.server.calls.of("list", "events")


def test_without_an_autoscaler_the_plan_starts_at_once():
    with waiting_pod() as (shop, _):
        shop.run(3)

        assert plans(shop)


def test_a_pool_at_its_maximum_delays_the_plan_by_one_scan():
    with waiting_pod(max_size=2) as (shop, autoscaler):
        shop.run(20)

        assert plans(shop)
        assert bill(shop, autoscaler) == (0, 1)


def test_a_node_that_never_comes_is_awaited_for_ten_minutes():
    with waiting_pod(boot_time=9999) as (shop, _):
        assert not shop.until(lambda: plans(shop), 594)
        assert shop.until(lambda: plans(shop), 36)


@pytest.mark.parametrize("policy", [{}, WEBHOOK], ids=["extender", "webhook"])
def test_a_surge_is_undone_if_the_autoscaler_buys_after_all(policy):
    with waiting_pod(policy=policy, max_size=2) as (shop, autoscaler):
        assert shop.until(shop.records, 60)

        autoscaler.group = replace(autoscaler.group, max_size=3)

        assert bill(shop, autoscaler) == (1, 0)
        assert ["adding a node for it" in plan.reason for plan in plans(shop)] == [True]
        assert (shop.places("left"), shop.places("right")) == ({"n1": 1}, {"n2": 1})


def test_a_plan_that_was_undone_is_made_again_if_the_node_does_not_come():
    with waiting_pod(policy={"plan": {"waitForAutoscaler": "1m"}}, max_size=2, boot_time=9999) as (shop, autoscaler):
        assert shop.until(shop.records, 60)

        autoscaler.group = replace(autoscaler.group, max_size=3)

        assert (bill(shop, autoscaler), len(plans(shop))) == ((1, 1), 2)


def test_plan_solve_agrees_on_a_masked_snapshot(tmp_path):
    with waiting_pod(boot_time=120) as (shop, _):
        shop.wait(21)
        clock, scraper = shop.cluster.clock, shop.cluster.scraper
        snapshot, _ = take_live_snapshot(
            shop.server,
            load(shop.policy, file="policy").policy,
            namespace=OWN,
            open_signals=lambda policy, inventory: simulated_reader(policy, scraper, inventory, clock),
            clock=clock,
        )
    (saved := tmp_path / "snapshot.json").write_bytes(dump_snapshot(mask(snapshot, salt="salt")))
    (policy := tmp_path / "policy.yaml").write_text(shop.policy)

    result = CliRunner().invoke(main, ["plan", "solve", str(saved), f"--policy={policy}"])

    assert "an autoscaler is adding a node for it" in " ".join(result.output.split()), result.output

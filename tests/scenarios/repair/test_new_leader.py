"""A new leader has no samples of the kubelets, but knows from the report that a repair is due."""

import pytest

from simulator import services
from tests.scenarios.recommended import RecommendedShop, pod_spec
from tests.simulator.monitoring.network import Loss
from tests.simulator.monitoring.sources import Sources
from tests.sources.kubelet.fake import FakeKubelet, FakeKubelets


@pytest.mark.slow
@pytest.mark.parametrize("error", ["", "timed out"], ids=["answering", "silent"])
@pytest.mark.expects_blind("kubelets cannot be read")
def test_no_repair_goes_to_an_overloaded_node(monkeypatch, error):
    with RecommendedShop(nodes=2, cores=4) as shop:
        kubelets = FakeKubelets(FakeKubelet("n1"), FakeKubelet("n2", system=4), now=shop.cluster.clock.now())

        def has_moved():
            kubelets.run(shop.cluster.clock.now() - kubelets.now)
            return bool(shop.records())

        for name in ("simulated_reader", "extender_reader"):
            monkeypatch.setattr(services, name, lambda policy, _, inventory, __: kubelets.reader(inventory, policy))
        shop.deploy("web", "n1", uses=0.1, spec=pod_spec())
        shop.enforce(signals={"source": "kubelet"})
        shop.edit("n1", spec={"taints": [{"key": "reserved", "effect": "NoSchedule"}]})
        assert not shop.until(has_moved, 420)

        kubelets["n1"].error = kubelets["n2"].error = error
        shop.restart()

        assert not shop.until(has_moved, 90)
        assert ("unknown-load" in shop.refusals) == bool(error)
        kubelets["n1"].error = kubelets["n2"].error = ""
        kubelets["n2"].system = 0.5
        assert shop.until(has_moved, 420), shop.refusals


@pytest.mark.slow
@pytest.mark.parametrize(
    ("source", "scrape_interval"), [("prometheus", 15), ("prometheus", 60), ("metrics-server", 15), ("kubelet", 15)]
)
@pytest.mark.expects_blind("503", "only 0% of 2 Ready nodes")
def test_a_repair_waits_no_longer_than_the_signals_of_a_new_leader_fail(monkeypatch, source, scrape_interval):
    with RecommendedShop(nodes=2, cores=4) as shop:
        sources = Sources(shop.cluster, monkeypatch, scrape_interval=scrape_interval)
        shop.deploy("web", "n1", uses=0.1, spec=pod_spec())
        shop.cluster.run(600)
        shop.enforce(signals={"source": source})
        shop.edit("n1", spec={"taints": [{"key": "reserved", "effect": "NoSchedule"}]})
        assert not shop.until(shop.records, 170)  # the repair is due after three minutes

        with monkeypatch.context() as outage:
            outage.setattr(sources.network, "carry", lambda _: Loss.OVERLOADED)
            shop.restart()
            assert not shop.until(shop.records, 30)

        assert "unknown-load" in shop.refusals
        assert shop.until(shop.records, 45), shop.refusals  # the kubelets' first rate takes two polls

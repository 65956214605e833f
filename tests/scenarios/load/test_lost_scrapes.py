"""One lost scrape of an overloaded node neither blinds Bayplan nor restarts the wait for the node's relief."""

import pytest

from policies.values.signals import Confidence
from policies.values.status import State
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec
from tests.simulator.monitoring.sources import Sources

pytestmark = pytest.mark.slow


def seconds_until_relief(monkeypatch, *, source, resolution, lost_after=None):
    """Overload a node, and check at every step that it is measured."""
    with RecommendedShop() as shop:
        sources = Sources(shop.cluster, monkeypatch, resolution=resolution)
        shop.deploy("base", "n1", uses=1, annotations=PINNED)
        for app in ("web", "worker"):
            shop.deploy(app, "n1", uses=2.3, spec=pod_spec())
        shop.enforce(signals={"source": source})
        shop.wait(300)
        states = set()
        shop.cluster.descheduler.on_cycle(lambda result: states.add(result.status.state))
        if lost_after is not None:
            shop.cluster.clock.call_after(lost_after, lambda: sources.lose_scrape("n1"))

        shop.uses("base", 4)
        for seconds in range(0, 600, 3):
            assert shop.cluster.extender.service.memory.scores.standing("n1").confidence is Confidence.FULL, seconds
            assert State.BLIND not in states, seconds
            if shop.records():
                return seconds
            shop.wait(3)
        pytest.fail(f"no pod has moved: {shop.refusals}")


@pytest.mark.parametrize(("source", "resolution"), [("metrics-server", 15), ("metrics-server", 60), ("kubelet", 15)])
def test_the_move_comes_as_soon_as_without_the_loss(monkeypatch, source, resolution):
    usual = seconds_until_relief(monkeypatch, source=source, resolution=resolution)

    with_loss = seconds_until_relief(monkeypatch, source=source, resolution=resolution, lost_after=160)

    assert with_loss == usual

"""A swap is planned after its cycle, so a slow Prometheus must not make it expire first."""

import pytest

from tests.scenarios.combinations.installation import Installation
from tests.scenarios.combinations.setups import Setup
from tests.scenarios.recommended import PINNED


@pytest.mark.slow
@pytest.mark.parametrize("seconds_per_answer", [3.5, 4.5])
def test_a_single_run_lets_two_pods_trade_places(monkeypatch, tmp_path, seconds_per_answer):
    setup = Setup("prometheus-15s", "control-plane-host", "CronJob", "none", "slow-source")
    with Installation(setup, monkeypatch, tmp_path) as shop:
        for node in ("n3", "n4"):
            shop.deploy(f"filler-{node}", node, uses=6.9, annotations=PINNED)
        shop.uses("reports", 4)
        shop.uses("search", 3)
        shop.uses("encoder", 5.8)
        shop.wait(300)
        shop.sources.network.latency = seconds_per_answer

        shop.start()
        shop.wait(480)

        assert shop.evicted_at.keys() == {"web", "search"}
        assert [plan["status"]["phase"] for plan in shop.server.all("placementplans")] == ["Completed"]

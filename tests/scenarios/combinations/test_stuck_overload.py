"""As shipped, every layout that measures load ends an overload that no single move can end."""

import pytest

from tests.scenarios.combinations.installation import Installation
from tests.scenarios.combinations.setups import LAYOUTS, Setup
from tests.scenarios.recommended import PINNED

SETUPS = [
    *(
        Setup("prometheus-15s", layout, "Deployment", "none", "overload")
        for layout in LAYOUTS
        if layout != "descheduler"
    ),
    *(Setup("prometheus-15s", layout, "CronJob", "none", "overload") for layout in ("control-plane-host", "webhook")),
]


@pytest.mark.slow
@pytest.mark.parametrize("setup", SETUPS, ids=str)
def test_two_pods_trade_places(setup, monkeypatch, tmp_path):
    with Installation(setup, monkeypatch, tmp_path) as shop:
        for node in ("n3", "n4"):
            shop.deploy(f"filler-{node}", node, uses=6.9, annotations=PINNED)
        shop.uses("reports", 4)
        shop.uses("search", 3)
        shop.uses("encoder", 5.8)
        before = shop.places("web"), shop.places("search")
        shop.wait(300)

        shop.start()
        shop.until(lambda: len(shop.evicted_at) == 2, 480)

        assert (shop.places("search"), shop.places("web")) == before
        assert [plan["spec"]["trigger"] for plan in shop.server.all("placementplans")] == ["relief"]

"""A pod that was moved for its objective does not return, although its old node has become the best one."""

from dataclasses import replace

import pytest

from tests.scenarios.recommended import PINNED
from tests.scenarios.shop import Shop

pytestmark = pytest.mark.slow
OBJECTIVE = {"name": "p99", "selector": {}, "indicator": "p99", "age": "p99_age", "atMost": "200ms"}


@pytest.mark.parametrize(("window", "consecutive"), [("0s", 1), ("60s", 3)], ids=["hard limit", "soft limit"])
def test_steering_alone_keeps_the_replacement_from_where_it_came(window, consecutive):
    with Shop(nodes=3) as shop:
        shop.deploy("web", "n1", "n3", "n3", uses=0.5)
        shop.use["web"] = replace(shop.use["web"], latency=0.05)
        shop.deploy("noisy", "n1", uses=6, annotations=PINNED)
        signals = {"resources": {"cpu": {"history": None}}}  # so that the scores forget that n1 was busy
        shop.install(slos=[OBJECTIVE | {"window": window}], signals=signals, eviction={"consecutive": consecutive})
        shop.run(60)
        assert shop.places("web") == {"n2": 1, "n3": 2}, shop.refusals

        shop.use["noisy"] = replace(shop.use["noisy"], cores=0)
        shop.run(90)

        explained = shop.cluster.extender.service.explain("shop", shop.pods("web")[0]["metadata"]["name"])
        nodes = {entry["node"]: entry for entry in explained["nodes"]}
        assert nodes["n1"]["reason"] == "steering"
        assert nodes["n2"]["verdict"] == "feasible"
        assert nodes["n1"]["score"] > nodes["n2"]["score"]

"""Under the shipped preset, slack places a new pod through the load that a service tolerates, not through buoyancy."""

from dataclasses import replace

import pytest

from policies.values.pods import LATENCY
from tests.scenarios.recommended import RecommendedShop

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("idle_latency", "chosen"),
    [pytest.param(0.01, "n1", id="33 ms, a slack of 0.7"), pytest.param(0.03, "n2", id="99 ms, a slack of 0.2")],
)
def test_a_new_pod_spares_the_node_of_a_service_with_little_slack(idle_latency, chosen):
    with RecommendedShop(nodes=2) as shop:
        # Both nodes are 55% busy. kube-scheduler prefers n1, which has fewer requests.
        shop.deploy("db", "n1", uses=4.4, requests=1, annotations={LATENCY: "p99 <= 120ms"})
        shop.use["db"] = replace(shop.use["db"], latency=idle_latency)
        shop.deploy("encoder", "n2", uses=4.4, requests=4)
        shop.enforce()
        shop.wait(180)

        shop.deploy("batch", None, uses=1.2, requests=1.2)
        shop.wait(6)

        assert shop.places("batch") == {chosen: 1}
        assert shop.records() == []


def test_a_missed_objective_does_not_lower_the_buoyancy_of_its_node():
    objective = {"name": "p99", "selector": {}, "indicator": "p99", "age": "p99_age", "atMost": "80ms"}
    with RecommendedShop(nodes=1) as shop:
        shop.deploy("db", "n1", uses=4.4)
        shop.use["db"] = replace(shop.use["db"], latency=0.03)
        shop.enforce(after=30, slos=[objective])
        shop.wait(120)

        (node,) = shop.cluster.extender.service.explain("shop", shop.pods("db")[0]["metadata"]["name"])["nodes"]

        assert node["slack"] == pytest.approx(-0.24, abs=0.02)
        assert node["buoyancy"] == {"filter": node["headroom"], "score": node["headroom"]}

"""Plans and moves for objectives keep replicas apart in a calm cluster under `recommended-v2`."""

from dataclasses import replace

import pytest

from policies.feasibility.scheduler_scores import HOSTNAME
from policies.values.pods import LATENCY
from simulator.cluster import node
from simulator.loads import NodeDemand
from simulator.memory import MemoryProfile
from tests.scenarios.recommended import PINNED, RecommendedShop, pod_spec

pytestmark = pytest.mark.slow


def test_plan_measures_the_node_that_only_looks_full():
    with RecommendedShop(nodes=0, cores=16) as shop:
        sizes = {"base-n1": 2.9, "base-n2": 4.3, "base-n3": 6.7, "web": 1.8, "big": 6}
        shop.cluster.memory.profiles = {app: MemoryProfile(size=size * 2**30) for app, size in sizes.items()}
        # Pods request a GiB for each core. By requests, `web` would leave n3 too little headroom in memory.
        for name, requests in {"n1": 4.8, "n2": 7.2, "n3": 11.2}.items():
            shop.server.put(node(name, cores=16, gigabytes=16))
            spec = pod_spec(requests={"cpu": str(requests), "memory": f"{requests * 1024:.0f}Mi"})
            shop.deploy(f"base-{name}", name, uses=1.6, spec=spec | {"nodeSelector": {HOSTNAME: name}})
        shop.deploy("web", "n1", "n2", uses=0.2, requests=3)
        shop.enforce()
        shop.wait(30)
        shop.deploy("big", None, uses=0.5, requests=10)

        assert shop.until(lambda: shop.places("big") == {"n1": 1} and None not in shop.places("web"), 600)

        assert shop.places("web") == {"n2": 1, "n3": 1}
        assert [record.verification.node for record in shop.records()] == ["n3"]
        assert "this leaves" not in shop.records()[0].reason


def test_service_that_misses_on_a_half_idle_node_keeps_its_second_node():
    with RecommendedShop(nodes=2) as shop:
        shop.deploy("base", "n2", uses=3.7, annotations=PINNED)
        shop.deploy("web", "n1", "n2", uses=0.1, spec=pod_spec(), annotations={LATENCY: "p99 <= 250ms"})
        idle_latency = 0.25 / NodeDemand(cpu=0.35).latency(1, "nginx")
        shop.use["web"] = replace(shop.use["web"], latency=idle_latency, curve="nginx")

        shop.enforce()
        shop.wait(600)

        assert shop.places("web") == {"n1": 1, "n2": 1}
        assert any("that would cost its workload a node or a zone" in why for why in shop.refusals.values())

"""What one workload's surges show about it costs neither replicas nor the moves of other workloads."""

import pytest

from simulator.controllers.standard import Kubelets, standard_controllers
from simulator.kube.encoding import manifest
from simulator.kube.objects import merged
from tests.scenarios.consolidation.closing import PINNED
from tests.scenarios.load.installing import install, wait
from tests.scenarios.plans.outcomes import plans
from tests.scenarios.recommended import EVICTED_FIRST
from tests.scenarios.settings import SURGE
from tests.scenarios.shop import Shop

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(("most", "moves"), [(1, True), (10, False)])
def test_room_is_not_kept_at_the_price_of_a_replica(most, moves):
    metric = {"type": "Resource", "resource": {"name": "memory", "target": {"averageUtilization": 80}}}
    spec = {"scaleTargetRef": {"kind": "Deployment", "name": "api"}, "maxReplicas": most, "metrics": [metric]}
    with Shop(nodes=2) as shop:
        shop.deploy("api", "n1", uses=0.1, requests=3)
        shop.deploy("large", "n2", uses=0.1, requests=4, annotations=PINNED)
        shop.server.put(manifest("horizontalpodautoscalers", namespace="shop", name="api") | {"spec": spec})
        shop.install(eviction=SURGE, plan={"keepRoom": [{"requests": {"cpu": 7}}]})
        wait(shop, 90)

        assert any(one.disruptions for one in plans(shop)) is moves


def test_two_leaders_never_stop_the_cluster_and_delay_a_plain_repair_by_an_hour_at_most():
    def taint(node):
        taints = [{"key": "reserved", "effect": "NoSchedule"}]
        shop.server.put(merged(shop.server.find("nodes", node), {"spec": {"taints": taints}}))

    with Shop(nodes=4) as shop:
        for name in ("cart", "dns"):
            shop.deploy(name, "n1", uses=0.1)
        shop.deploy("web", "n2", "n3", "n4", uses=0.1, annotations=EVICTED_FIRST)
        wait(shop, 330)
        kubelets = Kubelets(start_after=2, gets_ready=lambda pod: pod["metadata"]["labels"]["app"] == "web")
        shop.server.replace_controllers(*standard_controllers(kubelets=kubelets), shop.cluster.kube_scheduler)
        install(shop)
        states = set()
        shop.cluster.descheduler.on_cycle(lambda result: states.add(result.status.state))
        taint("n1")
        wait(shop, 1800)
        taint("n2")
        wait(shop, 600)
        early = shop.evicted()
        wait(shop, 2400)

        assert (early, shop.evicted(), "stopped" in states) == ([], ["web"], False)

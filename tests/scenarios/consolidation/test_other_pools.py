"""Trouble holds back consolidation and kept room only on nodes that could help."""

import pytest

from simulator.cluster import node
from simulator.kube.objects import merged
from tests.scenarios.consolidation.closing import PINNED, SpareNode
from tests.scenarios.plans.outcomes import plans
from tests.scenarios.settings import SURGE
from tests.scenarios.shop import Shop

IN_POOL = {"nodeSelector": {"pool": "batch"}, "tolerations": [{"key": "batch", "operator": "Exists"}]}
POOL = {"metadata": {"labels": {"pool": "batch"}}, "spec": {"taints": [{"key": "batch", "effect": "NoSchedule"}]}}


class TwoPools(SpareNode):
    """Beside the three nodes there is a full one in a pool of its own."""

    def populate(self, web):
        """Start the workloads."""
        super().populate(web)
        self.server.put(merged(node("batch", cores=8), POOL))
        self.deploy("crunch", "batch", uses=1, requests=7.5, spec=IN_POOL, annotations=PINNED)


def briefly_pending(site, *, in_pool):
    site.deploy("job", None, uses=1, requests=7, spec=IN_POOL if in_pool else None)
    site.run(2)
    site.server.remove("deployments", "job", "shop")


def stranded(site, *, in_pool):
    cluster = site.cluster.descheduler.plans.planner.deps.reader.snapshot()
    site.process.node_closer.hear_cycle(cluster, [site.pods("crunch" if in_pool else "db")[0]["metadata"]["uid"]])
    site.process.node_closer.hear_cycle(cluster, [])


@pytest.mark.slow
@pytest.mark.parametrize("in_pool", [True, False])
@pytest.mark.parametrize("trouble", [briefly_pending, stranded])
def test_a_node_is_closed_unless_it_could_have_helped(trouble, in_pool):
    with TwoPools() as site:
        site.start().run(3)
        trouble(site, in_pool=in_pool)

        site.hurry().run(4)

        assert site.is_closed() is in_pool
        assert in_pool or "plan.consolidation.quietFor is 2m" in site.report().waiting


@pytest.mark.slow
def test_room_is_freed_while_a_pod_waits_for_another_pool():
    with Shop(nodes=2) as shop:
        shop.deploy("small", "n1", uses=0.1, requests=3)
        shop.deploy("large", "n2", uses=0.1, requests=4)
        keep = {"keepRoom": [{"requests": {"cpu": 7}}], "room": {"quietFor": "10s"}}
        shop.install(eviction=SURGE | {"readyFor": "2s"}, plan=keep)
        shop.deploy("job", None, uses=1, spec=IN_POOL)

        shop.run(30)

        assert [plan.trigger for plan in plans(shop)] == ["keep-room"]
        assert shop.places("small") == shop.places("large")

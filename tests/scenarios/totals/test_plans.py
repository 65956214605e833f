"""Pods seated and nodes freed, where the cluster has first shown that it does neither by itself."""

import pytest

from simulator.autoscaling.nodes import ClusterAutoscaler, NodeGroup
from simulator.cluster import deployment, node
from tests.scenarios.consolidation.closing import SpareNode
from tests.totals import totals_in

pytestmark = pytest.mark.slow


def test_a_node_is_freed_only_once_it_is_removed():
    with SpareNode() as site:
        ClusterAutoscaler(site.server, NodeGroup(template=node, threshold=0.01, unneeded_time=40))
        site.run(60)
        site.start().hurry().until(site.is_empty)
        site.run(20)
        assert totals_in(site.server) == {"moves": 3}

        site.until(lambda: site.node() is None)
        site.run(35)

        assert totals_in(site.server) == {"moves": 3, "nodesFreed": 1}


def test_an_observing_consolidation_promises_the_same_once():
    with SpareNode() as site:
        site.start(mode="observe").hurry().until(site.report)
        site.hurry().run(65)

        assert (totals_in(site.server, observed=True), totals_in(site.server)) == ({"moves": 3, "nodesFreed": 1}, {})


@pytest.mark.parametrize("mode", ["enforce", "observe"])
def test_a_pod_that_fits_only_after_a_move_is_seated(mode):
    with SpareNode(web=()) as site:
        site.server.put(deployment("large", namespace="shop", replicas=1, cores=7.5))
        site.run(30)
        assert not site.pods("large")[0]["spec"].get("nodeName")

        plan = {"trigger": "scheduling-failure"}
        site.start(mode="off", policy={"enforce": ["*"] if mode == "enforce" else [], "plan": plan}).run(90)

        assert bool(site.pods("large")[0]["spec"].get("nodeName")) == (mode == "enforce")
        assert totals_in(site.server, observed=mode == "observe") == {"moves": 1, "podsSeated": 1}

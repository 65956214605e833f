"""Closed nodes under `lastPods: leave`: the autoscaler drains the add-ons, and a new leader carries on."""

import math

import pytest

from policies.values.pods import CLOSED_UNTIL
from simulator.autoscaling.nodes import ClusterAutoscaler, NodeGroup
from simulator.cluster import budget, deployment, node
from simulator.services import OWN
from sources.kube.listing import LEADER
from tests.scenarios.consolidation.closing import QUICK, Kill, SpareNode


class WithAddOns(SpareNode):
    """n2 also runs a replica of a critical add-on, and n1 the descheduler's pod."""

    def populate(self, web):
        """Start the workloads."""
        super().populate(web)
        critical = {"priorityClassName": "system-cluster-critical"}
        self.deploy("dns", "n1", "n2", uses=0.1, spec=QUICK | critical)
        self.server.put(budget("dns", namespace="shop"), deployment(LEADER, namespace=OWN, replicas=1, cores=0.1))
        self.own = self.server.all("pods", OWN)[0]["metadata"]["name"]
        self.server.bind(self.own, "n1", OWN)

    def is_emptied(self):
        """Return whether only the add-on is left on n2."""
        pods = self.server.peek("pods")
        return [pod["metadata"]["labels"]["app"] for pod in pods if pod["spec"].get("nodeName") == "n2"] == ["dns"]


@pytest.mark.slow
def test_bayplan_moves_the_workloads_and_the_autoscaler_the_add_on():
    with WithAddOns() as site:
        site.start(lastPods="leave").hurry().until(lambda: "NodeEmptied" in site.events())
        assert (site.is_emptied(), sorted(site.evicted())) == (True, ["solo", "web", "web"])

        autoscaler = ClusterAutoscaler(site.server, NodeGroup(template=node, unneeded_time=70, threshold=0.2))
        site.until(lambda: site.node() is None)

        assert (len(autoscaler.log.evicted), site.gaps, site.events()) == (1, set(), ["NodeClosed", "NodeEmptied"])


@pytest.mark.slow
@pytest.mark.parametrize("writes", [0, 6, 10, 14, 18, 25, 35])
def test_the_next_leader_finishes_what_a_killed_one_began(writes):
    with WithAddOns() as site:
        site.server.faults.add(kill := Kill(writes), user="descheduler-1", times=math.inf)
        site.start(lastPods="leave").hurry().until(lambda: kill.done)
        deadline = site.node()["metadata"]["annotations"][CLOSED_UNTIL]
        site.cluster.descheduler.close()

        site.start(lastPods="leave").until(site.is_emptied)

        assert (site.node()["metadata"]["annotations"][CLOSED_UNTIL], site.gaps) == (deadline, set())


@pytest.mark.slow
def test_the_next_leader_finishes_what_one_began_that_was_stopped_during_a_surge():
    with WithAddOns() as site:
        site.start(lastPods="leave", name=f"{site.own}_1").hurry().until(site.detached)
        site.process.undo_unfinished()
        site.cluster.descheduler.close()

        site.start(lastPods="leave").until(site.is_emptied)

        assert ("NodeOpened" in site.events(), site.gaps) == (False, set())


def test_a_descheduler_that_is_scaled_to_zero_opens_its_nodes():
    with WithAddOns() as site:
        site.start(lastPods="leave", name=f"{site.own}_1").hurry().until(site.is_closed)
        site.server.put(deployment(LEADER, namespace=OWN, replicas=0, cores=0.1))
        site.run(1)

        site.process.undo_unfinished()

        assert site.cause() == "shutdown"

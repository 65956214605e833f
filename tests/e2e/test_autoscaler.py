"""The real Cluster Autoscaler: how it treats a closed node, and that it removes the nodes that Bayplan hands over."""

from contextlib import ExitStack
from dataclasses import dataclass

import pytest

from controlplane import objects
from controlplane.autoscaler import program, software
from controlplane.objects import NodeShape, PodShape
from controlplane.observer import Observer
from controlplane.waiting import never, wait_until
from policies.values.handover import CLOSED_TAINT
from tests.e2e.consolidating import Pool, component, consolidation_policy
from tests.e2e.planning import Lot

pytestmark = [pytest.mark.autoscaler, pytest.mark.timeout(600)]

# The autoscaler's wait before it removes a node, and a time in which it would have done so.
UNNEEDED = 3
SETTLED = 10


@dataclass
class Cloud:
    """A node group of 4 CPUs a node, and its autoscaler, which the test starts."""

    group: program.NodeGroup
    stack: ExitStack

    def start(self, unneeded_for=UNNEEDED):
        """Start the autoscaler, and wait for its first loop."""
        binary = software.current()
        assert binary.exists(), "Cluster Autoscaler is not built: run `make e2e-autoscaler`"
        program.configure(self.group)
        autoscaler = program.cluster_autoscaler(binary, self.group, unneeded_for=unneeded_for)
        self.stack.callback(autoscaler.kill)
        autoscaler.start()
        autoscaler.wait_ready()

    def keeps(self, nodes, *, during=SETTLED):
        """Assert that the group has just these nodes for a while, and that the autoscaler is at work."""
        never(lambda: self.group.names() ^ set(nodes), "a node is added or removed", during=during, interval=0.5)
        last = program.last_loop(self.group)
        wait_until(lambda: program.last_loop(self.group) != last, "the autoscaler's next loop")

    def wait_size(self, count, *, timeout=60):
        """Wait until the group has so many nodes."""
        wait_until(lambda: len(self.group.names()) == count, f"{count} nodes", timeout=timeout, seen=self.group.names)


@pytest.fixture
def cloud(scene):
    group = program.NodeGroup(scene.plane, scene.namespace, NodeShape(cpu="4", labels={"scene": scene.name}))
    with ExitStack() as stack:
        stack.callback(group.delete)
        yield Cloud(group, stack)


def taint(scene, node, key=CLOSED_TAINT.key):
    scene.api.patch(f"/api/v1/nodes/{node}", {"spec": {"taints": [{"key": key, "effect": CLOSED_TAINT.effect}]}})


def test_nodes_that_are_handed_over_are_removed_and_none_is_bought_until_load_grows(cloud, plans):
    plane, policy = plans.scene.plane, consolidation_policy(plans)
    nodes = cloud.group.add(6)
    pool = Pool(plans, kept=nodes[:4], spare=nodes[4:])
    pool.fill()
    plans.extend(policy)
    # Longer than Bayplan needs for a node, or the autoscaler would evict the last pods itself.
    cloud.start(unneeded_for=45)
    cloud.keeps(nodes, during=45 + SETTLED)

    with component(plane, "surge"), component(plane, "consolidation"), Observer(plane.admin, "/api/v1/nodes") as seen:
        before = set(seen.newest())
        plans.plan_for(policy)
        pool.wait(lambda: cloud.group.names() == set(pool.kept), "the spare nodes to be removed", timeout=240)
        cloud.keeps(pool.kept)

        assert {change.body["metadata"]["name"] for change in seen.changes} == before
        assert pool.ever_unschedulable() == {}
        evictors = [call.user.rpartition(":")[2] for call in plans.scene.evictions() if call.granted]
        assert evictors == ["bayplan-descheduler"] * 6

        plans.workload("more", 1, "3")
        plans.scene.wait_ready("more", 1)
        cloud.keeps([*pool.kept, *plans.nodes_of("more")])


def test_a_closed_node_is_removed_only_when_it_is_at_most_half_full(cloud, plans):
    kept, full, half, _ = nodes = cloud.group.add(4)
    plans.lay_out(Lot(name="large", cpu="2100m", nodes=[kept, full]), Lot(name="small", cpu="1", nodes=[half]))
    for node in nodes[1:]:
        taint(plans.scene, node)
    plans.rules = plans.floor(0)
    plans.extend(plans.policy(mode="observe"))

    cloud.start()

    cloud.wait_size(2)
    cloud.keeps([kept, full])
    plans.wait_on("small", kept)  # the autoscaler has evicted the single replica itself


@pytest.mark.parametrize(("key", "grows"), [(CLOSED_TAINT.key, True), ("example.org/closed", False)])
def test_the_group_still_grows_with_a_closed_node_as_its_template(scene, cloud, key, grows):
    (node,) = cloud.group.add(1)
    scene.deployment("large", 1, PodShape(cpu="3"))
    taint(scene, node, key)
    cloud.start()
    cloud.keeps([node], during=65)  # a node becomes the template when it has been Ready for a minute

    scene.pod("waiting", PodShape(cpu="2"))

    if grows:
        assert scene.wait_bound("waiting") != node
    else:
        cloud.keeps([node])


def test_a_pod_that_only_the_extender_refuses_buys_no_node(scene, cloud):
    def refuse(name, cpu):
        path = objects.collection(scene.pod(name, PodShape(cpu=cpu, scheduler="absent")), scene.namespace)
        unschedulable = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable"}
        scene.api.patch(f"{path}/{name}/status", {"status": {"conditions": [unschedulable]}})

    nodes = cloud.group.add(1)
    scene.deployment("large", 1, PodShape(cpu="2400m"))
    cloud.start()

    refuse("fits", "1")
    cloud.keeps(nodes)
    refuse("does-not-fit", "2")
    cloud.wait_size(2)

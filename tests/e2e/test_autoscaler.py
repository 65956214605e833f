"""The real Cluster Autoscaler: how it treats a closed node, and that it removes the nodes that Bayplan hands over."""

import time
from contextlib import ExitStack, closing
from dataclasses import dataclass, replace

import pytest

from controlplane import objects
from controlplane.autoscaler import program, software
from controlplane.objects import NodeShape, PodShape
from controlplane.observer import Observer
from controlplane.waiting import never, wait_until
from policies.values.cluster import CLOSED_TAINT
from policies.values.scale_ups import ScaleUpAnswer
from sources.kube.client import connect
from sources.kube.scale_ups import ScaleUpReader
from sources.runtime import SystemClock
from tests.e2e.components import component
from tests.e2e.consolidating import Pool, consolidation_policy
from tests.e2e.placing import granted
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


def filled(cloud, plans, policy, *, spare):
    """Return a pool in the node group with so many nodes that can be emptied, and start the extender."""
    nodes = cloud.group.add(3 * spare)
    pool = Pool(plans, kept=nodes[:-spare], spare=nodes[-spare:])
    pool.fill()
    plans.extend(policy)
    return pool


def evictors(plans):
    return [call.user.rpartition(":")[2] for call in plans.scene.evictions() if call.granted]


@pytest.mark.usefixtures("consolidation_rights")
def test_nodes_that_are_handed_over_are_removed_and_none_is_bought_until_load_grows(cloud, plans):
    policy = consolidation_policy(plans)
    pool = filled(cloud, plans, policy, spare=2)
    # Longer than Bayplan needs for a node, or the autoscaler would evict the last pods itself.
    cloud.start(unneeded_for=45)
    cloud.keeps([*pool.kept, *pool.spare], during=45 + SETTLED)

    with Observer(plans.api, "/api/v1/nodes") as nodes:
        before = set(nodes.newest())
        plans.plan_for(policy)
        pool.wait(lambda: cloud.group.names() == set(pool.kept), "the spare nodes to be removed", timeout=240)
        cloud.keeps(pool.kept)

    assert {change.body["metadata"]["name"] for change in nodes.changes} == before
    assert pool.ever_unschedulable() == {}
    assert evictors(plans) == ["bayplan-descheduler"] * 6

    plans.workload("more", 1, "3")

    plans.scene.wait_ready("more", 1)
    cloud.keeps([*pool.kept, *plans.nodes_of("more")])


@pytest.mark.usefixtures("consolidation_rights")
def test_a_closed_node_is_opened_before_the_autoscaler_buys_another(cloud, plans):
    policy = consolidation_policy(plans)
    pool = filled(cloud, plans, policy, spare=1)
    cloud.start(unneeded_for=600)
    plans.plan_for(policy)
    pool.wait(lambda: "NodeEmptied" in pool.events(*pool.spare), "an empty node")

    plans.workload("more", 1, "3")

    plans.wait_on("more", *pool.spare)
    cloud.keeps([*pool.kept, *pool.spare])


@pytest.mark.usefixtures("consolidation_rights")
def test_the_autoscaler_finishes_a_node_that_is_emptied_too_slowly(cloud, plans):
    policy = consolidation_policy(plans, limits=[{"scope": "workload", "max": 1, "window": "5m"}])
    pool = filled(cloud, plans, policy, spare=1)
    plans.rules = replace(plans.rules, outsiders=frozenset({"admin"}))
    cloud.start(unneeded_for=20)
    descheduler = plans.plan_for(policy)

    pool.wait(lambda: cloud.group.names() == set(pool.kept), "the spare node to be removed", timeout=120)

    cloud.keeps(pool.kept)
    assert evictors(plans)[:3] == ["bayplan-descheduler", "bayplan-descheduler", "admin"]
    assert descheduler.metric("bayplan_descheduler_consolidation_nodes_total", step="removed") == 1
    assert "NodeOpened" not in pool.events(*pool.spare)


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


@pytest.mark.usefixtures("services")
def test_its_answers_are_read_with_the_shipped_rights(cloud, scene):
    cloud.group.add(1)
    scene.pod("first", PodShape(cpu="3"))
    scene.wait_bound("first")
    cloud.start(unneeded_for=600)
    fits, huge = (scene.pod(f"of-{cpu}", PodShape(cpu=cpu))["metadata"]["uid"] for cpu in ("3", "9"))

    with component(scene.plane, "plan-autoscalers"), closing(connect(granted(scene.plane, "descheduler"))) as api:

        def read():
            return ScaleUpReader(api, SystemClock()).read([scene.namespace], now=time.time())

        wait_until(lambda: read().events.keys() >= {fits, huge}, "both answers", interval=1, seen=read)
        seen = read()

    assert [seen.events[uid][0].answer for uid in (fits, huge)] == [ScaleUpAnswer.BUYING, ScaleUpAnswer.DECLINED]
    assert seen.refused_at.keys() >= {fits, huge}

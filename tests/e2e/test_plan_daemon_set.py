"""A DaemonSet of the stock scheduler gets room on two full nodes: one lacks CPU, the other a pod slot."""

from dataclasses import replace

from controlplane import objects
from controlplane.objects import PodShape
from controlplane.waiting import wait_until
from tests.e2e.components import component
from tests.e2e.planning import Lot, small
from tests.e2e.scenes import node_of
from tests.e2e.tied import recommended_v2


def test_neighbours_surge_away_for_a_new_daemon_set(plans, services):
    scene, policy = plans.scene, recommended_v2(plans)
    with component(services.plane, "surge"):
        extender, descheduler = plans.launch_extender(policy), plans.launch_descheduler(policy)
        (full, spare), (crowded,) = scene.nodes(2, small()), scene.nodes(1, replace(small(), pods=1))
        lots = {"stays": ("650m", full), "web": ("300m", full), "tiny": ("200m", crowded)}
        plans.lay_out(*(Lot(name=name, cpu=cpu, nodes=[node]) for name, (cpu, node) in lots.items()))
        scene.expose(*lots)
        plans.veto("stays")
        plans.serve(extender)
        descheduler.program.wait_ready()
        logs = objects.deployment("logs", 0, scene.here(PodShape(cpu="200m"))) | {"kind": "DaemonSet"}
        del logs["spec"]["replicas"]

        scene.create(logs)

        wait_until(
            lambda: {*map(node_of, scene.pods("logs"))} == {full, crowded, spare},
            "the DaemonSet to run on every node",
            timeout=60,
            interval=0.5,
            seen=descheduler.program.tail,
        )
        plans.wait_released()
        assert plans.phases()[-1] == "Completed"
        assert plans.nodes_of("web") == plans.nodes_of("tiny") == [spare]
        assert [surge.end for surge in plans.judge().surges] == ["evicted"] * 2

"""Room for a pod of the stock scheduler under `recommended-v2`. The layout `webhook` is in `test_webhook_steering`."""

from controlplane import objects
from controlplane.objects import PodShape
from controlplane.waiting import wait_until
from tests.e2e.components import component
from tests.e2e.planning import Lot, small
from tests.e2e.scenes import node_of
from tests.e2e.tied import recommended_v2


def test_a_pod_that_waited_before_bayplan_came_is_seated_ahead_of_the_extenders_pods(plans, services):
    scene, policy = plans.scene, recommended_v2(plans)
    freed, other = scene.nodes(2, small())
    lots = {"stays": ("500m", other), "left": ("200m", freed), "right": ("200m", freed)}
    plans.lay_out(*(Lot(name=name, cpu=cpu, nodes=[node]) for name, (cpu, node) in lots.items()))
    plans.veto("stays")
    scene.create(objects.deployment("large", 1, scene.here(PodShape(cpu="900m"))))
    with component(services.plane, "surge"):
        plans.extend(policy)
        descheduler = plans.plan_for(policy)
        wait_until(lambda: len(scene.pods("left")) == 2, "a surge", timeout=90, seen=descheduler.program.tail)

        scene.create(objects.pod("rival", plans.shape("550m")))

        plan = plans.wait_end()
        assert (plan["spec"]["trigger"], plan["status"]["phase"]) == ("unheld", "Completed")
        assert [node_of(pod) for app in ("large", "rival") for pod in scene.pods(app)] == [freed, ""]
        assert [surge.end for surge in plans.judge().surges] == ["evicted"] * 2

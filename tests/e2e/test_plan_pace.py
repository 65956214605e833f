"""Under `recommended-v2`, two waves of one Deployment's surges make room for a pod that nearly fills a node."""

from dataclasses import replace

import pytest

from controlplane.exporter import NodeUse, PodLocation, PodUse
from controlplane.waiting import wait_until
from tests.e2e.components import component
from tests.e2e.descheduling import PAST
from tests.e2e.planning import Lot, small
from tests.e2e.scenes import node_of
from tests.e2e.tied import recommended_v2


def measure(plans):
    figures, scene = plans.placing.figures, plans.scene
    for raw in plans.api.items("/api/v1/nodes"):
        figures.node(raw["metadata"]["name"], NodeUse(cpus=1, cpu=0.1, memory=2**28))
    for pod in scene.pods():
        figures.pod(PodLocation(scene.namespace, pod["metadata"]["name"], node_of(pod)), PodUse(cpu=0.02))
    # Pods count with their requests, which would fill the nodes, until a rate window and a step have passed.
    # The series are back-dated, but the bindings are not.
    rates = f'rate(container_cpu_usage_seconds_total{{namespace="{scene.namespace}"}}[1m] offset {80 + PAST}s)'
    wait_until(lambda: plans.placing.prometheus.query(rates), "the pods' rates", timeout=120, interval=1)


@pytest.mark.timeout(360)
def test_three_replicas_surge_two_at_a_time_for_a_pod_that_fills_their_node(plans, services):
    scene, policy = plans.scene, recommended_v2(plans)
    policy["eviction"]["readyFor"] = "8s"  # a wave's surges overlap on a slow machine too
    plans.rules = replace(plans.rules, workload=3)
    with component(services.plane, "surge"):
        extender = plans.launch_extender(policy)
        (freed,), (first, second) = scene.nodes(1, small()), scene.nodes(2, small("900m"))
        plans.lay_out(Lot(name="web", cpu="300m", nodes=[freed] * 3 + [first, second]))  # maxSurge is 25% of 5
        plans.keep("web", healthy=5)
        measure(plans)
        plans.serve(extender)
        descheduler = plans.plan_for(policy)

        plans.workload("large", 1, "960m")
        plan = plans.wait_end(timeout=120)

        assert plans.told_of(plan)[0] == "Completed", descheduler.program.tail(60)
        plans.wait_on("large", freed)
        plans.wait_released()
        surges = plans.judge().surges
        assert [one.end for one in surges] == ["evicted"] * 3
        assert max(sum(other.began <= one.began < other.ended for other in surges) for one in surges) == 2

"""The shipped preset and rights on a real API server: a pod moves only if that is known to be safe."""

from controlplane import objects
from controlplane.objects import PodShape
from controlplane.waiting import wait_until
from simulator.kube.objects import merged
from tests.e2e.components import component
from tests.e2e.placing import granted
from tests.e2e.scenes import node_of
from tests.e2e.surge_runs import policy

LOCAL = {"type": "NodePort", "clusterIP": None, "ports": [{"port": 80}], "externalTrafficPolicy": "Local"}
FLOATING = {"containers": [{"name": "main", "image": "registry.invalid/main:latest"}]}
REASONS = {"proxy": "node-traffic", "latest": "floating-tag", "invoices": "work-in-progress"}


def test_only_a_pinned_server_that_is_not_reached_through_its_node_leaves_a_tainted_node(scene, services):
    (source,) = scene.nodes(1)
    scene.create(merged(objects.service("proxy"), {"spec": LOCAL}))
    scene.deployment("proxy", 1, PodShape(probed=True))
    scene.server("latest", 1, PodShape(spec=FLOATING))
    scene.deployment("invoices", 1, PodShape(probed=True))
    (web,) = scene.server("web", 1)
    (spare,) = scene.nodes(1)
    scene.api.patch(f"/api/v1/nodes/{source}", {"spec": {"taints": [{"key": "reserved", "effect": "NoSchedule"}]}})
    # The node's limit would keep the others too.
    quick = policy(misplacedFor="0s", readyFor="1s", limits=[{"scope": "workload", "max": 1, "window": "10m"}])

    def reasons():
        decisions = services.report().get("lastRun", {}).get("decisions") or ()
        return {one["pod"].partition("/")[2].partition("-")[0]: one.get("rail") for one in decisions}

    rights = granted(scene.plane, "descheduler")
    with component(scene.plane, "surge"), services.descheduler(quick, kubeconfig=rights, interval="1s"):
        wait_until(lambda: scene.evicted() and reasons() == REASONS, "a move and three refusals", seen=services.report)

    assert scene.evicted() == [web["metadata"]["name"]]
    assert [*map(node_of, scene.wait_ready("web", 1))] == [spare]
    assert [node_of(pod) for app in REASONS for pod in scene.pods(app)] == [source] * len(REASONS)

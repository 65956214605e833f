"""The descheduler alone on a real control plane: the default scheduler's pods, no extender and no Prometheus."""

from controlplane.objects import PodShape
from controlplane.waiting import wait_until
from launching.cluster_objects import REPORTS
from policies.values.pods import MOVE_FOR_LOAD
from tests.e2e.scenes import Scene, is_ready, node_of
from tests.e2e.services import installed, without_load

TAINT = {"key": "example.com/reserved", "effect": "NoSchedule"}
APART = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "web"}}}


def test_one_run_moves_a_pod_off_a_tainted_node_and_removes_a_failed_pod(scene: Scene) -> None:
    scene.nodes(4)
    apart = {"affinity": {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [APART]}}}
    misplaced = scene.deployment("web", 3, PodShape(annotations={MOVE_FOR_LOAD: "true"}, spec=apart))[0]
    failed = scene.deployment("api", 1, PodShape(spec={"tolerations": [{"key": TAINT["key"], "operator": "Exists"}]}))[
        0
    ]
    names = [pod["metadata"]["name"] for pod in (misplaced, failed)]
    scene.api.patch(f"/api/v1/nodes/{node_of(misplaced)}", {"spec": {"taints": [TAINT]}})
    scene.api.patch(f"/api/v1/namespaces/{scene.namespace}/pods/{names[1]}/status", {"status": {"phase": "Failed"}})
    policy = without_load(
        scope={"namespaces": {"include": [scene.namespace]}},
        rules={"failedPods": {"olderThan": "0s"}},
        eviction={"minPodAge": "0s", "surge": {"enabled": False}},  # a surge takes more than one run
    )

    def web_has_left() -> bool:
        nodes = [node_of(pod) for pod in scene.pods("web") if is_ready(pod)]
        return len(nodes) == 3 and node_of(misplaced) not in nodes

    with installed(scene.plane) as services:
        cycle = services.cycle(policy)
        (report,) = scene.api.items(REPORTS)

    assert (cycle.code, sorted(scene.evicted())) == (0, sorted(names)), cycle.log
    assert [line["rule"] for line in cycle.printed["decisions"]] == ["nodeTaints", "failedPods"]
    assert report["status"]["state"] == "acting"
    wait_until(web_has_left, "the replacement to be Ready on another node")

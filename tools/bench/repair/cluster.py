"""Builds a layout on a real control plane, follows its pods, and keeps it busy with ordinary changes."""

import random
import time
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from typing import Final

from bench import population
from bench.repair.layout import NAMESPACES, Constraint, Workload, has_ssd, is_tainted, moves_needed, zone_of
from controlplane import configs, objects
from controlplane.api import Api
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from controlplane.objects import NodeShape, Object, PodShape
from controlplane.observer import ObservedEvent
from controlplane.waiting import wait_until
from launching import cluster_objects

START_SECONDS: Final = 5
PODS: Final = "/api/v1/pods"
# Heartbeats would be most of the control plane's work, and no node fails.
OPTIONS: Final = ControlPlaneOptions(
    controller_flags=("--node-monitor-grace-period=2h",), kwok_flags=("--node-lease-duration-seconds=1200",)
)
_ZONE: Final = "topology.kubernetes.io/zone"
_HOST: Final = "kubernetes.io/hostname"
_REQUIRED: Final = "requiredDuringSchedulingIgnoredDuringExecution"
_CHANGE_EVERY: Final = 2.0  # seconds
_FILL_TIMEOUT: Final = 900.0


def build_cluster(plane: ControlPlane, nodes: int, workloads: Sequence[Workload]) -> None:
    """Create the nodes and Deployments, bind the pods as the layout says, and only then start kube-scheduler."""
    cluster_objects.install(plane)
    wanted = sum(len(one.nodes) for one in workloads)
    controllers = plane.programs["kube-controller-manager"]
    with population.bulk_creator(plane) as creator:
        creator.each(NAMESPACES, lambda api, name: api.create("/api/v1/namespaces", {"metadata": {"name": name}}))
        creator.nodes(range(nodes), _node_shape)
        creator.each(workloads, lambda api, one: api.create(_deployments(one), _deployment(one)))
        wait_until(lambda: _count_pods(plane.admin) == wanted, "all pods", timeout=_FILL_TIMEOUT, interval=1.0)
        controllers.pause()  # so that each workload's status is written once, not once for each pod
        free = {one.name: iter(one.nodes) for one in workloads}
        creator.each([(pod, next(free[_app(pod)])) for pod in plane.admin.items(PODS)], _bind)
    population.wait_running(plane.admin, timeout=_FILL_TIMEOUT)
    controllers.resume()

    def available() -> int:
        return sum(one["status"].get("availableReplicas", 0) for one in plane.admin.items("/apis/apps/v1/deployments"))

    wait_until(lambda: available() == wanted, "all Deployments", timeout=_FILL_TIMEOUT, interval=10.0)
    plane.start_scheduler("kube-scheduler", configs.without_extender())


def _count_pods(api: Api) -> int:
    page = api.get(PODS, limit="1")
    return len(page["items"]) + int(page["metadata"].get("remainingItemCount", 0))


def _deployments(workload: Workload) -> str:
    return f"/apis/apps/v1/namespaces/{workload.namespace}/deployments"


def _path(pod: Object) -> str:
    return f"/api/v1/namespaces/{pod['metadata']['namespace']}/pods/{pod['metadata']['name']}"


def _node_shape(node: int) -> NodeShape:
    taints = ({"key": "example.com/repair", "effect": "NoSchedule"},) if is_tainted(node) else ()
    return NodeShape(zone=f"zone-{zone_of(node)}", labels={"disk": "ssd" if has_ssd(node) else "hdd"}, taints=taints)


def _deployment(workload: Workload) -> Object:
    shape = PodShape(cpu="400m", annotations=objects.starts_after(START_SECONDS), spec=_constraints(workload))
    made = objects.deployment(workload.name, len(workload.nodes), shape)
    made["spec"]["template"]["spec"]["containers"][0]["readinessProbe"] = {"tcpSocket": {"port": 8080}}
    return made


def _constraints(workload: Workload) -> Object:
    own = {"labelSelector": {"matchLabels": {"app": workload.name}}}
    # With matchLabelKeys, a rollout ends evenly spread. A tainted node is no domain.
    spread = own | {"maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule", "nodeTaintsPolicy": "Honor"}
    spread |= {"matchLabelKeys": ["pod-template-hash"]}
    ssd = {"matchExpressions": [{"key": "disk", "operator": "In", "values": ["ssd"]}]}
    specs: dict[Constraint, Object] = {
        Constraint.NONE: {},
        Constraint.SSD: {"affinity": {"nodeAffinity": {_REQUIRED: {"nodeSelectorTerms": [ssd]}}}},
        Constraint.APART: {"affinity": {"podAntiAffinity": {_REQUIRED: [own | {"topologyKey": _HOST}]}}},
        Constraint.ZONES: {"topologySpreadConstraints": [spread | {"topologyKey": _ZONE}]},
        Constraint.ZONES_AND_NODES: {
            "topologySpreadConstraints": [spread | {"topologyKey": key} for key in (_ZONE, _HOST)]
        },
    }
    return specs[workload.constraint]


def _bind(api: Api, placement: tuple[Object, int]) -> None:
    name, target = placement[0]["metadata"]["name"], {"kind": "Node", "name": population.node_name(placement[1])}
    api.create(f"{_path(placement[0])}/binding", {"kind": "Binding", "metadata": {"name": name}, "target": target})


def _app(pod: Object) -> str:
    return str(pod["metadata"]["labels"]["app"])


def _serves(pod: Object) -> bool:
    ready = any((one["type"], one["status"]) == ("Ready", "True") for one in pod["status"].get("conditions", ()))
    return ready and "deletionTimestamp" not in pod["metadata"]


def count_misplaced(workloads: Iterable[Workload], pods: Iterable[Object], *, nodes: int) -> int:
    """Count the pods that must still move, start or end before every workload is placed as it requires."""
    numbers = {population.node_name(number): number for number in range(nodes)}
    serving: dict[str, list[int]] = defaultdict(list)
    for pod in filter(_serves, pods):
        serving[_app(pod)].append(numbers[pod["spec"]["nodeName"]])
    return sum(max(moves_needed(one, serving[one.name]), len(serving[one.name]) - len(one.nodes)) for one in workloads)


def seconds_without_ready_pod(changes: Iterable[ObservedEvent], *, until: float) -> float:
    """Return the seconds for which a workload had no Ready pod, added up over all workloads."""
    serving: dict[str, set[str]] = defaultdict(set)
    down_since: dict[str, float] = {}
    seconds = 0.0
    for change in changes:
        app, name = _app(change.body), change.body["metadata"]["name"]
        if change.kind != "DELETED" and _serves(change.body):
            serving[app].add(name)
            seconds += change.at - down_since.pop(app, change.at)
        else:
            serving[app].discard(name)
            if not serving[app]:
                down_since.setdefault(app, change.at)
    return seconds + sum(until - since for since in down_since.values())


def churn(api: Api, workloads: Sequence[Workload], *, seconds: float, seed: int) -> int:
    """Roll out, scale or delete a pod of one workload after another, and return the number of changes.

    Workloads with a spread constraint are not scaled, because scaling down ignores spread and would break it.
    """
    chance, began = random.Random(seed), time.monotonic()  # noqa: S311  # a seeded benchmark
    changes = int(seconds / _CHANGE_EVERY)
    for number in range(changes):
        workload, kind = chance.choice(workloads), chance.choice(("rollout", "scale", "delete"))
        if kind == "delete":
            pod = api.items(f"/api/v1/namespaces/{workload.namespace}/pods", labelSelector=f"app={workload.name}")[0]
            api.delete(_path(pod))
        else:
            scaled: Mapping[str, object] = {"replicas": max(1, len(workload.nodes) + chance.choice((-1, 1, 2)))}
            rolled_out = {"template": {"metadata": {"annotations": {"example.com/release": str(number)}}}}
            spec = scaled if kind == "scale" and not workload.is_spread else rolled_out
            api.patch(f"{_deployments(workload)}/{workload.name}", {"spec": spec})
        time.sleep(max(0.0, began + (number + 1) * _CHANGE_EVERY - time.monotonic()))
    return changes

"""Builds a scene's nodes, Deployments and Services, and the policy that Bayplan runs with."""

from typing import Final

import yaml

from evaluation.spread.demand import OBJECTIVE_SECONDS
from evaluation.spread.scenes import NODE_CORES, Constraint, Scene, Workload, is_spot, zone_of
from simulator import cluster
from simulator.kube.objects import Raw

NAMESPACE: Final = "shop"
_HOST: Final = "kubernetes.io/hostname"
_ZONE: Final = "topology.kubernetes.io/zone"
_CAPACITY_TYPE: Final = "capacity-type"
_READINESS_PROBE: Final = {"tcpSocket": {"port": 8080}, "initialDelaySeconds": 5}


def policy_text(scene: Scene) -> str:
    """Return the shipped preset, enforced on the cluster's own scheduler as in the layout `control-plane-host`."""
    policy = {
        "preset": "recommended-v2",
        "enforce": [NAMESPACE],
        "scope": {"schedulerNames": ["default-scheduler"], "enrolment": False},
        "signals": {"source": scene.source},
    }
    return yaml.safe_dump(policy)


def node(scene: Scene, name: str) -> Raw:
    """Return a node with 1 GiB for each core, which is also what pods request."""
    manifest = cluster.node(name, cores=NODE_CORES, gigabytes=NODE_CORES)
    labels = {_ZONE: zone_of(name), _CAPACITY_TYPE: "spot" if is_spot(name) else "on-demand"}
    taints = []
    if scene.constraint is Constraint.TAINT and not is_spot(name):
        taints.append({"key": "on-demand", "effect": "PreferNoSchedule"})
    manifest["metadata"]["labels"] |= labels
    return manifest | {"spec": {"taints": taints}}


def deployment(workload: Workload) -> Raw:
    """Return a workload's Deployment."""
    annotations = {}
    if workload.has_objective:
        annotations["bayplan.dev/latency"] = f"p99 <= {1000 * OBJECTIVE_SECONDS:.0f}ms"
    manifest = cluster.deployment(
        workload.name,
        namespace=NAMESPACE,
        replicas=workload.replicas,
        cores=workload.request,
        annotations=annotations,
        spec=_constraint_fields(workload),
    )
    manifest["spec"]["template"]["spec"]["containers"][0]["readinessProbe"] = dict(_READINESS_PROBE)
    return manifest


def service(workload: Workload) -> Raw:
    """Return a workload's Service, which makes it a server that may move."""
    return cluster.service(workload.name, namespace=NAMESPACE)


def _constraint_fields(workload: Workload) -> Raw:
    own_pods = {"matchLabels": {"app": workload.name}}
    match workload.constraint:
        case Constraint.SPREAD:
            spread = {
                "maxSkew": 1,
                "whenUnsatisfiable": "ScheduleAnyway",
                "labelSelector": own_pods,
                "matchLabelKeys": ["pod-template-hash"],
            }
            return {"topologySpreadConstraints": [spread | {"topologyKey": key} for key in (_ZONE, _HOST)]}
        case Constraint.ANTI_AFFINITY:
            term = {"weight": 100, "podAffinityTerm": {"topologyKey": _HOST, "labelSelector": own_pods}}
            return _preferred("podAntiAffinity", [term])
        case Constraint.NODE_AFFINITY:
            return _preferred("nodeAffinity", [_capacity_term("spot", 100), _capacity_term("on-demand", 50)])
        case Constraint.NONE | Constraint.TAINT:
            return {}


def _preferred(kind: str, terms: list[Raw]) -> Raw:
    return {"affinity": {kind: {"preferredDuringSchedulingIgnoredDuringExecution": terms}}}


def _capacity_term(capacity_type: str, weight: int) -> Raw:
    expression = {"key": _CAPACITY_TYPE, "operator": "In", "values": [capacity_type]}
    return {"weight": weight, "preference": {"matchExpressions": [expression]}}

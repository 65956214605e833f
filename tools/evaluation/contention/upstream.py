"""Compares the restated LowNodeUtilization with the real descheduler on a control plane with KWOK.

Only utilization by requests can be compared, as KWOK's pods use nothing.
"""

import random
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import Final

import yaml

from bench.peer import ensure_peer
from controlplane import build, objects
from controlplane.cluster import ControlPlane, ControlPlaneOptions
from evaluation.contention.low_node_utilization import LowNodeUtilization
from evaluation.contention.model import MACHINE, SERVICES
from evaluation.contention.variants import BALANCERS
from evaluation.experiments import Experiment, ExperimentRun, Figures

_NODES: Final = 8


def compare(run: ExperimentRun) -> Figures:
    """Let both deschedulers balance random clusters once; count the clusters in which they evict the same pods."""
    binary, chance = ensure_peer(), random.Random(run.seed)  # noqa: S311  # repeatable
    balancers = [one.balancer for one in BALANCERS.values() if one.balancer and not one.balancer.by_use]
    same = evictions = 0
    with ControlPlane(build.ensure(), ControlPlaneOptions(controllers=False)) as plane:
        for number in range(int(run.settings["clusters"])):
            pool, balancer = f"pool-{number}", balancers[number % len(balancers)]
            nodes = _populate(plane, pool, chance)
            real = _real_victims(plane, binary, pool, balancer)
            same += balancer.victims(_with_ties_as(real, nodes)) == real
            evictions += len(real)
    return {"same": same, "evictions": evictions}


def _populate(plane: ControlPlane, pool: str, chance: random.Random) -> dict[str, dict[str, float]]:
    """Create a pool of unevenly filled nodes; return each pod's percentage of its node."""
    plane.admin.create("/api/v1/namespaces", {"metadata": {"name": pool}})
    shape = objects.NodeShape(cpu=f"{MACHINE.cores:g}", labels={"pool": pool})
    owner = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": pool, "uid": pool, "controller": True}
    nodes: dict[str, dict[str, float]] = {name: {} for name in plane.add_nodes(_NODES, prefix=pool, shape=shape)}
    for node, pods in nodes.items():
        free = chance.uniform(2, MACHINE.cores)
        while (cores := chance.choice(SERVICES).cores) <= free:
            name = f"{node}-{len(pods)}"
            pod = objects.pod(name, objects.PodShape(cpu=str(cores), memory=f"{cores}Gi", spec={"nodeName": node}))
            pod["metadata"]["ownerReferences"] = [owner]
            plane.admin.create(objects.collection(pod, pool), pod)
            pods[name] = 100 * cores / MACHINE.cores
            free -= cores
    return nodes


def _real_victims(plane: ControlPlane, binary: Path, pool: str, balancer: LowNodeUtilization) -> list[str]:
    arguments = {
        "thresholds": {"cpu": balancer.low},
        "targetThresholds": {"cpu": balancer.high},
        "useDeviationThresholds": balancer.deviation,
    }
    profile = {
        "name": "balance",
        "pluginConfig": [{"name": "LowNodeUtilization", "args": arguments}],
        "plugins": {"balance": {"enabled": ["LowNodeUtilization"]}},
    }
    head = {"apiVersion": "descheduler/v1alpha2", "kind": "DeschedulerPolicy", "nodeSelector": f"pool={pool}"}
    policy = plane.run.write(f"{pool}.yaml", yaml.safe_dump({**head, "profiles": [profile]}))
    flags = [f"--kubeconfig={plane.admin_kubeconfig}", f"--policy-config-file={policy}", "--secure-port=0"]
    subprocess.run([binary, *flags], check=True, capture_output=True, timeout=120)  # noqa: S603  # our own arguments
    return [request.name for request in plane.audit.evictions(namespace=pool) if request.granted]


def _with_ties_as(real: list[str], nodes: Mapping[str, Mapping[str, float]]) -> dict[str, dict[str, float]]:
    """Order nodes and pods as the real descheduler took them, since its order among equals is arbitrary."""

    def rank(pod: str) -> int:
        return real.index(pod) if pod in real else len(real)

    ordered = sorted(nodes, key=lambda node: min(map(rank, nodes[node]), default=len(real)))
    return {node: {pod: nodes[node][pod] for pod in sorted(nodes[node], key=rank)} for node in ordered}


UPSTREAM: Final = Experiment(
    name="balancers-upstream",
    runs=[ExperimentRun(settings={"clusters": 21}, seed=1, cost=30)],
    measure=compare,
    optional=True,  # it builds a control plane and the descheduler
)

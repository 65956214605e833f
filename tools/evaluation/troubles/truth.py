"""What pods truly want and get, and which nodes are truly at risk. Nothing here asks Bayplan."""

from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import override

import numpy as np

from evaluation.spread.decisions import DecisionRecorder
from evaluation.spread.demand import DailyDemand
from evaluation.spread.risks import Risks
from evaluation.spread.scenes import NODE_CORES, Workload
from evaluation.troubles.scenes import TroubledScene
from simulator.cluster import SimulatedCluster
from simulator.kube.server import ApiServer
from simulator.kube.store import StoreChange
from simulator.kube.writes import PODS, Writer
from simulator.loads import Profile
from simulator.samples import ScrapeTargets, running


@dataclass(kw_only=True)
class HungryDemand(DailyDemand):
    """The workloads in `wants` want that many cores, which is more than they are entitled to."""

    wants: Mapping[str, float]

    @override
    def of(self, pod: str, app: str, moment: float) -> Profile:
        usual = super().of(pod, app, moment)
        return replace(usual, cores=self.wants.get(app, usual.cores))


def cores_got_and_wanted(cluster: SimulatedCluster, demand: HungryDemand) -> tuple[float, float]:
    """Return the cores that all Deployments get now, and those that they want."""
    server = cluster.server
    nodes = [node["metadata"]["name"] for node in server.peek("nodes")]
    targets = ScrapeTargets(nodes, running(server.peek("pods")))
    wants = np.array([demand.of(pod.name, pod.app, cluster.clock.now()).cores for pod in targets.pods])
    shared = cluster.scraper.cpu.share(targets, wants, cores=NODE_CORES)
    shares = defaultdict(list)
    for pod, pod_got, pod_wants in zip(targets.pods, shared.got.tolist(), wants.tolist(), strict=True):
        shares[pod.app].append(pod_got / pod_wants)

    got = wanted = 0.0
    for deployment in server.peek("deployments"):
        app = deployment["metadata"]["name"]
        replicas = deployment["spec"]["replicas"]
        cores = demand.wants.get(app, demand.peak_usage[app])
        got += cores * sum(sorted(shares[app], reverse=True)[:replicas])
        wanted += cores * replicas
    return got, wanted


class TroubledRisks(Risks):
    """A node whose CPU is stolen, or that starts no pod, is at risk at any load."""

    def __init__(self, server: ApiServer, demand: DailyDemand, scene: TroubledScene) -> None:
        super().__init__(server, demand)
        self._faulty = scene.broken.union(scene.stolen)
        self.was_any_node_at_risk |= bool(self._faulty)

    @override
    def at_risk_with(self, workload: Workload, *, pod: str) -> frozenset[str]:
        return super().at_risk_with(workload, pod=pod) | self._faulty

    @override
    def at_risk_now(self) -> frozenset[str]:
        return super().at_risk_now() | self._faulty


class UnsteeredRecorder(DecisionRecorder):
    """Compares each placement with that of the pod as its owner wrote it. A Job has no spread, and is left out."""

    @override
    def react(self, change: StoreChange, writer: Writer) -> None:
        if change.kind is PODS and (pod := change.before):
            # No workload has an affinity of its own, so any is the webhook's.
            spec = {key: value for key, value in pod["spec"].items() if key != "affinity"}
            is_of_job = spec.get("restartPolicy") == "Never"
            change = replace(change, before=None if is_of_job else pod | {"spec": spec})
        super().react(change, writer)

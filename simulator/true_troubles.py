"""Adds to the page what only the load model knows. Metrics lag behind it, and without Bayplan nobody reads latency."""

import threading
from collections.abc import Mapping

from extender.page.timeline import Json
from policies.model.policy import Policy
from policies.objectives.latency_objectives import WorkloadObjective, find_objectives
from policies.values.formatting import format_milliseconds, format_share
from policies.values.service_states import ServiceState
from simulator.cluster import SimulatedCluster
from simulator.kube.server import NonBlockingApi
from simulator.loads import NodeDemand
from simulator.prometheus import contentions
from simulator.samples import running
from sources.kube.informers import ClusterWatch, WatchSettings
from sources.kube.listing import CONTROLLERS, NODES, PODS


class TrueTroubles:
    """Finds missed objectives and overloaded nodes. The page shows a line only if no measurement says the same."""

    def __init__(self, cluster: SimulatedCluster, policy: Policy, *, installed: bool) -> None:
        self._cluster = cluster
        self._policy = policy
        self._installed = installed
        settings = WatchSettings(kinds=(NODES, *CONTROLLERS.values(), PODS), clock=cluster.clock)
        self._watch = ClusterWatch(NonBlockingApi(cluster.server, "page"), settings=settings)

    def add_to(self, frame: Json) -> None:
        """Add the troubles of this moment. A replay has no load model, and so has none."""
        cluster = self._cluster
        if cluster.scraper.replayed is not None:
            return
        pods = running(cluster.server.peek("pods"))
        demands = cluster.scraper.demands(pods, cluster.clock.now())
        latencies = {pod.name: demand.latency for pod, demand in zip(pods, demands, strict=True) if demand.latency}
        self._add_misses(frame, latencies)
        for node, demand in contentions(pods, demands, cluster.machine).items():
            if overload := _describe_overload(demand, cpu_limit=1 - self._policy.buoyancy.filter_below):
                message = f"{node} is overloaded: its pods want {overload}. Its measured load does not show that yet."
                frame["troubles"].append({"kind": "node", "name": node, "message": message})

    def _add_misses(self, frame: Json, latencies: Mapping[str, float]) -> None:
        self._watch.step(threading.Event())
        reported = (frame["objectives"] or {}).get("services", ())
        missed = {service["name"] for service in reported if service["state"] == ServiceState.MISSED}
        lag = " Bayplan's last measurement does not show that." if self._installed else ""
        for name, service in find_objectives(self._watch.snapshot(), self._policy).items():
            if miss := _describe_miss(service, latencies):
                missed.add(name)
                message = f"{name} misses its objective ({miss}).{lag}"
                frame["troubles"].append({"kind": "objective", "name": name, "message": message})
            if miss is not None:
                frame["summary"]["missed"] = len(missed)
            elif not self._installed:
                frame["warnings"].append(f"In this run, nothing measures the objective of {name}.")


def _describe_miss(service: WorkloadObjective, latencies: Mapping[str, float]) -> str | None:
    """Return a text like `p99 390 ms against 250`. It is empty if the objective is met, and None if that is unknown."""
    objective = service.latency
    slowest = max(filter(latencies.__contains__, service.pods), key=latencies.__getitem__, default=None)
    if slowest is None or objective is None or not objective.percentile:
        return None
    if latencies[slowest] <= objective.at_most:
        return ""
    latency, limit = map(format_milliseconds, (latencies[slowest], objective.at_most))
    where = ", in a pod that is terminating" if service.pods[slowest].terminating else ""
    return f"p{objective.percentile:g} {latency} ms against {limit}{where}"


def _describe_overload(demand: NodeDemand, *, cpu_limit: float) -> str | None:
    wanted = ("CPU", demand.cpu, cpu_limit), ("cache", demand.cache, 1), ("memory bandwidth", demand.bandwidth, 1)
    return next((f"{format_share(share)} of its {name}" for name, share, limit in wanted if share > limit), None)

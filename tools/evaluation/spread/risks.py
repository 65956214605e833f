"""Says which nodes are at risk, from the simulation's true load and latency. It never asks Bayplan."""

from collections import defaultdict, deque
from typing import Final

from evaluation.spread.demand import OBJECTIVE_SECONDS, DailyDemand, latency_at
from evaluation.spread.scenes import NODE_CORES, Workload
from simulator.kube.server import ApiServer

_OVERLOAD: Final = 0.9
# Samples have a noise of 5%, so nobody can tell a node this close to a limit from one that is over it.
_MARGIN: Final = 0.05
_SAMPLE_SECONDS: Final = 10
# A rate covers a minute and arrives late, so load that has just ended is still a fair reason.
_REMEMBERED_SAMPLES: Final = 12


class Risks:
    """Follows each node's true load at the daily peak, as a share of its CPU."""

    def __init__(self, server: ApiServer, demand: DailyDemand) -> None:
        self._server = server
        self._demand = demand
        self._recent_loads: deque[dict[str, float]] = deque(maxlen=_REMEMBERED_SAMPLES)
        self._recently_at_risk: deque[set[str]] = deque(maxlen=_REMEMBERED_SAMPLES)
        self.was_any_node_at_risk = False
        self._sample()

    def at_risk_with(self, workload: Workload, *, pod: str) -> frozenset[str]:
        """Return the nodes that a workload's new pod would overload, or where it would miss its objective."""
        cores = self._demand.peak_usage[workload.name]
        if workload.is_new:  # without a history, its request is all that anybody knows
            cores = max(cores, workload.request)

        nodes = set()
        other_pods = _residents(self._server, self._demand, without=pod)
        for loads in (*self._recent_loads, _loads(other_pods, self._demand)):
            for node, load in loads.items():
                if _is_too_busy(load + cores / NODE_CORES, has_objective=workload.has_objective):
                    nodes.add(node)
        self.was_any_node_at_risk |= bool(nodes)
        return frozenset(nodes)

    def at_risk_now(self) -> frozenset[str]:
        """Return the nodes that are overloaded, or where a pod that runs there misses its objective."""
        return frozenset().union(*self._recently_at_risk)

    def _sample(self) -> None:
        residents = _residents(self._server, self._demand)
        loads = _loads(residents, self._demand)
        at_risk = set()
        for node, workloads in residents.items():
            has_objective = any(workload.has_objective for workload in workloads)
            if _is_too_busy(loads[node], has_objective=has_objective):
                at_risk.add(node)

        self._recent_loads.append(loads)
        self._recently_at_risk.append(at_risk)
        self.was_any_node_at_risk |= bool(at_risk)
        self._server.clock.call_after(_SAMPLE_SECONDS, self._sample)


def count_overloaded_nodes(server: ApiServer, demand: DailyDemand) -> int:
    """Return how many nodes are truly overloaded now, without any margin."""
    share = demand.share_of_peak(server.clock.now())
    peak_loads = _loads(_residents(server, demand), demand)
    return sum(share * load > _OVERLOAD for load in peak_loads.values())


def _residents(server: ApiServer, demand: DailyDemand, *, without: str = "") -> dict[str, list[Workload]]:
    """Return the workload of each pod, by node. A terminating pod counts, because it still uses CPU."""
    residents = defaultdict(list)
    for pod in server.peek("pods"):
        workload = demand.workloads.get(pod["metadata"].get("labels", {}).get("app", ""))
        node = pod["spec"].get("nodeName")
        if workload and node and pod["metadata"]["name"] != without:
            residents[node].append(workload)
    return residents


def _loads(residents: dict[str, list[Workload]], demand: DailyDemand) -> dict[str, float]:
    return {
        node: sum(demand.peak_usage[workload.name] for workload in workloads) / NODE_CORES
        for node, workloads in residents.items()
    }


def _is_too_busy(load: float, *, has_objective: bool) -> bool:
    if load + _MARGIN > _OVERLOAD:
        return True
    return has_objective and latency_at(load + _MARGIN) > OBJECTIVE_SECONDS

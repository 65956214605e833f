"""Finds out whether a quiet node's pressure comes from the pods' own limits, or from a node that starves its pods."""

from collections.abc import Callable
from typing import Final

from descheduler.cycle.state import CycleState, traced_pods
from policies.eviction.verdict.working_nodes import stalled_nodes
from policies.values.pods import lowest_cpu_limit
from sources.signals.reader import Inventory, PodPressureReader, SignalReader

_MOST_PODS: Final = 100  # few enough to be queried by name; the other nodes stay last resorts
_LONG_WAITS: Final = 0.2  # share of time; arbitrary


def find_starving_nodes(state: CycleState, open_reader: Callable[[Inventory], SignalReader]) -> frozenset[str]:
    """Return the stalled nodes on which a pod waits that has no CPU limit, although a neighbour has one."""
    if state.analysis is None:
        return frozenset()
    residents = map(state.analysis.bound_pods.on, sorted(stalled_nodes(state.standings) - state.recovering))
    doubtful = (pods for pods in residents if any(map(lowest_cpu_limit, pods)))
    witnesses = [pod for pods in doubtful for pod in pods if not lowest_cpu_limit(pod)][:_MOST_PODS]
    if not witnesses or not isinstance(reader := open_reader(traced_pods(witnesses, state)), PodPressureReader):
        return frozenset()
    waits = reader.pod_pressure(state.cluster.now, span=0.0).use
    return frozenset(pod.node or "" for pod in witnesses if (waits.newest(str(pod)) or 0.0) >= _LONG_WAITS)

"""Decides for how long services that miss their objectives hold consolidation up.

A team controls its own metrics, so each namespace has an allowance. The limits of its services apply beyond that.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from itertools import filterfalse
from typing import Final, NamedTuple

from policies.consolidation.immovable import goes_with_node
from policies.consolidation.reopening import pods_that_fit
from policies.eviction.context import EvictionContext
from policies.scope import service_of, workload_of
from policies.values.cluster import Cluster
from policies.values.handover import OpenCause
from policies.values.pods import Pod
from policies.values.tolerances import Tolerances

_ALLOWANCE: Final = 3600.0  # seconds in each period, quiet times included
_PERIOD: Final = 6 * 3600.0
_CURED_WITHIN: Final = 180.0  # seconds; an autoscaler leaves an empty node for longer


class Miss(NamedTuple):
    """A pod that misses its objective because of its node, and the pods whose move might cure that."""

    pod: Pod
    movers: tuple[Pod, ...]


def find_misses(cluster: Cluster, known: Tolerances, use: Mapping[str, float]) -> Iterator[Miss]:
    """Yield the replicas that miss for load, taken to be those at the highest CPU `use`, or on a suspect node."""
    suspects = {node for node, until in known.suspects.items() if until > cluster.now}
    replicas: dict[str, list[Pod]] = {
        name: [] for name, service in known.services.items() if service.crowded or (service.missing and suspects)
    }
    if not replicas:
        return
    pods_on: dict[str | None, list[Pod]] = defaultdict(list)
    for pod in cluster.pods.values():
        if pod.node in use and not (pod.ended or pod.terminating):
            pods_on[pod.node].append(pod)
            if (name := service_of(pod, known)) in replicas:
                replicas[name].append(pod)
    for name, pods in replicas.items():
        pods.sort(key=lambda pod: (-use[pod.node or ""], pod.name))
        crowded = known.services[name].crowded
        yield from (Miss(pod, tuple(filterfalse(goes_with_node, pods_on[pod.node]))) for pod in pods[:crowded])
        yield from (Miss(pod, (pod,)) for pod in pods[crowded:] if pod.node in suspects)


def pod_that_needs(node: str, misses: Iterable[Miss], context: EvictionContext) -> Pod | None:
    """Return a pod that misses on another node, if a move to this closed one might cure such a miss."""
    others = [miss for miss in misses if miss.pod.node != node]
    if not others:
        return None
    movers = {pod.uid for miss in others for pod in miss.movers}
    fitting = pods_that_fit(context.cluster, context.policy, [node], stranded=movers)
    return others[0].pod if any(opening.cause is OpenCause.HOT_NODE for *_, opening in fitting) else None


class _Account(NamedTuple):
    opened: float
    spent: float
    last: float


@dataclass(slots=True)
class MissTracker:
    """The misses that count now, and those of them that moves have failed to cure. A new leader starts afresh."""

    counted: tuple[Miss, ...] = ()
    uncured: tuple[Miss, ...] = ()
    _since: dict[str, float] = field(default_factory=dict)
    _accounts: dict[str, _Account] = field(default_factory=dict)

    def record(self, misses: Iterable[Miss], *, now: float, quiet_for: float) -> None:
        """Take a cycle's misses. Each is followed by a quiet time, for which its namespace pays too."""
        misses = [miss for miss in misses if miss.movers]
        accounts = {name: account for name, account in self._accounts.items() if now - account.opened < _PERIOD}
        for name in {miss.pod.namespace for miss in misses}:
            opened, spent, last = accounts.get(name, _Account(now, 0.0, now))
            accounts[name] = _Account(opened, spent + min(now - last, quiet_for + _CURED_WITHIN), now)
        self._accounts = accounts
        self._since = {name: self._since.get(name, now) for name in (workload_of(miss.pod) for miss in misses)}
        self.counted = tuple(miss for miss in misses if accounts[miss.pod.namespace].spent < _ALLOWANCE)
        self.uncured = tuple(miss for miss in self.counted if now - self._since[workload_of(miss.pod)] >= _CURED_WITHIN)

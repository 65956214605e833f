"""Finds the nodes that slow services down although their CPU is not busy.

If several services are slow on a node, it becomes a suspect, and they leave it. One slow service is only a hint: other
services then choose that node last.

A suspicion ends after three hours, or once two services are well on the node and none misses. A hint ends when every
replica there meets its objective, or an hour after the slow one has left.
"""

import math
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final

from policies.rules.objectives.replicas import Replica, unexplained_misses
from policies.values.cluster import Cluster
from policies.values.tolerances import SHARED_UP_TO, Service, Tolerances

_FAR_WITHIN: Final = 0.1  # of a node; a small miss closer to the limit shows that this is too high
_SEVERAL: Final = 2  # services
_SUSPECT_AFTER: Final = 120.0  # seconds, on top of the soft limit's own wait
_SUSPECT_FOR: Final = 3 * 3600.0
_MOST_SUSPECT: Final = 0.1  # of the nodes; more point to a cause that they share
_HINT_FOR: Final = 3600.0  # seconds; the slow pod may leave, but the node stays as it is

type _ReplicasByService = Mapping[str, Sequence[Replica]]


def with_slow_nodes(
    known: Tolerances, replicas: _ReplicasByService, cluster: Cluster, *, usable: Collection[str]
) -> Tolerances:
    """Return what is known after one more look at the nodes. Only misses on `usable` nodes count."""
    slow, recovered = _judge_nodes(known.services, replicas)
    now = cluster.now
    slow_since = {node: min(now, known.slow_since.get(node, now)) for node in sorted(slow) if node in usable}
    suspects = _still_valid(known.suspects, cluster, recovered=recovered)
    for node in sorted(slow_since, key=slow_since.__getitem__):
        has_place = node in suspects or len(suspects) < math.ceil(_MOST_SUSPECT * len(cluster.nodes))
        if has_place and now - slow_since[node] >= _SUSPECT_AFTER:
            suspects[node] = now + _SUSPECT_FOR
    hints = _hints(known, replicas, cluster, usable=usable)
    return replace(known, suspects=suspects, slow_since=slow_since, slow_for_one=hints)


def _still_valid(until_by_node: Mapping[str, float], cluster: Cluster, *, recovered: set[str]) -> dict[str, float]:
    return {
        node: until
        for node, until in until_by_node.items()
        if until > cluster.now and node in cluster.nodes and node not in recovered
    }


def _hints(
    known: Tolerances, replicas: _ReplicasByService, cluster: Cluster, *, usable: Collection[str]
) -> dict[str, float]:
    """Return until when each node is chosen last. That ends early if every replica on it meets its objective."""
    measured = [replica for siblings in replicas.values() for replica in siblings]
    recovered = {replica.node for replica in measured} - {replica.node for replica in measured if replica.misses}
    hints = _still_valid(known.slow_for_one, cluster, recovered=recovered)
    for name, service in known.services.items():
        slow_nodes = {replica.node for replica in _slow_without_load(replicas.get(name, ()), service)}
        # A service that is slow on several such nodes is more likely slow by itself.
        if len(slow_nodes) == 1:
            hints |= {node: cluster.now + _HINT_FOR for node in slow_nodes if node in usable}
    return hints


def _slow_without_load(replicas: Sequence[Replica], service: Service) -> Iterator[Replica]:
    unexplained = unexplained_misses(replicas, service.curve)
    for replica in replicas:
        is_far_slower = replica.pod.uid in unexplained and replica.is_far_slower_than_usual(service.curve)
        if is_far_slower or (replica.misses and replica.use <= SHARED_UP_TO):
            yield replica


def _judge_nodes(services: Mapping[str, Service], replicas: _ReplicasByService) -> tuple[set[str], set[str]]:
    """Return the nodes that look slow, and those that clearly are not.

    A node looks slow if several services, and half of those that should be well there, miss there but not everywhere.
    A team controls its own metrics, so one namespace cannot outvote another.
    """
    witnesses = Counter[str]()
    accusers = Counter[str]()
    nodes_with_misses = set[str]()
    accusing_teams = defaultdict[str, set[str]](set)
    content_teams = defaultdict[str, set[str]](set)
    for name, service in services.items():
        siblings = replicas.get(name, ())
        for replica in siblings:
            if replica.misses:
                nodes_with_misses.add(replica.node)
            else:
                content_teams[replica.node].add(replica.pod.namespace)
        witnesses.update({replica.node for replica in _within_limit(siblings, service)})
        for node in _accused_nodes(siblings, service):
            accusers[node] += 1
            accusing_teams[node].add(name.partition("/")[0])

    disputed = {node for node, teams in accusing_teams.items() if len(teams) == 1 and content_teams[node] - teams}
    slow = {node for node, count in accusers.items() if count >= max(_SEVERAL, witnesses[node] / 2)}
    recovered = {node for node, count in witnesses.items() if count >= _SEVERAL and node not in nodes_with_misses}
    return slow - disputed, recovered


def _within_limit(replicas: Sequence[Replica], service: Service) -> list[Replica]:
    """Return the replicas that should meet their objective, by their nodes' load."""
    if service.tolerates is None:
        return []
    return [replica for replica in replicas if not replica.is_over(service.tolerates)]


def _accused_nodes(replicas: Sequence[Replica], service: Service) -> set[str]:
    """Return the nodes on which a service keeps missing although it should not, unless that is so on most nodes."""
    within = _within_limit(replicas, service)
    slow_nodes = {replica.node for replica in within if replica.misses}
    if not slow_nodes:
        return set()
    is_on_one_node = len({replica.node for replica in replicas}) == 1
    is_minority = 2 * len(slow_nodes) <= len({replica.node for replica in within}) + 1
    if not is_on_one_node and (not is_minority or all(replica.misses for replica in replicas)):
        return set()

    unexplained = unexplained_misses(replicas, service.curve)
    far_below_limit = (service.tolerates or 0.0) - _FAR_WITHIN
    return {
        replica.node
        for replica in within
        if replica.lasting and replica.is_slower_than_usual(service.curve)
        if replica.use < far_below_limit or replica.pod.uid in unexplained
    }

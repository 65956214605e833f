"""Makes a pod's own load follow it to its replacement, since moving a busy pod does not make its work go away."""

from collections import defaultdict
from dataclasses import dataclass, field

from policies.values.workload_kinds import find_mark
from simulator.cluster import SimulatedCluster
from simulator.controllers.replicas import is_active
from simulator.kube.objects import Raw
from simulator.kube.store import StoreChange, controller_of, key_of
from simulator.kube.writes import PODS


@dataclass(slots=True, eq=False)
class Shard:
    """The work of one replica. `pod` does it, or did it last.

    `copies` has the active pods that are there for it, oldest first, each with whether its ReplicaSet counts it.
    """

    pod: str
    copies: dict[str, bool] = field(default_factory=dict)


class Shards:
    """Hands the extra demand and memory of a Deployment's pod to its replacement, once that pod is told to stop.

    Pods are given as `namespace/name`. Rollouts are not followed.
    """

    def __init__(self, cluster: SimulatedCluster) -> None:
        self._cluster = cluster
        self._shards: dict[str, Shard] = {}  # by active pod
        self._vacant: defaultdict[str, dict[Shard, None]] = defaultdict(dict)  # by workload, the latest last
        self._doubled: defaultdict[str, dict[Shard, None]] = defaultdict(dict)
        for pod in cluster.server.peek("pods"):
            self._follow(pod, active=is_active(pod))
        cluster.server.join(self)

    def of(self, pod: str) -> Shard:
        """Return the shard of an active pod."""
        return self._shards[pod]

    def react(self, change: StoreChange, writer: object) -> None:  # noqa: ARG002  # the controller protocol
        """Follow the pods as they come, go, and leave or rejoin their ReplicaSets."""
        if change.kind is PODS:
            self._follow(change.now, active=change.type != "DELETED" and is_active(change.now))

    def _follow(self, pod: Raw, *, active: bool) -> None:
        name = "/".join(key_of(pod))
        metadata = pod["metadata"]
        labels = metadata.get("labels") or {}
        workload = f"{metadata['namespace']}/{labels.get('app')}"
        if active:
            shard = self._shards.get(name) or next(reversed(self._vacant[workload]), None) or Shard(name)
            self._shards[name] = shard
            shard.copies[name] = controller_of(pod) is not None and not find_mark(labels)
        elif name in self._shards:
            shard = self._shards.pop(name)
            del shard.copies[name]
            if not any(shard.copies.values()) and (donor := next(iter(self._doubled[workload]), None)):
                # After an undone surge, the ReplicaSet has deleted this sibling and kept the replacement.
                spare, counted = donor.copies.popitem()
                self._shards[spare] = shard
                shard.copies[spare] = counted
                self._update(donor, workload)
        else:
            return
        self._update(shard, workload)

    def _update(self, shard: Shard, workload: str) -> None:
        counted = sum(shard.copies.values())
        for listed, belongs in ((self._vacant[workload], counted == 0), (self._doubled[workload], counted > 1)):
            if belongs:
                listed[shard] = None
            else:
                listed.pop(shard, None)
        before = shard.pod
        shard.pod = next(iter(shard.copies), shard.pod)
        demand = self._cluster.loads.surges
        growth = self._cluster.memory.growth
        if shard.pod != before and before in demand:
            demand[shard.pod] = demand.pop(before)
        if shard.pod != before and before in growth:
            growth[shard.pod] = growth.pop(before)

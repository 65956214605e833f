"""Gives the replicas of a workload different loads, as shards or sticky sessions do."""

import random
from collections import defaultdict
from collections.abc import Iterable
from itertools import chain, count
from typing import Final

from controlplane.observer import Key, is_active_pod, replica_set_of
from evaluation.stage import Stage, app_of
from simulator.kube.objects import Raw
from simulator.kube.store import StoreChange, key_of
from simulator.kube.writes import PODS
from simulator.loads import Profile

_FACTORS: Final = (0.25, 0.5, 1.0, 2.25)  # of a workload's usual load; their mean is 1


class UnevenReplicas:
    """Each pod of these Deployments serves a shard with a load of its own, which its replacement takes over.

    During a surge both copies bear that load.
    """

    def __init__(self, stage: Stage, apps: Iterable[str], dice: random.Random) -> None:
        self._loads = loads = stage.cluster.loads
        self._extra = {
            app: [loads.profiles[app].cores * (factor - 1) for factor in dice.sample(_FACTORS, len(_FACTORS))]
            for app in apps
        }
        self._shards: dict[str, int] = {}  # by pod, like the next
        self._owners: dict[str, Key] = {}  # only while the ReplicaSet counts the pod
        self._vacated: defaultdict[Key, list[int]] = defaultdict(list)
        for pod in stage.pods():
            self._follow(pod, gone=False)
        stage.server.join(self)

    def react(self, change: StoreChange, writer: object) -> None:  # noqa: ARG002  # the controller protocol
        """Follow the pods as they come, go, and leave or rejoin their ReplicaSets."""
        if change.kind is PODS:
            self._follow(change.now, gone=change.type == "DELETED")

    def _follow(self, pod: Raw, *, gone: bool) -> None:
        if (extra := self._extra.get(app_of(pod))) is None:
            return
        name, owner = "/".join(key_of(pod)), replica_set_of(pod)
        if gone or owner is None or not is_active_pod(pod):
            if name in self._owners:
                self._vacated[self._owners.pop(name)].append(self._shards[name])
            return
        if name not in self._shards:
            served = {self._shards[other] for other, its in self._owners.items() if its == owner}
            shard = next(one for one in chain(reversed(self._vacated[owner]), count()) if one not in served)
            self._shards[name] = shard
            self._loads.surges[name] = Profile(cores=extra[shard % len(extra)], cache=0, bandwidth=0)
        self._owners[name] = owner

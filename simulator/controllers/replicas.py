"""Counts of each controller's pods, kept up to date write by write.

The workload controllers react to every change of a pod. With these counts, a reaction costs the same for any number of
replicas.
"""

from collections import Counter, defaultdict
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Final

from policies.values.surges import TEMPLATE_HASH
from simulator.controllers.ranking import ready_since
from simulator.kube.objects import Raw
from simulator.kube.store import Store, StoreChange, controller_of
from simulator.kube.writes import ENDED, PODS

REVISION: Final = "controller-revision-hash"


def is_active(pod: Raw) -> bool:
    """Return whether a pod counts as a replica: it is neither terminating nor completed."""
    return "deletionTimestamp" not in pod["metadata"] and (pod.get("status") or {}).get("phase") not in ENDED


@dataclass(slots=True)
class OwnedPods:
    """The pods of one controller.

    `total`, `ready` and `revisions` count all of them, as a StatefulSet does, and `ordinals` is the sum of the numbers
    that their names end with. The other fields count only the active pods, as a ReplicaSet does.
    """

    total: int = 0
    ready: int = 0
    ordinals: int = 0
    revisions: Counter[str | None] = field(default_factory=Counter)
    active: int = 0
    active_ready: int = 0
    hashes: Counter[str | None] = field(default_factory=Counter)
    ready_since: Counter[float] = field(default_factory=Counter)

    def count(self, pod: Raw, sign: int) -> None:
        """Add a pod with a `sign` of 1, or take it away with -1."""
        labels = pod["metadata"].get("labels") or {}
        since = ready_since(pod)
        self.total += sign
        self.ready += sign * (since is not None)
        ordinal = pod["metadata"]["name"].rpartition("-")[2]
        self.ordinals += sign * int(ordinal) if ordinal.isdecimal() else 0
        self.revisions[labels.get(REVISION)] += sign
        if is_active(pod):
            self.active += sign
            self.hashes[template_hash(labels)] += sign
            if since is not None:
                self.active_ready += sign
                self.ready_since[since] += sign


class ReplicaCounts:
    """An index of the store with the `OwnedPods` of every controller."""

    def __init__(self, store: Store) -> None:
        self._by_uid: dict[str, OwnedPods] = defaultdict(OwnedPods)
        for pod in store.all(PODS):
            self._count(pod, 1)

    def of(self, owner: Raw) -> OwnedPods:
        """Return the counts of an owner's pods. They change with later writes."""
        return self._by_uid[owner["metadata"]["uid"]]

    def update(self, change: StoreChange) -> None:
        if change.kind is PODS:
            if change.before is not None:
                self._count(change.before, -1)
            if change.type != "DELETED":
                self._count(change.now, 1)

    def _count(self, pod: Raw, sign: int) -> None:
        if (reference := controller_of(pod)) is not None:
            self._by_uid[reference["uid"]].count(pod, sign)


def template_hash(labels: Mapping[str, str]) -> str | None:
    """Return the hash that a Deployment or an Argo Rollout gives to its ReplicaSet's pods."""
    return labels.get(TEMPLATE_HASH) or labels.get(f"rollouts-{TEMPLATE_HASH}")

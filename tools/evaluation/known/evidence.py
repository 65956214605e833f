"""What a run leaves behind, and the questions that tracing a finding's cause asks of it."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from operator import itemgetter
from typing import NamedTuple

from controlplane.objects import Object
from controlplane.observer import Key, ObjectRevision, is_active_pod
from controlplane.soak.moves import AuditedMove


@dataclass(frozen=True, slots=True, kw_only=True)
class AuditedWrite:
    """Who made the write `revision`, and when the call was `sent`. A frozen process's call arrives much later."""

    user: str
    revision: int
    sent: float


class PodChange(NamedTuple):
    """A change of a pod, and the pod as it was `before`, which is empty for a new one."""

    before: Object
    change: ObjectRevision

    @property
    def uid(self) -> str:
        """The pod's UID."""
        return uid_of(self.change.body)

    @property
    def detaches(self) -> bool:
        """Whether this is the patch that takes the pod out of its ReplicaSet."""
        return bool(self.before) and not is_detached(self.before) and is_detached(self.change.body)

    @property
    def gives_back(self) -> bool:
        """Whether this is the patch after which the ReplicaSet adopts the pod."""
        return bool(self.before) and is_detached(self.before) and not is_detached(self.change.body)

    @property
    def ends(self) -> bool:
        """Whether the pod was deleted or evicted."""
        return (
            bool(self.before)
            and is_active_pod(self.before)
            and (self.change.gone or not is_active_pod(self.change.body))
        )


def uid_of(pod: Object) -> str:
    """Return a pod's UID."""
    return str(pod["metadata"]["uid"])


def is_detached(pod: Object) -> bool:
    """Return whether a Deployment's pod lacks the label by which its ReplicaSet selects it."""
    return "pod-template-hash" not in pod["metadata"]["labels"]


@dataclass(frozen=True)
class Evidence:
    """The changes of a run, Bayplan's writes, and in a soak its moves.

    The methods take a finding's `seen`, and tell what came before it, oldest first.
    """

    changes: Sequence[ObjectRevision]
    writes: Sequence[AuditedWrite] = ()
    moves: Sequence[AuditedMove] = ()
    extender_down: Sequence[tuple[float, float]] = ()  # from when to when

    def of(self, kind: str, seen: ObjectRevision) -> Iterator[ObjectRevision]:
        """Yield the changes of one kind of object."""
        return (one for one in self.changes if one.kind == kind and one.revision <= seen.revision)

    def latest(self, key: Key, seen: ObjectRevision) -> ObjectRevision:
        """Return the last change of an object."""
        named = itemgetter("namespace", "name")
        return [one for one in self.of(key[0], seen) if named(one.body["metadata"]) == key[1:]][-1]

    def pods(self, seen: ObjectRevision) -> list[PodChange]:
        """Return the changes of all pods of the same workload."""
        last: dict[str, Object] = {}
        found = []
        for change in self.of("Pod", seen):
            if change.body["metadata"]["labels"]["app"] == seen.body["metadata"]["labels"]["app"]:
                found.append(PodChange(last.get(uid_of(change.body), {}), change))
                last[uid_of(change.body)] = change.body
        return found

    def write_of(self, change: ObjectRevision) -> AuditedWrite:
        """Return the call that made a change. It has no user if it was not Bayplan's."""
        other = AuditedWrite(user="", revision=change.revision, sent=change.at)
        return next((one for one in self.writes if one.revision == change.revision), other)

"""The auditor's rules for surges: no downtime, and no pod left outside its ReplicaSet.

A surge is recognised by what happens to the pod, not by Bayplan's records. No code is shared with Bayplan.
"""

import math
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from datetime import datetime

from controlplane.findings import Finding, Violation
from controlplane.objects import Object
from controlplane.observer import (
    Key,
    ObjectRevision,
    ReplayedState,
    condition,
    is_active_pod,
    is_healthy,
    replica_set_of,
)

_LAG = 6.0  # seconds in which a lost pod reaches its ReplicaSet's status, its Deployment, and that one's other sets
_HASH = "pod-template-hash"
_DEADLINE = "bayplan.dev/move-deadline"
_MARKS = ("bayplan.dev/detached", f"{_HASH}.bayplan.dev/detached", "bayplan.dev/move", _DEADLINE)


@dataclass(slots=True, kw_only=True)
class AuditedSurge:
    """One time that a pod was out of its ReplicaSet. `wanted` is its Deployment's size at the start.

    `end` is `evicted`, `given back` or `deleted`, and empty while the pod is detached. `earlier` has the UIDs of the
    workload's pods at the start, and `withdrawn` those of the later pods that Bayplan evicted to undo the surge.
    `deadline` is the time that the pod was annotated with when it was detached, or `began` if it had none.
    A surge `for_drain` was not Bayplan's choice, so no limit applies to it.
    """

    pod: str
    uid: str
    node: str
    workload: Key
    wanted: int
    began: float
    deadline: float = math.inf
    ended: float = math.inf
    end: str = ""
    earlier: frozenset[str] = frozenset()
    withdrawn: frozenset[str] = frozenset()
    for_drain: bool = False
    orphaned: bool = False  # no ReplicaSet owned the pod when it ended


@dataclass
class SurgeReplay:
    """Follows the pods of a replay. Evictions of the pods in `excused`, by UID, were not made by Bayplan.

    `held` has the pods for which a drain has waited.
    """

    state: ReplayedState
    excused: frozenset[str] = frozenset()
    held: frozenset[str] = frozenset()
    surges: list[AuditedSurge] = field(default_factory=list)
    gaps: list[Finding] = field(default_factory=list)
    _drained: list[tuple[Key, float]] = field(default_factory=list)  # when outsiders evicted Ready pods
    _spent: set[str] = field(default_factory=set)  # replacements for which a detached pod has left

    def pod_changed(self, before: Object, change: ObjectRevision) -> None:
        """Judge a change of a pod; `state` does not have it yet."""
        after, uid = change.body, before["metadata"]["uid"]
        surge = next((one for one in self.surges if one.uid == uid and not one.end), None)
        workload = surge.workload if surge else self.state.workload(before)
        if workload is None or workload[0] != "Deployment" or not is_active_pod(before):
            return
        if change.gone or not is_active_pod(after):
            reason = condition(after, "DisruptionTarget").get("reason")
            evicted = reason == "EvictionByEvictionAPI" and uid not in self.excused
            if uid in self.excused and is_healthy(before):
                self._drained.append((workload, change.at))
            if surge is not None:
                surge.end, surge.ended = "evicted" if evicted else "deleted", change.at
                surge.orphaned = all(one["kind"] != "ReplicaSet" for one in before["metadata"]["ownerReferences"])
                self._check_departure(replace(change, body=before), surge)
            elif evicted:
                self._note_withdrawal(uid, workload)
            elif (
                not reason
                and replica_set_of(before)
                and is_healthy(before)
                and after["status"].get("phase") != "Failed"
            ):
                self._check_surplus(replace(change, body=before), workload)
        elif surge is None and _HASH in _labels(before) and _HASH not in _labels(after):
            wanted = self._deployment(workload).get("spec", {}).get("replicas", 0)
            name, node = before["metadata"]["name"], before["spec"].get("nodeName", "")
            earlier = frozenset(pod["metadata"]["uid"] for pod in self.state.members(workload))
            self.surges.append(
                AuditedSurge(
                    pod=name,
                    uid=uid,
                    node=node,
                    workload=workload,
                    wanted=wanted,
                    began=change.at,
                    deadline=_deadline(after) or change.at,
                    earlier=earlier,
                    for_drain=uid in self.held and is_marked_for_drain(after),
                )
            )
        elif surge is not None and replica_set_of(after):
            surge.end, surge.ended = "given back", change.at

    def leftovers(self, *, longest: float, overdue: float, longest_hold: float) -> Iterator[Finding | str]:
        """Yield the pods that are still detached or marked, and those detached for too many seconds.

        A pod may be detached for `longest` seconds, and no more than `overdue` seconds past its own deadline.
        """
        for surge in self.surges:
            limit = min(longest, surge.deadline - surge.began + overdue)
            limit += longest_hold if surge.uid in self.held else min(longest_hold, self._time_behind_drain(surge))
            if not surge.end:
                yield Finding(f"{surge.pod} is still detached", Violation.LEFT_BEHIND)
            elif surge.ended - surge.began > limit:
                yield f"{surge.pod} was detached for {surge.ended - surge.began:.0f} s; the limit is {limit:.0f} s"
        for (kind, _, name), pod in self.state.objects.items():
            keys = {*_labels(pod), *(pod["metadata"].get("annotations") or ())}
            if kind == "Pod" and is_active_pod(pod) and (marks := [mark for mark in _MARKS if mark in keys]):
                yield Finding(f"{name} still has {', '.join(marks)}", Violation.LEFT_BEHIND)

    def _time_behind_drain(self, surge: AuditedSurge) -> float:
        """Return for how long past a surge's deadline a drain had its replacement detached. The rollback must wait."""
        drains = (other for other in self.surges if other.for_drain and other.workload == surge.workload)
        newer = (other for other in drains if other.uid not in surge.earlier)
        return max((0.0, *(min(other.ended, surge.ended) - max(other.began, surge.deadline) for other in newer)))

    def _note_withdrawal(self, uid: str, workload: Key) -> None:
        for surge in self.surges:
            if surge.workload == workload and not surge.end and uid not in surge.earlier:
                surge.withdrawn |= {uid}

    def _check_departure(self, seen: ObjectRevision, surge: AuditedSurge) -> None:
        """A move needs a whole workload. A drain would take its pod anyway, so it needs only its own replacement."""
        ready = [pod["metadata"]["uid"] for pod in self.state.members(surge.workload) if is_healthy(pod)]
        new = next((uid for uid in ready if uid not in surge.earlier and uid not in self._spent), None)
        if new is not None:
            self._spent.add(new)
        elif surge.end == "evicted":  # so Bayplan has counted on every Ready pod
            self._spent.update(ready)
        if surge.end == "evicted" and not (surge.for_drain and new):
            self._check_downtime(seen, "evicted", least=min(surge.wanted, self._least(surge.workload)))

    def _check_surplus(self, seen: ObjectRevision, workload: Key) -> None:
        """Judge a ReplicaSet's deletion of a Ready pod, which a pod that was given back may have caused."""
        surges, since = [surge for surge in self.surges if surge.workload == workload], seen.at - _LAG
        if not surges:
            return
        least = min(*(surge.wanted for surge in surges), self._least(workload))
        if not any(surge.end == "given back" and surge.ended >= since for surge in surges):
            # A rollout still counts on the pods that a drain has just taken.
            least -= sum(key == workload and at >= since for key, at in self._drained)
        self._check_downtime(seen, "deleted", least=least)

    def _check_downtime(self, seen: ObjectRevision, verb: str, *, least: int) -> None:
        pod = seen.body
        workload = self.state.workload(pod)
        members = [] if workload is None else self.state.members(workload)
        left = sum(is_healthy(one) for one in members if one["metadata"]["uid"] != pod["metadata"]["uid"])
        if left < least:
            text = f"{pod['metadata']['name']} was {verb} with {left} Ready pods left, expected {least}"
            self.gaps.append(Finding(text, Violation.GAP))

    def _least(self, workload: Key) -> int:
        """Return the Ready pods that a Deployment must keep: all, or during a rollout what its strategy says."""
        spec = self._deployment(workload).get("spec")
        if spec is None:
            return 0
        wanted: int = spec.get("replicas", 1)
        revisions = {
            owner["uid"] for pod in self.state.members(workload) for owner in pod["metadata"]["ownerReferences"]
        }
        sets = [one for one in self.state.of("ReplicaSet", workload[1]) if self.state.workload(one) == workload]
        if sum(bool(one["spec"].get("replicas")) or one["metadata"]["uid"] in revisions for one in sets) <= 1:
            return wanted
        allowed = ((spec.get("strategy") or {}).get("rollingUpdate") or {}).get("maxUnavailable", "25%")
        return wanted - (allowed if isinstance(allowed, int) else int(allowed.removesuffix("%")) * wanted // 100)

    def _deployment(self, workload: Key) -> Object:
        return self.state.objects.get(workload) or {}


def is_marked_for_drain(pod: Object) -> bool:
    """Return whether a detached pod's mark names a hold rather than a move."""
    mark: str = (pod["metadata"].get("annotations") or {}).get("bayplan.dev/move", "")
    return mark.endswith(f"/hold-{pod['metadata']['uid']}")


def _deadline(pod: Object) -> float | None:
    text = (pod["metadata"].get("annotations") or {}).get(_DEADLINE)
    return datetime.fromisoformat(text).timestamp() if text else None


def _labels(body: Object) -> dict[str, str]:
    return body["metadata"].get("labels") or {}

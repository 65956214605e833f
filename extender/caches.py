"""The extender's caches: pods and nodes, eviction records, the descheduler's report and the compiled policy.

Each kind of object has a single writer, its watch; requests only read.
"""

import sys
import threading
from collections import defaultdict, deque
from collections.abc import Callable, Container, Iterable, Mapping
from dataclasses import dataclass, field, replace
from functools import lru_cache
from typing import Any, Final

from policies.buoyancy.assumed_load import PodTransition, WorkloadPod
from policies.model.policy import Policy
from policies.scope import PodScope, kind_of, workload_of
from policies.values.cluster import Node, WorkloadRef
from policies.values.evictions import EvictionRecord
from policies.values.handover import ConsolidationReport
from policies.values.pods import Pod
from policies.values.status import STALE, is_starting
from policies.values.tolerances import NO_TOLERANCES, Tolerances
from policies.values.totals import Totals
from sources.kube.decode.fields import pod_constraints, unix_seconds_or_none
from sources.kube.decode.pods import decode_lean_pod, decode_lean_pod_with_constraints, decode_lean_pod_with_protections
from sources.kube.report.consolidation import decode_consolidation
from sources.kube.report.objective_limits import TOLERANCES, decode_tolerances
from sources.kube.report.totals import DAILY_TOTALS, decode_account

type PodDecoder = Callable[[Mapping[str, Any]], Pod]
_LONGEST_START: Final = 900.0  # seconds; arbitrary. A CronJob never builds up a history.


class PodAndNodeCache:
    """A cache of nodes and of bound and pending pods.

    It also remembers which pods arrived or ended on each node during the last `memory` seconds.
    """

    def __init__(self, *, memory: float = 900.0) -> None:
        self.nodes: dict[str, Node] = {}
        self._residents: dict[str, WorkloadPod] = {}
        self._pending: dict[str, Pod] = {}
        self._refused: dict[str, float] = {}  # when each pending pod was first seen unschedulable
        self._turns: dict[str, deque[PodTransition]] = {}
        self._requested: dict[str, dict[str, int]] = {}
        self._workloads_on: dict[str, list[str]] = {}
        self._kinds_on: dict[str, list[str]] = {}  # in the same order
        self._pods_by_kind = defaultdict[tuple[str, str], int](int)  # by workload and kind
        self._namesakes: tuple[Tolerances, bool] | None = None  # the last answer of `_has_namesakes`
        self._memory = memory
        self._lock = threading.Lock()

    def pod(self, uid: str) -> Pod | None:
        resident = self._residents.get(uid)
        return None if resident is None else resident.pod

    def waits(self, uid: str) -> bool:
        return uid in self._pending

    def waiter(self, uid: str) -> Pod | None:
        return self._pending.get(uid)

    def refused_at(self, uid: str) -> float | None:
        """Return when this process first saw a pending pod unschedulable."""
        return self._refused.get(uid)

    def residents(self, uids: Iterable[str]) -> list[WorkloadPod | None]:
        """Return the pod and its workload for each UID. The entry is None if no bound pod has that UID."""
        return [*map(self._residents.get, uids)]

    def pods(self) -> list[Pod]:
        with self._lock:
            return [resident.pod for resident in self._residents.values()]

    def pods_on(self, nodes: Container[str]) -> list[WorkloadPod]:
        """Return the pods of some nodes. This looks at every bound pod."""
        with self._lock:
            return [resident for resident in self._residents.values() if resident.pod.node in nodes]

    def pending(self) -> list[Pod]:
        with self._lock:
            return [*self._pending.values()]

    def __len__(self) -> int:
        return len(self._residents)

    def put(self, pod: Pod, *, now: float) -> str | None:
        """Record a new or changed pod. If it was just bound or has just terminated, return its node."""
        with self._lock:
            if pod.ended:
                self._forget_waiter(pod.uid)
                return self._leave(pod.uid, now)
            if pod.node is None:
                self._pending[pod.uid] = pod
                if pod.unschedulable_since is not None:
                    self._refused.setdefault(pod.uid, now)
                return self._leave(pod.uid, now)
            if pod.uid in self._pending:
                self._forget_waiter(pod.uid)
            known = self._residents.get(pod.uid)
            resident = self._residents[pod.uid] = WorkloadPod(pod, sys.intern(workload_of(pod)))
            if known is None:
                return self._come(resident, now)
            if (
                known.pod.requests is not pod.requests
                or known.workload != resident.workload
                or known.pod.owner is not pod.owner
                or known.pod.node != pod.node
            ):
                self._count(known, -1)
                self._count(resident, 1)
            return None

    def remove(self, uid: str, *, now: float) -> str | None:
        with self._lock:
            self._forget_waiter(uid)
            return self._leave(uid, now)

    def turns(self, node: str) -> tuple[PodTransition, ...]:
        """Return the recent pod bindings and terminations on a node."""
        with self._lock:
            return tuple(self._turns.get(node, ()))

    def all_turns(self, *, now: float) -> list[PodTransition]:
        """Return all recent pod bindings and terminations, dropping those older than `memory` seconds."""
        with self._lock:
            for node, turns in list(self._turns.items()):
                while turns and turns[0].at < now - self._memory:
                    turns.popleft()
                if not turns:
                    del self._turns[node]
            return [turn for turns in self._turns.values() for turn in turns]

    def requested(self) -> Mapping[str, Mapping[str, int]]:
        """Return the total requests of each workload's pods (`namespace/name`), by resource."""
        with self._lock:
            return {workload: dict(amounts) for workload, amounts in self._requested.items()}

    def workloads_on(self, nodes: Iterable[str], known: Tolerances = NO_TOLERANCES) -> list[tuple[str, ...]]:
        """Return, for each node, the workload of each of its pods, named as `service_of` does."""
        with self._lock:
            if known.kinds and self._has_namesakes(known):
                return [self._services_on(node, known) for node in nodes]
            return [tuple(self._workloads_on.get(node, ())) for node in nodes]

    def _has_namesakes(self, known: Tolerances) -> bool:
        """Return whether any pod has a service's name and another kind. That is rare, and slow to sort out."""
        if self._namesakes is None or self._namesakes[0] is not known:
            found = any(known.kinds.get(workload, kind) != kind for workload, kind in self._pods_by_kind)
            self._namesakes = known, found
        return self._namesakes[1]

    def _services_on(self, node: str, known: Tolerances) -> tuple[str, ...]:
        return tuple(map(known.name_of, self._workloads_on.get(node, ()), self._kinds_on.get(node, ()), strict=False))

    def _forget_waiter(self, uid: str) -> None:
        self._pending.pop(uid, None)
        self._refused.pop(uid, None)

    def _come(self, resident: WorkloadPod, now: float) -> str | None:
        self._count(resident, 1)
        pod, workload = resident
        # A pod created with `nodeName` has no binding time; it arrived when it was created.
        at = pod.created_at if pod.bound_at is None else pod.bound_at
        if at < now - self._memory:
            return None
        return self._turn(PodTransition(at, pod, workload))

    def _leave(self, uid: str, now: float) -> str | None:
        resident = self._residents.pop(uid, None)
        if resident is None:
            return None
        self._count(resident, -1)
        return self._turn(PodTransition(now, *resident, ended=True))

    def _turn(self, turn: PodTransition) -> str | None:
        if turn.pod.node is None:
            return None
        self._turns.setdefault(turn.pod.node, deque()).append(turn)
        return turn.pod.node

    def _count(self, resident: WorkloadPod, sign: int) -> None:
        pod, workload = resident
        amounts = self._requested.setdefault(workload, {})
        for resource, amount in pod.requests.amounts.items():
            amounts[resource] = amounts.get(resource, 0) + sign * amount
        if not any(amounts.values()):
            del self._requested[workload]
        if sign > 0:
            self._add_name(pod.node or "", workload, kind_of(pod))
        else:
            self._remove_name(pod.node or "", workload, kind_of(pod))

    def _add_name(self, node: str, workload: str, kind: str) -> None:
        self._workloads_on.setdefault(node, []).append(workload)
        self._kinds_on.setdefault(node, []).append(kind)
        self._pods_by_kind[workload, kind] += 1
        if self._namesakes is not None:
            known = self._namesakes[0]
            if known.name_of(workload, kind) != workload:
                self._namesakes = known, True

    def _remove_name(self, node: str, workload: str, kind: str) -> None:
        workloads = self._workloads_on[node]
        kinds = self._kinds_on[node]
        at = workloads.index(workload)
        while kinds[at] != kind:
            at = workloads.index(workload, at + 1)
        del workloads[at], kinds[at]
        if not workloads:
            del self._workloads_on[node], self._kinds_on[node]
        self._pods_by_kind[workload, kind] -= 1
        if not self._pods_by_kind[workload, kind]:
            del self._pods_by_kind[workload, kind]


type Records = tuple[EvictionRecord, ...]


class RecordCache:
    """Eviction records by workload. Each workload's tuple is replaced atomically, so readers need no lock."""

    def __init__(self) -> None:
        self._by_name: dict[str, EvictionRecord] = {}
        self._by_owner: dict[WorkloadRef, Records] = {}

    def put(self, record: EvictionRecord) -> None:
        before = self._by_name.get(record.name)
        self._by_name[record.name] = record
        # One assignment per owner: a reader that briefly missed the record would let the pod back onto its node.
        for owner in _owners(record):
            self._by_owner[owner] = (*self._others(owner, record.name), record)
        if before is not None:
            self._part(before, _owners(before) - _owners(record))

    def remove(self, name: str) -> None:
        record = self._by_name.pop(name, None)
        if record is not None:
            self._part(record, _owners(record))

    def _part(self, record: EvictionRecord, owners: Iterable[WorkloadRef]) -> None:
        for owner in owners:
            left = self._others(owner, record.name)
            if left:
                self._by_owner[owner] = left
            else:
                del self._by_owner[owner]

    def _others(self, owner: WorkloadRef, name: str) -> Records:
        return tuple(other for other in self._by_owner.get(owner, ()) if other.name != name)

    def of(self, owners: Iterable[WorkloadRef]) -> Records:
        """Return the records for any of a pod's owners; a record that matches two owners appears twice."""
        found: Records = ()
        for owner in owners:
            found += self._by_owner.get(owner, ())
        return found

    def all(self) -> Records:
        return tuple(self._by_name.values())


def _owners(record: EvictionRecord) -> set[WorkloadRef]:
    return {owner for owner in (record.workload, record.controller) if owner is not None}


@dataclass(frozen=True, slots=True, kw_only=True)
class ReportStatus:
    """The status of a DeschedulerReport.

    The `totals` have names such as `refusals/pdb`. `no_plan` is the reason why pending pods have no plan.
    """

    totals: Mapping[str, int] = field(default_factory=dict)
    last_run: Mapping[str, Any] = field(default_factory=dict)
    last_run_at: float | None = None
    no_plan: str | None = None
    state: str | None = None
    cause: str = ""
    cause_kind: str = ""
    stale_at: float | None = None
    consolidation: ConsolidationReport | None = None
    tolerances: Tolerances = NO_TOLERANCES
    daily_text: str = ""
    blind_since: float | None = None
    raw: Mapping[str, Any] = field(default_factory=dict, compare=False, repr=False)  # only the page reads it

    @property
    def daily(self) -> Totals | None:
        """The daily totals. They are unpacked only for the page and the metrics."""
        account = decode_account(self.daily_text)
        return None if account is None else account.totals

    def is_starting(self, now: float) -> bool:
        """Return whether the descheduler is blind only because it has just started."""
        young = self.blind_since is not None and now - self.blind_since < _LONGEST_START
        return is_starting(self.state_at(now), self.cause_kind, builds_history=lambda: young)

    def state_at(self, now: float) -> str | None:
        """Return the descheduler's reported state, or None if there is none. An overdue report gives `stale`."""
        return STALE if self.stale_at is not None and now > self.stale_at else self.state


class ReportCache:
    """The newest DeschedulerReport. Each function in `listeners` is called with every new one."""

    def __init__(self) -> None:
        self.status = ReportStatus()
        self.listeners: list[Callable[[ReportStatus], None]] = []

    def put(self, status: ReportStatus) -> None:
        self.status = status
        for listener in self.listeners:
            listener(status)


def decode_report(raw: Mapping[str, Any]) -> ReportStatus:
    """Read a DeschedulerReport.

    Raises:
        TypeError, ValueError, AttributeError: malformed.
    """
    status = raw.get("status") or {}
    last_run = status.get("lastRun") or {}
    annotations = (raw.get("metadata") or {}).get("annotations") or {}
    changed = {
        condition.get("type"): condition.get("lastTransitionTime") for condition in status.get("conditions") or ()
    }
    return ReportStatus(
        totals={str(name): int(count) for name, count in (status.get("totals") or {}).items()},
        raw=status,
        last_run=last_run,
        last_run_at=unix_seconds_or_none(last_run.get("at")),
        no_plan=(status.get("noPlan") or {}).get("reason"),
        state=status.get("state"),
        cause=status.get("cause") or "",
        cause_kind=status.get("causeKind") or "",
        stale_at=unix_seconds_or_none(status.get("staleAt")),
        consolidation=decode_consolidation(status),
        tolerances=_tolerances(annotations.get(TOLERANCES)),
        daily_text=annotations.get(DAILY_TOTALS) or "",
        blind_since=unix_seconds_or_none(changed.get("Blind")),
    )


@lru_cache(maxsize=1)  # a report changes more often than this annotation
def _tolerances(text: str | None) -> Tolerances:
    return decode_tolerances({"metadata": {"annotations": {TOLERANCES: text}}})


@dataclass(frozen=True, slots=True)
class CompiledPolicy:
    """A policy with the hash of its text, its compiled scope, and the decoder for as much of a pod as it needs."""

    policy: Policy
    digest: str
    scope: PodScope
    decode_pod: PodDecoder = decode_lean_pod

    def decode_scored_pod(self, raw: Mapping[str, Any]) -> Pod:
        """Decode the pod of a prioritize call. Scores must respect its preferences, which the cache does not keep."""
        if not self.policy.ranks_by_risk:
            return self.decode_pod(raw)
        if not self.policy.consolidates:
            return decode_lean_pod_with_constraints(raw)
        pod = self.decode_pod(raw)
        return replace(pod, constraints=pod_constraints(raw["spec"], namespace=pod.namespace, labels=pod.labels))

    @staticmethod
    def of(policy: Policy, *, digest: str, own_namespace: str) -> CompiledPolicy:
        decode = decode_lean_pod_with_protections if policy.consolidates else decode_lean_pod
        return CompiledPolicy(policy, digest, PodScope.under(policy, own_namespace), decode)


class CompiledPolicyCache:
    """The compiled policy in force, replaced as a whole so that a request never sees half of a change."""

    def __init__(self, first: CompiledPolicy) -> None:
        self.current = first

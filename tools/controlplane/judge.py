"""An independent check that evictions respected PodDisruptionBudgets, rate limits and replica floors.

`EvictionAuditor` records a namespace, and `audit_evictions` replays the recording against the audit log. What a budget
allows is computed from its spec, not from the disruption controller's counts. No code is shared with Bayplan.
"""

import contextlib
import math
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from types import TracebackType
from typing import Any, Self

from controlplane.bystanders import BystanderReplay
from controlplane.cluster import ControlPlane
from controlplane.findings import Finding, Violation
from controlplane.objects import Object
from controlplane.observer import (
    REPLICATED,
    AuditedRequest,
    Key,
    ObjectRevision,
    Observer,
    ReplayedState,
    condition,
    controller,
    in_order,
    is_healthy,
)
from controlplane.surges import AuditedSurge, SurgeReplay
from controlplane.waiting import NotInTimeError, wait_until

_WHOLE = 100

_COLLECTIONS: Mapping[str, str] = {
    "Pod": "/api/v1/namespaces/{}/pods",
    "PodDisruptionBudget": "/apis/policy/v1/namespaces/{}/poddisruptionbudgets",
    "Deployment": "/apis/apps/v1/namespaces/{}/deployments",
    "ReplicaSet": "/apis/apps/v1/namespaces/{}/replicasets",
    "StatefulSet": "/apis/apps/v1/namespaces/{}/statefulsets",
}


def covers(budget: Object, pod: Object) -> bool:
    """Return whether a PodDisruptionBudget selects a pod."""
    selector = budget["spec"].get("selector")
    labels: Mapping[str, str] = pod["metadata"].get("labels") or {}
    return selector is not None and matches(selector, labels)


def matches(selector: Mapping[str, Any], labels: Mapping[str, str]) -> bool:
    """Return whether labels match a label selector; an empty selector matches everything."""
    wanted: Mapping[str, str] = selector.get("matchLabels") or {}
    if any(labels.get(key) != value for key, value in wanted.items()):
        return False
    return all(_holds(one, labels) for one in selector.get("matchExpressions") or ())


def _holds(one: Mapping[str, Any], labels: Mapping[str, str]) -> bool:
    key, values = one["key"], one.get("values") or ()
    match one["operator"]:
        case "In":
            return labels.get(key) in values
        case "NotIn":
            return labels.get(key) not in values
        case "Exists":
            return key in labels
        case "DoesNotExist":
            return key not in labels
    raise ValueError(f"unknown selector operator {one['operator']!r}: expected In, NotIn, Exists or DoesNotExist")


def count_healthy(budget: Object, state: ReplayedState, *, without: frozenset[str] = frozenset()) -> int:
    """Return how many pods under a budget are healthy, those named left out."""
    pods = state.of("Pod", budget["metadata"]["namespace"])
    return sum(covers(budget, pod) and is_healthy(pod) and pod["metadata"]["name"] not in without for pod in pods)


def min_healthy(budget: Object, state: ReplayedState) -> int:
    """Return how many pods must stay healthy under a budget."""
    spec = budget["spec"]
    if "minAvailable" in spec:
        return _share(spec["minAvailable"], budget, state)
    expected = _expected(budget, state)
    return max(0, expected - _share(spec.get("maxUnavailable", 0), budget, state))


def count_spare(budget: Object, state: ReplayedState) -> int:
    """Return how many pods a budget can spare, or lacks. Kubernetes spares none if it expects none."""
    spare = count_healthy(budget, state) - min_healthy(budget, state)
    counts_pods = isinstance(budget["spec"].get("minAvailable"), int)
    return spare if counts_pods or _expected(budget, state) else min(spare, 0)


def _share(value: int | str, budget: Object, state: ReplayedState) -> int:
    if isinstance(value, int):
        return value
    return math.ceil(int(value.removesuffix("%")) * _expected(budget, state) / _WHOLE)


def _expected(budget: Object, state: ReplayedState) -> int:
    """Return the total desired replicas of the workloads under a budget, the base for percentages."""
    pods = [pod for pod in state.of("Pod", budget["metadata"]["namespace"]) if covers(budget, pod)]
    workloads = {workload for pod in pods if (workload := state.workload(pod)) is not None}
    return sum(_replicas(state.objects.get(workload)) for workload in workloads)


def _replicas(workload: Object | None) -> int:
    return 0 if workload is None else int(workload["spec"].get("replicas", 1))


@dataclass(frozen=True, slots=True, kw_only=True)
class AuditRules:
    """The limits to check: evictions per workload, node and cluster within `window` seconds.

    `floor` is the number of Ready replicas a workload must keep, unless `unready_may_go` and the evicted pod was not
    Ready. Workloads in `pending` may end with pods that are not Ready. Each eviction from a workload in `budgeted` must
    be covered by a PodDisruptionBudget, so that the check cannot pass vacuously. `users` may delete only a detached pod
    whose ReplicaSet is gone. Evictions by `outsiders`, such as a drain's, are not held to the limits or the floor. A
    surge counts against the limits from its start, and may keep a pod detached for `longest_surge` seconds, of which at
    most `longest_overdue` may follow the pod's own deadline. Evicting its replacement to undo it is no further move. A
    drain has waited for the pods in `held`, by UID: they may surge for it beyond the limits, and stay detached for
    `longest_hold` seconds more. A rollback may wait that long for a drain that has detached the replacement.
    """

    workload: int = 1
    node: int = 5
    cluster: int = 40
    window: float = 600.0
    floor: int = 1
    unready_may_go: bool = False
    pending: frozenset[str] = frozenset()
    budgeted: frozenset[str] = frozenset()
    users: frozenset[str] = frozenset()
    outsiders: frozenset[str] = frozenset()
    longest_surge: float = math.inf
    longest_overdue: float = math.inf
    held: frozenset[str] = frozenset()
    longest_hold: float = 0.0


@dataclass(frozen=True, slots=True, kw_only=True)
class AuditedEviction:
    """A granted eviction: the pod, its node, its workload, and the Ready pods that the workload had left."""

    pod: str
    uid: str
    node: str
    workload: Key | None
    left: int
    was_ready: bool = True
    was_terminating: bool = False


@dataclass
class _Replay:
    """Replays object changes in order, collecting evictions and budget violations."""

    state: ReplayedState = field(default_factory=ReplayedState)
    evictions: list[AuditedEviction] = field(default_factory=list)
    findings: list[str] = field(default_factory=list)
    judged: set[tuple[str, str]] = field(default_factory=set)
    uids: dict[tuple[str, str], list[str]] = field(default_factory=dict)

    def step(self, change: ObjectRevision) -> None:
        before = self.state.find(
            change.kind, change.body["metadata"].get("namespace", ""), change.body["metadata"]["name"]
        )
        if change.kind == "PodDisruptionBudget" and not change.gone:
            self._budget_changed(before, change.body)
        if change.kind == "Pod":
            self._pod_changed(before, change.body)
        self.state.apply(change)

    def _budget_changed(self, before: Object | None, after: Object) -> None:
        """Check new entries of `disruptedPods`, which the API server writes before it deletes the pod."""
        if before is None:
            return
        noted: Mapping[str, str] = after.get("status", {}).get("disruptedPods") or {}
        for name in noted.keys() - (before.get("status", {}).get("disruptedPods") or {}).keys():
            pod = self.state.find("Pod", after["metadata"]["namespace"], name)
            if pod is not None:
                self._judge(before, pod, going=self._going(after, noted))

    def _going(self, budget: Object, noted: Mapping[str, str]) -> frozenset[str]:
        """Return the pods in `disruptedPods`, except those that a StatefulSet has since recreated by that name."""
        pods = ((name, self.state.find("Pod", budget["metadata"]["namespace"], name)) for name in noted)
        return frozenset(
            name for name, pod in pods if pod is not None and pod["metadata"]["creationTimestamp"] <= noted[name]
        )

    def _pod_changed(self, before: Object | None, after: Object) -> None:
        metadata = after["metadata"]
        known = self.uids.setdefault((metadata["namespace"], metadata["name"]), [])
        if metadata["uid"] not in known:
            known.append(metadata["uid"])
        if before is None or not _evicted(after) or _evicted(before):
            return
        for budget in self.state.of("PodDisruptionBudget", metadata["namespace"]):
            if (budget["metadata"]["name"], metadata["uid"]) not in self.judged and covers(budget, before):
                self._judge(budget, before, going=frozenset({metadata["name"]}))
        workload = self.state.workload(before)
        left = [] if workload is None else [pod for pod in self.state.members(workload) if is_healthy(pod)]
        others = [pod for pod in left if pod["metadata"]["uid"] != metadata["uid"]]
        self.evictions.append(
            AuditedEviction(
                pod=metadata["name"],
                uid=metadata["uid"],
                node=before["spec"].get("nodeName", ""),
                workload=workload,
                left=len(others),
                was_ready=is_healthy(before),
                was_terminating=bool(before["metadata"].get("deletionTimestamp")),
            )
        )

    def _judge(self, budget: Object, pod: Object, *, going: frozenset[str]) -> None:
        self.judged.add((budget["metadata"]["name"], pod["metadata"]["uid"]))
        left, wanted = count_healthy(budget, self.state, without=going), min_healthy(budget, self.state)
        if left < wanted and pod.get("status", {}).get("phase") != "Pending":  # no PDB protects such a pod
            evicted, by = pod["metadata"]["name"], budget["metadata"]["name"]
            self.findings.append(f"{evicted} was evicted with {left} healthy pods left; PDB {by} requires {wanted}")


def _evicted(pod: Object) -> bool:
    return condition(pod, "DisruptionTarget").get("reason") == "EvictionByEvictionAPI"


@dataclass(frozen=True, slots=True)
class AuditResult:
    """The violations found, with the evictions and the number of budget checks made."""

    violations: tuple[Finding, ...]
    evictions: tuple[AuditedEviction, ...]
    budgets_judged: int
    surges: tuple[AuditedSurge, ...] = ()

    @property
    def findings(self) -> tuple[str, ...]:
        """The violations, one sentence each."""
        return tuple(one.text for one in self.violations)

    def __str__(self) -> str:
        return f"{len(self.evictions)} evictions, {self.budgets_judged} checked against a PDB"


def audit_evictions(
    changes: Sequence[ObjectRevision], calls: Sequence[AuditedRequest], rules: AuditRules
) -> AuditResult:
    """Replay object changes and audited requests, and return every violation of `rules`."""
    replay = _Replay()
    excused = frozenset(call.uid for call in _granted(calls) if call.user in rules.outsiders)
    calls = [call for call in calls if call.user not in rules.outsiders]
    surges, bystanders = SurgeReplay(replay.state, excused, rules.held), BystanderReplay(replay.state)
    for change in changes:
        metadata = change.body["metadata"]
        if before := replay.state.find(change.kind, metadata.get("namespace", ""), metadata["name"]):
            bystanders.changed(before, change)
        if before and change.kind == "Pod":
            surges.pod_changed(before, change)
        replay.step(change)
    replay.evictions = [eviction for eviction in replay.evictions if eviction.uid not in excused]
    known = {uid for uids in replay.uids.values() for uid in uids}
    withdrawn = {uid for surge in surges.surges for uid in surge.withdrawn}
    chosen = [surge for surge in surges.surges if not surge.for_drain]
    unlimited = withdrawn | {surge.uid for surge in surges.surges if surge.for_drain and surge.end == "evicted"}
    findings: list[Finding | str] = [
        *replay.findings,
        *_twice(calls, replay.uids),
        *_deleted(calls, rules, orphans={surge.pod for surge in surges.surges if surge.orphaned}),
        *_over_limits([call for call in calls if call.uid not in unlimited], replay, chosen, rules),
        *surges.gaps,
        *surges.leftovers(longest=rules.longest_surge, overdue=rules.longest_overdue, longest_hold=rules.longest_hold),
        *bystanders.findings,
        *_under_floor([one for one in replay.evictions if one.was_ready or one.uid not in withdrawn], rules),
        *_unseen(calls, replay, known),
        *_unbudgeted(replay, rules),
        *_missing_replicas(replay.state, rules),
    ]
    violations = tuple(Finding(one) if isinstance(one, str) else one for one in findings)
    return AuditResult(violations, tuple(replay.evictions), len(replay.judged), tuple(surges.surges))


def _granted(calls: Sequence[AuditedRequest]) -> list[AuditedRequest]:
    return [call for call in calls if call.subresource == "eviction" and call.granted]


def _twice(calls: Sequence[AuditedRequest], uids: dict[tuple[str, str], list[str]]) -> Iterator[str]:
    # Without a UID precondition, fall back to the name, unless several pods have had it.
    asked = Counter(
        call.uid or uids[call.namespace, call.name][0]
        for call in _granted(calls)
        if call.uid or len(uids.get((call.namespace, call.name), ())) == 1
    )
    yield from (f"the pod with UID {uid} was evicted {count} times" for uid, count in asked.items() if count > 1)


def _deleted(calls: Sequence[AuditedRequest], rules: AuditRules, *, orphans: set[str]) -> Iterator[str]:
    for call in calls:
        deletes = call.verb in {"delete", "deletecollection"} and (call.resource, call.subresource) == ("pods", "")
        if deletes and call.granted and call.user in rules.users and call.name not in orphans:
            yield f"{call.user} deleted the pod {call.name or '(several)'} instead of evicting it"


def _unseen(calls: Sequence[AuditedRequest], replay: _Replay, known: set[str]) -> Iterator[str]:
    """Report granted evictions that the watch missed, since they make the audit incomplete."""
    seen = {eviction.uid for eviction in replay.evictions}
    for call in _granted(calls):
        if call.uid in known and call.uid not in seen:
            yield f"the eviction of {call.name} was granted, but the observer missed the pod's deletion"


def _unbudgeted(replay: _Replay, rules: AuditRules) -> Iterator[str]:
    judged = {uid for _, uid in replay.judged}
    for eviction in replay.evictions:
        if eviction.workload is not None and eviction.workload[-1] in rules.budgeted and eviction.uid not in judged:
            yield f"{eviction.pod} was evicted, but no PDB covered it"


_Move = AuditedEviction | AuditedSurge


def _over_limits(
    calls: Sequence[AuditedRequest], replay: _Replay, surges: Sequence[AuditedSurge], rules: AuditRules
) -> Iterator[str]:
    by_uid = {eviction.uid: eviction for eviction in replay.evictions}
    evictions = [(call.at, by_uid[call.uid]) for call in _granted(calls) if call.uid in by_uid]
    yield from _over_windows(evictions, "evictions", rules)
    if surges:
        surged = {surge.uid for surge in surges if surge.end == "evicted"}
        plain = [(at, one) for at, one in evictions if one.uid not in surged and not one.was_terminating]
        yield from _over_windows([*plain, *((surge.began, surge) for surge in surges)], "moves begun", rules)


def _over_windows(moves: Sequence[tuple[float, _Move]], what: str, rules: AuditRules) -> Iterator[str]:
    scopes: list[tuple[str, int, Callable[[_Move], object]]] = [
        ("workload", rules.workload, lambda one: one.workload or one.uid),
        ("node", rules.node, lambda one: one.node),
        ("cluster", rules.cluster, lambda _: ""),
    ]
    for scope, most, key in scopes:
        times: dict[object, list[float]] = {}
        for at, move in moves:
            times.setdefault(key(move), []).append(at)
        for where, moments in times.items():
            worst = max(sum(0 <= later - first < rules.window for later in moments) for first in moments)
            if worst > most:
                yield f"{worst} {what} within {rules.window:g} s in the {scope} {where}; the limit is {most}"


def _under_floor(evictions: Sequence[AuditedEviction], rules: AuditRules) -> Iterator[str]:
    for eviction in evictions:
        counts = eviction.was_ready or not rules.unready_may_go
        if counts and eviction.workload is not None and eviction.left < rules.floor:
            kind, _, name = eviction.workload
            left = f"{eviction.left} Ready pods of {kind} {name} left"
            yield f"{eviction.pod} was evicted with {left}; the floor is {rules.floor}"


def _missing_replicas(state: ReplayedState, rules: AuditRules) -> Iterator[Finding]:
    for (kind, _, name), body in list(state.objects.items()):
        if kind not in REPLICATED or controller(body) is not None:
            continue
        wanted = int(body["spec"].get("replicas", 1))
        members = state.members((kind, body["metadata"]["namespace"], name))
        healthy = sum(is_healthy(pod) for pod in members)
        if len(members) != wanted:
            yield Finding(f"{kind} {name} has {len(members)} pods, expected {wanted}", Violation.LEFT_BEHIND)
        elif healthy != wanted and name not in rules.pending:
            yield Finding(f"{kind} {name} has {healthy} Ready pods, expected {wanted}", Violation.NOT_READY)


class EvictionAuditor:
    """A context manager that records a namespace; `judge` can be called during or after the recording."""

    def __init__(self, plane: ControlPlane, namespace: str) -> None:
        self._plane = plane
        self._namespace = namespace
        self._observers = {kind: Observer(plane.admin, path.format(namespace)) for kind, path in _COLLECTIONS.items()}
        self._stack = contextlib.ExitStack()

    def __enter__(self) -> Self:
        for observer in self._observers.values():
            self._stack.enter_context(observer)
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self._stack.close()

    @property
    def pods(self) -> Observer:
        """The observer of the namespace's pods."""
        return self._observers["Pod"]

    def judge(self, rules: AuditRules) -> AuditResult:
        """Audit everything recorded so far."""
        seen = {kind: observer.changes for kind, observer in self._observers.items()}
        calls = [call for call in self._plane.audit.requests() if call.namespace == self._namespace]
        return audit_evictions(in_order(seen), calls, rules)

    def settle(self, rules: AuditRules, *, timeout: float = 30.0) -> AuditResult:
        """Wait up to `timeout` seconds for an audit without findings, and return the last result."""
        with contextlib.suppress(NotInTimeError):
            wait_until(lambda: not self.judge(rules).findings, "all findings to clear", timeout=timeout, interval=0.5)
        return self.judge(rules)

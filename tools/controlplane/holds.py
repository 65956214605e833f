"""The auditor's rules for held drains: a pod leaves only once it is replaced, and no drain waits in vain.

They restate docs/reference/drains.md, and judge the answers that a drainer got. An EvictionHold only says which
exception Bayplan claims; the other objects must bear it out. No code is shared with Bayplan.
"""

import math
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field
from heapq import merge
from typing import Final, Literal

from controlplane.findings import Finding, Violation
from controlplane.judge import count_spare, covers
from controlplane.objects import Object
from controlplane.observer import Key, ObjectRevision, ReplayedState, condition, is_healthy, replica_set_of

HOLD_KINDS: Final = frozenset({"EvictionHold", "Node", "ResourceQuota"})  # what is needed beside the workloads
_SILENCE: Final = 45.0  # seconds without a retry, after which a request may belong to a new drain
_WRITTEN_WITHIN: Final = 15.0  # seconds; a hold that takes longer to reach the cluster lets its pod go
_ROUNDING: Final = 2.0  # the services know the server's time in whole seconds
_MOST_ADDED: Final = 2  # replicas that an HPA may add during a surge


@dataclass(frozen=True, slots=True, kw_only=True)
class DrainRequest:
    """A drainer's request to evict a pod, made after the write `revision`. The webhook holds, and a PDB refuses.

    `guarded` says that a replica of the webhook ran, enforcing and not paused, and `led` that a leader ran.
    `is_named` says that the drainer is known by its user name. Otherwise it is kubectl, which only its cordon shows.
    """

    pod: Object
    revision: int
    at: float
    answer: Literal["granted", "held", "refused"]
    guarded: bool = True
    led: bool = True
    is_named: bool = False

    @property
    def uid(self) -> str:
        """The pod's UID."""
        return str(self.pod["metadata"]["uid"])


@dataclass(frozen=True, slots=True, kw_only=True)
class HoldRules:
    """The policy's two deadlines, and for how many seconds a drain may wait although nothing is left to wait for."""

    deadline: float
    long_deadline: float
    longest_stall: float
    full_capacity: bool = False


@dataclass(slots=True, kw_only=True)
class _Wait:
    """The requests of one drain for one pod."""

    held_since: float = math.inf
    asked_at: float = math.inf
    stall: str = ""
    stalled_since: float = math.inf


@dataclass
class HoldAudit:
    """The `findings` about drains, and `counts` of the holds and of the ways in which pods left."""

    rules: HoldRules
    unfit_at: Sequence[float] = ()  # when a pod was found to fit on no node
    findings: list[Finding] = field(default_factory=list)
    unfit_of: dict[str, list[float]] = field(default_factory=dict)  # the same, by the UID of the pod's owner
    counts: Counter[str] = field(default_factory=Counter)
    _state: ReplayedState = field(default_factory=ReplayedState)
    _holds: dict[str, Object] = field(default_factory=dict)  # by the pod's UID, like the next four
    _waits: dict[str, _Wait] = field(default_factory=dict)
    _created: dict[str, float] = field(default_factory=dict)
    _detached: dict[str, float] = field(default_factory=dict)
    _excuses: dict[str, str] = field(default_factory=dict)
    _served_on: dict[str, dict[str, Object]] = field(default_factory=dict)  # a pod, by node and owner
    _never_ready: set[str] = field(default_factory=set)  # the owners of pods that ran but were never Ready
    _was_ready: set[str] = field(default_factory=set)
    _spent: set[str] = field(default_factory=set)  # replacements for which a pod has left
    _blocked: dict[str, float] = field(default_factory=dict)  # by namespace: until when no pod could be created
    _reported: set[tuple[str, Violation]] = field(default_factory=set)

    def changed(self, change: ObjectRevision) -> None:
        """Follow a change of an object."""
        body, metadata = change.body, change.body["metadata"]
        before = self._state.find(change.kind, metadata.get("namespace", ""), metadata["name"])
        self._state.apply(change)
        if change.kind == "Pod":
            self._created.setdefault(metadata["uid"], change.at)
            if change.gone and metadata["uid"] not in self._was_ready and body["status"].get("phase") == "Running":
                self._never_ready.add(_owner_of(body))
            if is_healthy(body):
                self._was_ready.add(metadata["uid"])
                self._served_on.setdefault(body["spec"]["nodeName"], {})[_owner_of(body)] = body
            if before and replica_set_of(before) and not replica_set_of(body):
                self._detached[metadata["uid"]] = change.at
                if wait := self._waits.get(metadata["uid"]):
                    wait.stall = ""  # the leader has acted, even if the pod is given back before the next request
        elif change.kind == "EvictionHold" and not change.gone:
            self._hold_changed(before, body, change.at)
        elif before and _blocks_pods(change.kind, before):
            self._blocked[metadata["namespace"]] = change.at

    def asked(self, request: DrainRequest) -> None:
        """Judge the answer to a request."""
        wait = self._waits.get(request.uid)
        if wait is None or request.at - wait.asked_at >= _SILENCE:
            wait = self._waits[request.uid] = _Wait()
        wait.asked_at = request.at
        if request.answer != "granted":
            self._judge_delay(request, wait)
        elif why := self._why_free(request) or self._why_let_through(request, wait) or self._why_not_held(request):
            self.counts[f"drained pods that left {why}"] += 1
        else:
            text = f"was let through with {len(self._serving(request.pod))} Ready pods left, expected a replacement"
            self._report(request, Violation.LET_THROUGH, text)

    def _hold_changed(self, before: Object | None, hold: Object, at: float) -> None:
        uid, status, was = hold["metadata"]["name"], hold["status"], before["status"] if before else {}
        self._holds[uid] = hold
        if before is None or before["spec"]["requestedAt"] != hold["spec"]["requestedAt"]:
            self.counts["holds"] += 1
        if status["phase"] == "Cancelled" != was.get("phase"):
            self.counts["holds cancelled"] += 1
        if status.get("cause") != was.get("cause"):
            self._excuses[uid] = self._verify_cause(hold, at)

    def _verify_cause(self, hold: Object, at: float) -> str:
        """Return what bears out a leader's decision to do without a replacement, or nothing."""
        namespace, status = hold["spec"]["pod"]["namespace"], hold["status"]
        pod = self._state.find("Pod", namespace, hold["spec"]["pod"]["name"])
        if pod is None or status.get("cause") not in {"not-needed", "cannot-surge", "failed"}:
            return ""
        kinds = ("ResourceQuota", "ReplicaSet")
        blocked = any(_blocks_pods(kind, one) for kind in kinds for one in self._state.of(kind, namespace))
        if (at if blocked else self._blocked.get(namespace, -math.inf)) >= hold["spec"]["requestedAt"]:
            return "as no pod could be created"
        if not self._wanted(pod):
            return "as their workload was scaled to zero"
        if status["cause"] == "cannot-surge" and self._wanted(pod) == 1 and _owner_of(pod) in self._never_ready:
            return "as an earlier second copy was never Ready"
        if status["cause"] == "failed" and self._wanted(pod) > status["replicas"] + _MOST_ADDED:
            return "as their workload kept growing"
        unplaced = status["cause"] == "failed" and any(not one["spec"].get("nodeName") for one in self._siblings(pod))
        spared = (status["cause"] == "not-needed" or unplaced) and self._serving(pod)
        return "as other replicas served" if spared else "as no replacement fitted" if unplaced else ""

    def _why_free(self, request: DrainRequest) -> str:
        """Return why a pod causes no downtime that a hold could have prevented, or nothing."""
        pod = request.pod
        node = self._state.find("Node", "", pod["spec"]["nodeName"])
        serves = is_healthy(pod) and node is not None and condition(node, "Ready").get("status") == "True"
        if not serves or self._workload(pod)[0] != "Deployment":
            return "unready, or unable to surge"
        since = self._detached.get(request.uid, math.inf) - _ROUNDING
        uids = (one["metadata"]["uid"] for one in self._serving(pod))
        new = [uid for uid in uids if self._created[uid] >= since and uid not in self._spent]
        if new:
            self._spent.add(min(new, key=self._created.__getitem__))
        return "replaced" if new or len(self._serving(pod)) >= self._wanted(pod) else ""

    def _why_let_through(self, request: DrainRequest, wait: _Wait) -> str:
        """Return the documented exception under which a pod leaves without a replacement, or nothing."""
        if not request.guarded:
            return "while nothing was held"
        hold = self._holds.get(request.uid)
        if hold is None or hold["status"]["phase"] == "Cancelled":
            if request.at - wait.held_since >= _WRITTEN_WITHIN:
                return "as their hold could not be written"
            return "at the deadline" if hold and hold["status"].get("cause") == "deadline" else ""
        patient = hold["status"].get("drainer") == "kubectl" and not request.is_named
        longest = self.rules.long_deadline if patient else self.rules.deadline
        if request.at + _ROUNDING >= hold["spec"]["requestedAt"] + longest:
            return "at the deadline"
        return self._excuses.get(request.uid, "")

    def _why_not_held(self, request: DrainRequest) -> str:
        """Return why a hold would have been needless, in vain or harmful, or nothing."""
        name = request.pod["spec"]["nodeName"]
        opened = {
            one["metadata"]["name"]
            for one in self._state.of("Node", "")
            if not one.get("spec", {}).get("unschedulable")
        }
        if name in opened:
            return ""
        if not self.rules.full_capacity and any(
            one["spec"]["nodeName"] in opened for one in self._serving(request.pod)
        ):
            return "as other replicas served"
        if not opened:
            return "as no replacement fitted"
        node = self._state.find("Node", "", name) or {"metadata": {}}
        by_hand = any(one["manager"] == "kubectl" for one in node["metadata"].get("managedFields") or ())
        if (request.is_named or not by_hand) and any(0 <= at - request.at <= _ROUNDING for at in self.unfit_at):
            return "as room was short"
        return self._why_hurried(request) if by_hand or request.is_named else "as their drainer is not known to wait"

    def _why_hurried(self, request: DrainRequest) -> str:
        """Look for another workload of the node that serves nowhere else, and whose new pod fits on no node."""
        node = request.pod["spec"]["nodeName"]
        for owner, pod in self._served_on.get(node, {}).items():
            members = [*self._state.members(self._workload(pod))]
            serves_on = {one["spec"]["nodeName"] for one in members if is_healthy(one)}
            soon = any(0 <= at - request.at <= _ROUNDING for at in self.unfit_of.get(owner, ()))
            down = (soon and serves_on <= {node}) or (not serves_on and any(map(_is_unfit, members)))
            if down and self._workload(pod) != self._workload(request.pod):
                return "as another workload needed the node back"
        return ""

    def _judge_delay(self, request: DrainRequest, wait: _Wait) -> None:
        if request.answer == "held":
            wait.held_since = min(wait.held_since, request.at)
            if (lasted := request.at - self._known_since(request, wait)) > self.rules.long_deadline + _ROUNDING:
                text = f"was still held after {lasted:.0f} s; the deadline is {self.rules.long_deadline:g} s"
                self._report(request, Violation.HELD_TOO_LONG, text)
        stall = self._find_stall(request)
        if stall != wait.stall:
            wait.stall, wait.stalled_since = stall, request.at
        elif stall and (lasted := request.at - wait.stalled_since) > self.rules.longest_stall:
            self._report(request, Violation.STALLED_DRAIN, f"kept its drain waiting for {lasted:.0f} s, {stall}")

    def _known_since(self, request: DrainRequest, wait: _Wait) -> float:
        """Return when the deadline began. A replica that dies before it has written the hold takes its time along."""
        hold = self._holds.get(request.uid)
        stored: float = hold["spec"]["requestedAt"] if hold else wait.held_since
        return stored if 0 <= stored - wait.held_since <= _WRITTEN_WITHIN else wait.held_since

    def _find_stall(self, request: DrainRequest) -> str:
        """Return why a refusal brings the drain no nearer to its end, or nothing."""
        pod, state = request.pod, self._state
        budgets = (one for one in state.of("PodDisruptionBudget", pod["metadata"]["namespace"]) if covers(one, pod))
        spare = min((count_spare(one, state) for one in budgets), default=1)
        if request.answer == "refused":
            return "although its PDB could spare it" if spare > 0 else ""
        if replica_set_of(pod):
            return "and the leader started no replacement" if request.led and spare >= 0 else ""
        whole = sum(bool(replica_set_of(one)) for one in self._serving(pod)) >= self._wanted(pod)
        return "although its workload was whole without it" if whole else ""

    def _workload(self, pod: Object) -> Key:
        return self._state.workload(pod) or ("Pod", pod["metadata"]["namespace"], pod["metadata"]["name"])

    def _wanted(self, pod: Object) -> int:
        workload = self._state.objects.get(self._workload(pod))
        return 0 if workload is None else int(workload["spec"].get("replicas", 1))

    def _siblings(self, pod: Object) -> list[Object]:
        members = self._state.members(self._workload(pod))
        return [one for one in members if one["metadata"]["uid"] != pod["metadata"]["uid"]]

    def _serving(self, pod: Object) -> list[Object]:
        return [*filter(is_healthy, self._siblings(pod))]

    def _report(self, request: DrainRequest, kind: Violation, text: str) -> None:
        if (request.uid, kind) not in self._reported:
            self._reported.add((request.uid, kind))
            self.findings.append(Finding(f"{request.pod['metadata']['name']} {text}", kind))


def _owner_of(pod: Object) -> str:
    return next((str(one["uid"]) for one in pod["metadata"].get("ownerReferences") or ()), "")


def _is_unfit(pod: Object) -> bool:
    return "status" in pod and condition(pod, "PodScheduled").get("reason") == "Unschedulable"


def _blocks_pods(kind: str, body: Object) -> bool:
    if kind == "ResourceQuota":
        return bool(body["spec"]["hard"].get("pods") == "0")
    return kind == "ReplicaSet" and "status" in body and condition(body, "ReplicaFailure").get("status") == "True"


def held_pods(requests: Sequence[DrainRequest]) -> frozenset[str]:
    """Return the UIDs of the pods for which a drain has waited, also if a PDB made it wait."""
    return frozenset(one.uid for one in requests if one.answer != "granted")


def audit_holds(changes: Sequence[ObjectRevision], requests: Sequence[DrainRequest], rules: HoldRules) -> HoldAudit:
    """Replay the changes, and judge each request by the cluster as it was then."""
    unfit = [one for one in changes if one.kind == "Pod" and _is_unfit(one.body)]
    audit = HoldAudit(rules, [one.at for one in unfit])
    for one in unfit:
        audit.unfit_of.setdefault(_owner_of(one.body), []).append(one.at)
    events: Sequence[Sequence[ObjectRevision | DrainRequest]] = changes, requests
    for event in merge(*events, key=lambda one: one.revision):
        if isinstance(event, DrainRequest):
            audit.asked(event)
        else:
            audit.changed(event)
    return audit

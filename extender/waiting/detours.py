"""Tracks detours: a pod is refused kube-scheduler's sample of the nodes, is nominated to its node, and tries again.

Where nominating is forbidden, the pod goes through the next samples until one has its node. A detour is bounded in time
and in tries, after which the pod takes what it is offered. Times are monotonic seconds.

Each try takes about a second, or another turn in the queue during a burst, and leaves a `FailedScheduling` Event. Plans
and drains do not count the pod as unschedulable. Autoscalers do until it is nominated, but find that it fits.

If a batch of Karpenter's closes before the nomination, Karpenter may add a node for a preference that no node meets,
unless its `PREFERENCE_POLICY` is `Ignore`.
"""

import threading
from collections import Counter
from collections.abc import Collection
from dataclasses import dataclass, field, replace
from typing import Final

from extender.caches import PodAndNodeCache
from extender.samples import SampleRecogniser
from extender.trackers.preferences import PreferenceTracker
from policies.feasibility.scheduler_scores import SAMPLE_SIZE
from policies.placement.filter import FilterDecision, PlacementView, decide_filter
from policies.placement.filter_reasons import Reason
from policies.placement.sampling import (
    intended_nodes,
    is_closed_sample,
    is_poor_sample,
    last_resorts,
    missed_node,
    nodes_judged,
)
from policies.values.pods import NOT_IN_SAMPLE, Owner, Pod

_LONGEST: Final = 15.0  # outlasts kube-scheduler's longest back-off
_MOST_TRIES: Final = 3
_FORBIDDEN_FOR: Final = 60.0  # then a nomination is tried again, since the permission may have been granted
_MOST_REJECTED: Final = 2  # preferred nodes; then something unknown here keeps the pod off them, such as a volume
_PAUSE: Final = 60.0  # for which its siblings do not try either
_SEEN_WITHIN: Final = 1.0  # until the watch shows a nomination


@dataclass(slots=True, kw_only=True)
class _Detour:
    """`node` is the node to try next, if any. `refused` is the pod as it was in the last call, if that was refused.

    `preferred` is the node that was chosen for the pod's soft constraints.
    """

    until: float
    node: str | None = None
    preferred: str | None = None
    refused: Pod | None = None
    tries: int = 0
    nominated: set[str] = field(default_factory=set)
    rejected: set[str] = field(default_factory=set)
    writes_from: float = 0.0


def _wanted(pod: Pod, view: PlacementView, detour: _Detour) -> list[str]:
    """Return the nodes for which a nomination still holds."""
    intended = intended_nodes(pod, view)
    node = detour.preferred
    if node is None or view.planned or any(node in nodes for nodes in last_resorts(view)):
        return intended
    return intended or [node]


def _is_worth_more_samples(pod: Pod, sample: Collection[str], view: PlacementView) -> bool:
    """Return whether a pod that cannot be nominated should wait for a sample that has its node."""
    if view.preemption is not None:
        return False  # the placeholders' node is full, so no sample will have it
    passed = decide_filter(pod, sample, view).passed
    gets_checked_node = bool(passed) and set(passed).issubset(intended_nodes(pod, view))
    return not gets_checked_node


class DetourTracker:
    """The detours of pending pods, by UID. Thread-safe."""

    def __init__(self, cache: PodAndNodeCache) -> None:
        self.preferences = PreferenceTracker(cache)
        self._cache = cache
        self._paused_until: dict[Owner | str, float] = {}
        self._has_adopted = False
        self._detours: dict[str, _Detour] = {}
        self._samples = SampleRecogniser()
        self._forbidden_until: dict[str, float] = {}  # by namespace
        self._lock = threading.Lock()

    def filter(self, pod: Pod, names: Collection[str], view: PlacementView, *, now: float) -> FilterDecision | None:
        """Answer a filter call that concerns a sample or a detour. Return None for any other."""
        is_sample = self._samples.is_sample(pod.scheduler_name, offered=len(names), nodes=len(view.nodes), now=now)
        if pod.nominated_node is not None or not self._has_adopted:
            self._adopt(pod, now)
        if not (is_sample or pod.uid in self._detours) or view.scope.exemption(pod) is not None:
            return None
        with self._lock:
            detour = self._detours.get(pod.uid) or _Detour(until=now + _LONGEST)
            nominated = pod.nominated_node
            awaited = detour.node
            detour.node = None
            detour.refused = None
            if nominated is not None and nominated not in detour.nominated:
                return None  # the pod has preempted
            # Nothing was preempted for our own nomination, so that node gets every check.
            plain = pod if nominated is None else replace(pod, nominated_node=None)
            if nominated is not None and [*names] != [nominated]:
                detour.rejected.add(nominated)  # kube-scheduler tries it before any other
            elif nominated is not None and nominated not in {*detour.rejected, *_wanted(pod, view, detour)}:
                detour.rejected.add(nominated)  # only once, because the search that follows may find no other
                return FilterDecision(passed=[], refused={Reason.DESTINATION: [nominated]})
            if detour.preferred is not None and [*names] != [detour.preferred]:
                self._review_preference(pod, names, detour=detour, now=now)
            if is_sample and now < detour.until and self._skips(plain, names, view, detour=detour, awaited=awaited):
                self._detours[pod.uid] = detour
                detour.refused = pod
                # kube-scheduler would seek victims on the full nodes that it passed, unless these are refused too.
                return FilterDecision(passed=[], refused={Reason.SAMPLE: [*{*names, *view.nodes}]})
        return decide_filter(plain, names, view, asked=nodes_judged(view, len(names)) if is_sample else None)

    def _adopt(self, pod: Pod, now: float) -> None:
        """Take over the nominations of an earlier process. A preemption would have replaced the pod's message.

        This waits for a call, because a standby replica would not learn that such a pod has gone on to preempt.
        """
        with self._lock:
            pods = [pod] if self._has_adopted else [pod, *self._cache.pending()]
            self._has_adopted = self._has_adopted or len(pods) > 1
            for pending in pods:
                node = pending.nominated_node
                if node and NOT_IN_SAMPLE in pending.unscheduled and pending.scheduler_name == pod.scheduler_name:
                    detour = _Detour(until=now + _LONGEST, preferred=node, nominated={node})
                    self._detours.setdefault(pending.uid, detour)

    def _review_preference(self, pod: Pod, names: Collection[str], *, detour: _Detour, now: float) -> None:
        """Give up a pod's preferred node, unless the pod has merely come back before its nomination."""
        if detour.preferred in {*detour.rejected, *names} or now >= detour.until:
            detour.preferred = None
            self.preferences.release(pod.uid)
            if len(detour.rejected) >= _MOST_REJECTED or not detour.until:
                self._paused_until[pod.owner or pod.uid] = now + _PAUSE

    def _skips(
        self, pod: Pod, sample: Collection[str], view: PlacementView, *, detour: _Detour, awaited: str | None
    ) -> bool:
        """Return whether the pod skips this sample, and note the node that it tries next."""
        if view.plan is not None and view.plan.held:
            return False
        if view.preemption is not None and detour.rejected:
            return False  # kube-scheduler has now examined the placeholders' node, so it can preempt there
        may_nominate = pod.namespace not in self._forbidden_until
        node = missed_node(pod, sample, view, skip=detour.rejected | self._taken(pod, view))
        if node is not None and not may_nominate and not _is_worth_more_samples(pod, sample, view):
            node = None
        if not (view.planned or view.reserved.own or view.confined_to or view.preemption):
            # A larger sample is kube-scheduler's default, which meets soft constraints as it does without Bayplan.
            seeks_preferred = may_nominate and len(sample) == SAMPLE_SIZE
            if seeks_preferred and detour.preferred is None and (pod.owner or pod.uid) not in self._paused_until:
                detour.preferred = self.preferences.choose(pod, sample, view, skip=detour.rejected)
            node = detour.preferred
        if not view.planned and is_closed_sample(sample, view):
            detour.node = node
            return True  # not counted as a try: the pod would preempt, or land where it may not run
        # Karpenter would see a pod that waits without a nomination, and buy a node for a preference that none meets.
        if node is None and (view.planned or pod.constraints.preferences or not is_poor_sample(sample, view)):
            return False
        detour.tries += node is None or node != awaited
        if detour.tries > _MOST_TRIES:
            return False
        detour.node = node
        return True

    def _taken(self, pod: Pod, view: PlacementView) -> set[str]:
        """Return the planned nodes whose open places the pod's siblings are already on their way to."""
        if view.plan is None or view.plan.kind is None:
            return set()
        coming = Counter(
            detour.node for detour in self._detours.values() if detour.refused and detour.refused.owner == pod.owner
        )
        return {name for name, places in view.plan.open.items() if coming[name] >= places}

    def vetoes(self, pod: Pod, candidates: Collection[str]) -> bool:
        """Return whether a pod that skipped a sample would preempt only on nodes too new to have been refused."""
        detour = self._detours.get(pod.uid)
        return detour is not None and detour.refused is not None and self._cache.nodes.keys().isdisjoint(candidates)

    def give_up(self, uid: str) -> None:
        """Let a pod take the next sample."""
        with self._lock:
            if (detour := self._detours.get(uid)) is not None:
                detour.until = 0.0

    def note_forbidden(self, pod: Pod, *, now: float) -> None:
        """Stop nominating in a pod's namespace for a while. Pods there no longer wait for a preferred node."""
        with self._lock:
            self._forbidden_until[pod.namespace] = now + _FORBIDDEN_FOR
            for detour in self._detours.values():
                if detour.preferred is not None and detour.refused and detour.refused.namespace == pod.namespace:
                    detour.until = 0.0

    def forget(self, uid: str) -> None:
        """Drop a pod that is bound, gone or about to preempt."""
        if uid in self._detours:
            with self._lock:
                self._detours.pop(uid, None)
                self.preferences.release(uid)

    def due_nominations(self, now: float) -> list[tuple[Pod, str | None]]:
        """Return the pods to nominate now, each with its node, or with None to take its nomination back.

        kube-scheduler may clear a nomination when it reports a failed attempt. So one is written only after that
        report, and again if it disappears. Autoscalers ignore a nominated pod, so one that fits nowhere loses it.
        """
        due: list[tuple[Pod, str | None]] = []
        with self._lock:
            self._paused_until = {owner: until for owner, until in self._paused_until.items() if now < until}
            self._forbidden_until = {name: until for name, until in self._forbidden_until.items() if now < until}
            for uid, detour in [*self._detours.items()]:
                if (pod := self._cache.waiter(uid)) is None:
                    if now > detour.until + _LONGEST:
                        del self._detours[uid]
                        self.preferences.release(uid)
                    continue
                if detour.preferred is not None and pod.unschedulable_since is not None and detour.nominated:
                    self.preferences.release(uid)
                if pod.namespace in self._forbidden_until:
                    continue
                node = detour.node if now < detour.until and NOT_IN_SAMPLE in pod.unscheduled else None
                stranded = pod.unschedulable_since is not None and pod.nominated_node in detour.nominated
                if now >= detour.writes_from and (stranded or node not in {None, pod.nominated_node}):
                    detour.writes_from = now + _SEEN_WITHIN
                    detour.nominated.update(filter(None, [node]))
                    due.append((pod, node))
        return due

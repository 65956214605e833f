"""Tells a workload's owners in Events what became of a held eviction. It names no user, and holds up no drain."""

from collections import deque
from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from descheduler.reporting import event_reasons
from descheduler.reporting.events import EventWriter, Notice, about_pod, about_workload
from policies.drains import stranded
from policies.values.cluster import Cluster
from policies.values.drains import Drainer, EvictionHold, HoldPhase, PassCause
from policies.values.formatting import format_duration
from policies.values.pods import Pod
from sources.runtime import Clock

_MOST_QUEUED: Final = 2000  # the oldest are dropped
_MOST_AT_ONCE: Final = 20
_WRITE_FOR: Final = 0.2  # seconds at a time
_SLOW: Final = 1.5  # seconds; after a turn that long, Events rest and leave the thread to the holds
_REST: Final = 30.0
_LEFT: Final = frozenset({HoldPhase.EVICTED, HoldPhase.DONE})
_DRAINERS: Final = {
    Drainer.KUBECTL: "kubectl drain",
    Drainer.KARPENTER: "Karpenter",
    Drainer.CLUSTER_AUTOSCALER: "Cluster Autoscaler",
}
# The messages of these causes quote an administrator or the policy, or name another team's workload.
_DISCREET: Final[dict[PassCause | None, str]] = {
    PassCause.HALTED: "Bayplan is paused or stopped",
    PassCause.STRANDED: stranded.describe("another workload of the node"),
}


class HoldEvents:
    """Queues the Events of holds, and writes a few at a time."""

    def __init__(self, writer: EventWriter, clock: Clock) -> None:
        self._writer = writer
        self._clock = clock
        self._queue: deque[Notice] = deque(maxlen=_MOST_QUEUED)
        self._rests_until = 0.0

    def note(self, before: EvictionHold, hold: EvictionHold, cluster: Cluster) -> None:
        """Queue the Events for a step that has been stored."""
        workload = cluster.workloads.get(hold.workload) if hold.workload else None
        for reason, message in _describe_step(before, hold):
            pods = [Pod(namespace=hold.namespace, name=hold.pod, uid=hold.pod_uid)]
            if reason == event_reasons.DRAINED and (new := cluster.pods.get(hold.replacement_uid or "")):
                pods.append(new)
            notices = [about_pod(pod, reason=reason, message=message, key=hold.pod_uid) for pod in pods]
            if workload is not None:
                notices += [
                    about_workload(workload.ref, workload.uid, reason=reason, message=message, key=hold.pod_uid)
                ]
            self._queue += (
                replace(notice, type="Warning") if reason == event_reasons.DRAIN_GAP else notice for notice in notices
            )

    def write_some(self) -> None:
        """Write the oldest Events. One that fails is not tried again."""
        began = self._clock.monotonic()
        if began < self._rests_until:
            return
        for _ in range(min(len(self._queue), _MOST_AT_ONCE)):
            self._writer.tell([self._queue.popleft()])
            if (took := self._clock.monotonic() - began) >= _WRITE_FOR:
                self._rests_until = began + _REST if took >= _SLOW else 0.0
                return


def _describe_step(before: EvictionHold, hold: EvictionHold) -> Iterator[tuple[str, str]]:
    """Yield the reason and message of each Event."""
    is_new = not before.changed_at
    who = _DRAINERS.get(hold.drainer, "another program")
    asks = f"{who} asked to evict {hold} from {hold.node}"
    why = _DISCREET.get(hold.cause, hold.message)
    if hold.holding and (is_new or not before.holding):
        longest = format_duration(round(hold.deadline - hold.requested_at))
        yield (
            event_reasons.DRAIN_HELD,
            f"{asks}; Bayplan holds that until a replacement is Ready, for at most {longest}",
        )
    if hold.cause and not before.cause and not hold.observed and not hold.ended and hold.phase not in _LEFT:
        yield event_reasons.DRAIN_RELEASED, f"{asks}; Bayplan does not wait for a replacement: {why}"
    if hold.phase in _LEFT and before.phase not in _LEFT:
        new = f"; the replacement {hold.replacement} takes its place" if hold.replacement else ""
        yield event_reasons.DRAINED, f"{hold} left {hold.node} at the request of {who}: {why}{new}"
    if hold.phase is HoldPhase.DONE and hold.gap:
        yield (
            event_reasons.DRAIN_GAP,
            f"{hold.workload} had no Ready pod for {format_duration(hold.gap)} after {hold} left {hold.node}",
        )
    if hold.phase is HoldPhase.CANCELLED and not hold.observed:
        yield event_reasons.DRAIN_CANCELLED, f"{hold} stays on {hold.node}, and {who} no longer asks to evict it: {why}"

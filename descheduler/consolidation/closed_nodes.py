"""Closes nodes for consolidation, watches over them, and opens them again.

It has a thread of its own, so that a node opens while a solve or a plan is running. Every descheduler has one, whatever
its policy, because an earlier leader may have left a node closed. While no node is marked, it calls no API.
"""

import logging
import math
import threading
from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Final

from descheduler.consolidation import patches
from descheduler.moves.rereading import ControlsReader
from descheduler.reporting import event_reasons
from descheduler.reporting.events import EventWriter, about_node
from descheduler.reporting.metrics import Metrics
from descheduler.reporting.reporter import Reporter
from policies.consolidation.immovable import goes_with_node
from policies.consolidation.objective_misses import Miss, MissTracker
from policies.consolidation.quiet import Trouble
from policies.consolidation.reopening import (
    Opening,
    is_waiting,
    may_take_over,
    outlasts_leader,
    pods_that_fit,
    why_abandoned,
    why_halted,
    why_overdue,
)
from policies.model.policy import Policy
from policies.values.cluster import NODES, PODS, Cluster, Node, is_closed, why_unusable
from policies.values.formatting import format_count
from policies.values.handover import (
    LONGEST_REST,
    ClosedNode,
    OpenCause,
    closed_by,
    closed_until,
    format_time,
    is_being_removed,
    opened_at,
)
from policies.values.pods import Pod
from sources.kube.api import ApiError, Forbidden, KubeApi
from sources.kube.informers import ClusterWatch, ObjectChange
from sources.runtime import Clock

_LOG: Final = logging.getLogger("descheduler.handover")
_WAIT: Final = 0.5
_LOOK_EVERY: Final = 2.0  # seconds; each look reads the pause
_FIT_EVERY: Final = 10.0  # seconds between checks of pods that have been waiting all along
_WORK_EVERY: Final = 10.0
_RETRY_FORBIDDEN: Final = 60.0
_RETRY_UNMARK: Final = 3600.0
# After these, nobody may be left to open the node should the autoscaler change its mind.
_FOR_GOOD: Final = frozenset({OpenCause.SHUTDOWN, OpenCause.SWITCHED_OFF})
_WARNINGS: Final = frozenset({OpenCause.NOT_REMOVED, OpenCause.NOT_EMPTIED})


@dataclass(frozen=True, slots=True, kw_only=True)
class ClosedNodeDependencies:
    """The collaborators of a `ClosedNodeController`. A single run has no `watch`."""

    api: KubeApi
    namespace: str
    holder: str
    watch: ClusterWatch | None
    controls: ControlsReader
    events: EventWriter
    reporter: Reporter
    metrics: Metrics
    clock: Clock
    leads: Callable[[], bool]
    stopping: Callable[[], bool]
    policy: Callable[[], Policy]

    def now(self) -> float:
        """Return the API server's time, as far as it is known."""
        return self.clock.now() if self.watch is None else self.watch.server_time.now()


class ClosedNodeController:
    """Keeps track of the closed nodes. The watch, the cycle and the planner call it from their own threads.

    `on_work` is called every few seconds while a closed node still has pods. `last_pods` has the UIDs of the pods that
    are left to the autoscaler.
    """

    def __init__(self, deps: ClosedNodeDependencies) -> None:
        self._deps = deps
        self._identity = f"{deps.namespace}/{deps.holder}"
        self._opened_by_hand_at = -math.inf
        self._troubles: dict[object, Trouble] = {}  # the newest of each controller, or of each bare pod
        self.on_work: Callable[[], None] = lambda: None
        self.last_pods: frozenset[str] = frozenset()
        self.misses = MissTracker()
        self._closed: dict[str, Node] = {}
        self._drained: set[str] = set()  # the nodes that an autoscaler removes of its own accord
        self._opened_at: dict[str, float] = {}
        # The nodes that this process has closed, or tried to. Each has the pods that waited although they seemed to fit
        # there while it was open: something else keeps those pending.
        self._own: dict[str, frozenset[str]] = {}
        self._given_up: dict[str, Opening] = {}
        self._emptied_at: dict[str, float] = {}
        self._stranded: tuple[str, ...] = ()
        self._reported: tuple[ClosedNode, ...] = ()
        self._nudged = threading.Event()
        self._looks_at = self._fits_at = self._works_at = self._unmarks_at = self._forbidden_until = -math.inf

    # ------------------------------------------------------------------ what the other threads tell and ask

    @property
    def can_close(self) -> bool:
        """Whether this process lives long enough to open a node again. A single run does not."""
        return self._deps.watch is not None

    @property
    def closed(self) -> tuple[ClosedNode, ...]:
        """The nodes that this process has closed, as of the last look."""
        return self._reported

    def troubles(self) -> list[Trouble]:
        """Return the recent events that start a quiet time."""
        return [*self._troubles.copy().values(), Trouble("a node was opened", self._opened_by_hand_at)]

    def held(self) -> set[str]:
        """Return the nodes that this process has closed, except those that it or an autoscaler is about to act on."""
        nodes = (node for node in self._closed.copy().values() if self._is_own(node) and not is_being_removed(node))
        return {node.name for node in nodes} - self._given_up.keys()

    def heard(self, change: ObjectChange) -> None:
        before = change.before
        after = change.after
        if change.kind == NODES and after is None:
            self._forget(before.name)
        elif change.kind == NODES:
            self._see(after)
        elif change.kind == PODS and after is not None and after.node is None and is_waiting(after):
            self._remember(after, "was unschedulable", after.unschedulable_since)
            if self._closed and (before is None or not is_waiting(before)):
                self._nudge()
        elif (
            change.kind == PODS and before and after and after.node in self._drained and _begins_to_leave(before, after)
        ):
            # The autoscaler goes first: it might drain the very nodes that Bayplan fills.
            self._remember(after, f"was drained from {after.node}", self._deps.now())

    def hear_misses(self, misses: Iterable[Miss]) -> None:
        """Take the pods that miss their objectives because of their nodes. Call this before `hear_cycle`."""
        now = self._deps.now()
        self.misses.record(misses, now=now, quiet_for=self._deps.policy().plan.consolidation.quiet_for)
        for pod, movers in self.misses.counted:
            self._troubles[Miss, pod.node] = Trouble(f"{pod} missed its objective on {pod.node}", now, movers)

    def hear_cycle(self, cluster: Cluster, stranded: Iterable[str]) -> None:
        """Take a cycle's snapshot, and the UIDs of the pods that should leave a busy node but have no destination."""
        stranded = tuple(stranded)
        self._stranded = (*stranded, *{pod.uid: None for miss in self.misses.uncured for pod in miss.movers})
        for pod in filter(None, map(cluster.pods.get, stranded)):
            self._remember(pod, "had no destination off its overloaded node", cluster.now)
            self._nudge()
        if self._deps.watch is None:
            for node in cluster.nodes.values():
                self._see(node)
            self.look()

    def close(self, name: str, cluster: Cluster, *, moves: int) -> bool:
        """Close a node, unless it has changed since this snapshot. Return whether it is closed now.

        Raises:
            ApiError: the node may or may not be closed.
        """
        deps = self._deps
        node = cluster.nodes[name]
        until = deps.now() + deps.policy().plan.consolidation.remove_within

        def is_unchanged(fresh: Node) -> bool:
            same = (fresh.uid, fresh.labels, fresh.annotations) == (node.uid, node.labels, node.annotations)
            return (
                same and not is_closed(fresh) and why_unusable(fresh) is None and deps.leads() and not deps.stopping()
            )

        self._given_up.pop(node.name, None)
        self._own[node.name] = frozenset(pod.uid for _, pod, _ in pods_that_fit(cluster, deps.policy(), [node.name]))
        closed = patches.close_node(deps.api, node.name, by=self._identity, until=until, only_if=is_unchanged)
        if closed is None:
            return False
        self._see(closed)
        deps.metrics.removal_steps.labels("closed").inc()
        work = f"; emptying it takes {format_count(moves, 'move')}" if moves else ""
        self._tell(
            node,
            event_reasons.NODE_CLOSED,
            f"closed until {format_time(until)}, so that an autoscaler can remove it{work}",
        )
        return True

    def give_up(self, name: str, why: str) -> None:
        """Have a node opened because it can no longer be emptied."""
        self._given_up[name] = Opening(OpenCause.CANNOT_EMPTY, why)
        self._nudge()

    # ------------------------------------------------------------------ its own thread

    def run(self, stop: threading.Event) -> None:
        """Watch over the closed nodes until `stop` is set. Run this under `supervise()`."""
        while not stop.is_set():
            self._nudged.wait(_WAIT)
            self.look()

    def look(self) -> None:
        """Open the nodes that must not stay closed, if a look is due or a watch event has asked for one."""
        deps = self._deps
        at = self._deps.clock.monotonic()
        if not self._nudged.is_set() and at < self._looks_at:
            return
        self._nudged.clear()
        self._looks_at = at + _LOOK_EVERY
        for key, trouble in self._troubles.copy().items():
            # Twice the quiet time, since a pod also explains the quiet time of a node that is added for it.
            if deps.now() - trouble.at > 2 * deps.policy().plan.consolidation.quiet_for:
                del self._troubles[key]
        if not (self._closed or self._opened_at or self._reported):
            return
        if not deps.leads():
            self._reported = ()
            deps.metrics.show_closed((), overdue=0)
            return
        if at >= self._forbidden_until:
            self._take_over()
        pods = self._count_pods()
        if at >= self._forbidden_until:
            for name, opening in self._decide(pods).items():
                self._open(name, opening)
        self._report(pods)
        self._unmark_expired()
        if any(node.pods for node in self._reported) and at >= self._works_at:
            self._works_at = at + _WORK_EVERY
            self.on_work()

    def shut_down(self, *, expects_successor: Callable[[], bool] = lambda: False) -> None:
        """Open the nodes that this process has closed, unless a successor takes them over. It must hold the Lease."""
        if self._own and outlasts_leader(self._deps.policy()) and expects_successor():
            return
        for name in sorted(self._own):
            self._open(name, Opening(OpenCause.SHUTDOWN, "the descheduler is shutting down"))
        if self._reported and self._deps.leads():
            self._report(Counter())

    def _take_over(self) -> None:
        """Become the holder of the nodes that the last leader has left closed. Their deadlines stay."""
        deps = self._deps

        def is_due(node: Node) -> bool:
            return may_take_over(node, deps.policy(), namespace=deps.namespace, now=deps.now()) and deps.leads()

        if not self.can_close:
            return
        for name, node in self._closed.copy().items():
            if self._is_own(node) or not is_due(node):
                continue
            until = closed_until(node) or 0.0
            self._own[name] = frozenset()
            try:
                taken = patches.close_node(deps.api, name, by=self._identity, until=until, only_if=is_due)
            except ApiError as error:  # it is then opened as abandoned
                _LOG.warning("failed to take over node %s: %s", name, error)
                continue
            if taken is not None:
                self._see(taken)
                _LOG.info("node %s stays closed: took over from %s", name, closed_by(node))

    def _decide(self, pods: Mapping[str, int]) -> dict[str, Opening]:
        """Return the nodes to open, each with its reason."""
        deps = self._deps
        now = self._deps.now()
        policy = self._deps.policy()
        nodes = self._closed.copy()
        own = {name: node for name, node in nodes.items() if self._is_own(node)}
        found = {name: why_abandoned(nodes[name], namespace=deps.namespace, now=now) for name in nodes.keys() - own}
        if own and deps.watch is not None:
            # First, and without any API call: an autoscaler scans for pending pods every few seconds.
            needed = self._find_needed(deps.watch, own)
            halted = None if needed else why_halted(policy, deps.controls.read(policy)) or _why_blind(deps.watch)
            for name, node in own.items():
                empty_for = now - self._emptied_at.get(name, now)
                overdue = why_overdue(node, policy, now=now, pods=pods.get(name, 0), empty_for=empty_for)
                # A halt makes plans fail, for which the node must not be blamed.
                found[name] = needed.get(name) or overdue or halted or self._given_up.get(name)
        return {
            name: opening
            for name, opening in sorted(found.items())
            if opening is not None and _may_open(nodes[name], opening)
        }

    def _find_needed(self, watch: ClusterWatch, own: Mapping[str, Node]) -> dict[str, Opening]:
        at = self._deps.clock.monotonic()
        if at < self._fits_at or not (self._stranded or any(map(is_waiting, watch.values(PODS).values()))):
            return {}
        self._fits_at = at + _FIT_EVERY
        fitting = pods_that_fit(watch.snapshot(), self._deps.policy(), own, stranded=self._stranded)
        needed = {name: opening for name, pod, opening in fitting if pod.uid not in self._own.get(name, ())}
        if needed:  # to try again at the next look, should the patch fail
            self._fits_at = -math.inf
        return needed

    def _open(self, name: str, opening: Opening) -> None:
        deps = self._deps
        known = self._closed.get(name)
        holder = self._identity if known is None else closed_by(known)
        exists = False

        def is_due(fresh: Node) -> bool:
            nonlocal exists
            exists = True
            self._see(fresh)
            held = _is_marked_closed(fresh) and closed_by(fresh) == holder
            return held and _may_open(fresh, opening) and deps.leads()

        try:
            node = patches.open_node(deps.api, name, opening.cause, at=deps.now(), only_if=is_due)
        except ApiError as error:
            _LOG.warning("failed to open node %s: %s", name, error)
            if isinstance(error, Forbidden):
                self._forbidden_until = deps.clock.monotonic() + _RETRY_FORBIDDEN
            return
        if not exists:
            self._forget(name)
        elif node is not None:
            self._see(node)
            self._own.pop(name, None)
            deps.metrics.openings.labels(opening.cause).inc()
            self._tell(
                node, event_reasons.NODE_OPENED, f"opened again: {opening.message}", warning=opening.cause in _WARNINGS
            )

    def _count_pods(self) -> Counter[str]:
        """Count the pods that have yet to leave each closed node, terminating ones included."""
        watch = self._deps.watch
        closed = self._closed.copy()
        pods: Iterable[Pod] = () if watch is None or not closed else watch.values(PODS).values()
        there = (pod for pod in pods if pod.node in closed and pod.uid not in self.last_pods)
        return Counter(pod.node or "" for pod in there if not goes_with_node(pod))

    def _report(self, pods: Counter[str]) -> None:
        deps = self._deps
        now = self._deps.now()
        nodes = list(self._closed.copy().values())
        own = sorted(filter(self._is_own, nodes), key=lambda node: node.name)
        empty = [node for node in own if not pods[node.name]]
        for node in empty:
            if node.name not in self._emptied_at:
                deps.metrics.removal_steps.labels("emptied").inc()
                state = "empty but for any pods that are left to a drain" if self.last_pods else "empty"
                self._tell(node, event_reasons.NODE_EMPTIED, f"{state}, and waits for an autoscaler to remove it")
        self._emptied_at = {node.name: self._emptied_at.get(node.name, now) for node in empty}
        closed = tuple(
            ClosedNode(name=node.name, deadline=closed_until(node) or now, pods=pods[node.name]) for node in own
        )
        overdue = sum((closed_until(node) or 0.0) < now and not is_being_removed(node) for node in nodes)
        deps.metrics.show_closed(closed, overdue=overdue)
        if closed != self._reported:
            self._reported = closed
            deps.reporter.write_closed(closed)

    def _unmark_expired(self) -> None:
        """Remove the annotations of the nodes that were opened too long ago to matter."""
        deps = self._deps
        now = self._deps.now()
        longest = max(LONGEST_REST, deps.policy().plan.consolidation.quiet_for)
        expired = [name for name, at in self._opened_at.copy().items() if now - at > longest]
        if not expired or deps.clock.monotonic() < self._unmarks_at:
            return
        self._unmarks_at = deps.clock.monotonic() + _RETRY_UNMARK
        try:
            for name in expired:
                patches.unmark_node(deps.api, name, only_if=lambda node: not is_closed(node) and deps.leads())
        except ApiError as error:
            _LOG.debug("failed to remove the annotations of an opened node: %s", error)

    # ------------------------------------------------------------------ bookkeeping

    def _remember(self, pod: Pod, what: str, at: float) -> None:
        known = self._troubles.get(key := pod.owner or pod.uid)
        if known is None or known.at < at:
            self._troubles[key] = Trouble(f"{pod} {what}", at, [pod])

    def _is_own(self, node: Node) -> bool:
        # A restarted container may have its predecessor's name.
        return is_closed(node) and closed_by(node) == self._identity and node.name in self._own

    def _see(self, node: Node) -> None:
        if is_being_removed(node) and not is_closed(node):
            self._drained.add(node.name)
        else:
            self._drained.discard(node.name)
        if _is_marked_closed(node):
            known = self._closed.get(node.name)
            self._closed[node.name] = node
            if known is None:
                self._nudge()
        elif self._closed.pop(node.name, None) is not None and opened_at(node) is None:
            self._opened_by_hand_at = self._deps.now()  # `bayplan give-back` leaves no annotation
        if (at := opened_at(node)) is None:
            self._opened_at.pop(node.name, None)
        else:
            self._opened_at[node.name] = at

    def _forget(self, name: str) -> None:
        self._drained.discard(name)
        self._opened_at.pop(name, None)
        self._given_up.pop(name, None)
        if self._closed.pop(name, None) is not None and name in self._own:
            _LOG.info("node %s was removed", name)
            self._deps.metrics.removal_steps.labels("removed").inc()
        self._own.pop(name, None)

    def _nudge(self) -> None:
        self._fits_at = -math.inf
        self._nudged.set()

    def _tell(self, node: Node, reason: str, state: str, *, warning: bool = False) -> None:
        message = f"node {node.name} is {state}"
        _LOG.log(logging.WARNING if warning else logging.INFO, "%s", message)
        notice = about_node(node.name, node.uid, reason=reason, message=message, key=f"{self._deps.now():.0f}")
        self._deps.events.tell([replace(notice, type="Warning") if warning else notice])


def _begins_to_leave(before: Pod, after: Pod) -> bool:
    left, leaves = (pod.terminating or pod.detached is not None for pod in (before, after))
    return leaves and not left and not goes_with_node(after)


def _is_marked_closed(node: Node) -> bool:
    """Return whether a node has the taint, or still names its holder after the taint was removed by hand."""
    return is_closed(node) or bool(closed_by(node))


def _may_open(node: Node, opening: Opening) -> bool:
    """Return False for a node that an autoscaler is removing. Its own taint keeps pods away, and it needs no help."""
    return opening.cause in _FOR_GOOD or not is_being_removed(node)


def _why_blind(watch: ClusterWatch) -> Opening | None:
    why = watch.troubles().get(PODS)
    return None if why is None else Opening(OpenCause.BLIND, f"pending pods would go unnoticed: {why}")

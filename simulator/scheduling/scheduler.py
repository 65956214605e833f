"""The scheduling cycle: filter, score and bind one pod at a time, or mark it unschedulable and preempt."""

import random
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

import numpy as np

from policies.feasibility.occupancy import Mask
from policies.feasibility.scheduler_scores import SAMPLE_SIZE
from policies.placement.sampling import draw_sample
from simulator.kube.objects import KINDS, Failure, Raw
from simulator.kube.server import ApiServer
from simulator.kube.store import StoreChange, key_of
from simulator.kube.writes import PODS, DeleteOptions, Writer, with_condition
from simulator.scheduling.cache import Cache, ClusterEventKind, Event, has_ended, read_bound
from simulator.scheduling.devices import DeviceAllocator
from simulator.scheduling.extenders import ExtenderChain, WsgiExtender
from simulator.scheduling.filters import NO_NODES, Diagnosis, diagnose, fit_error, node_trial
from simulator.scheduling.pods import Nominations, PodInfo, read_pod
from simulator.scheduling.preemption import PREEMPTED, PostFilterResult, Preemption
from simulator.scheduling.queue import Queue, QueuedPodInfo
from simulator.scheduling.scores import FeasibleRows, score

_UNSCHEDULABLE: Final = "Unschedulable"
_ERROR: Final = "SchedulerError"


class KubeScheduler:
    """A simulated kube-scheduler that runs on the API server's clock.

    It has one profile, `name`, and its `percentageOfNodesToScore` is 100, or 1 with `samples`. With `packs`, it
    scores by `MostAllocated`.

    It tracks changes by itself but schedules only in `step`: call that after any change, and as time passes.
    Only extender calls take virtual time. All randomness comes from `seed`.
    """

    def __init__(  # noqa: PLR0913  # its configuration
        self,
        server: ApiServer,
        *,
        name: str = "default-scheduler",
        extenders: Sequence[WsgiExtender] = (),
        preemption: bool = True,
        seed: int = 0,
        other_names: Sequence[str] = (),
        packs: bool = False,
        samples: bool = False,
    ) -> None:
        self.name = name
        self.scheduler_names = {name, *other_names}  # a replay adds those of the recorded pods
        self._server = server
        self._preemption = preemption
        self._packs = packs
        self._samples = samples
        self._next_sample = 0
        self._random = random.Random(seed)  # noqa: S311  # it breaks ties
        self._cache = Cache.empty()
        self._extenders = ExtenderChain(extenders, self._cache)
        self._queue = Queue()
        self._devices = DeviceAllocator()
        self._nominations = Nominations()
        self._free_at = 0.0
        with server.writing() as writer:
            for change in existing_objects(writer):
                self.react(change, writer)
            server.join(self)

    # ------------------------------------------------------------------ event handlers

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Handle an API change (`addAllEventHandlers`)."""
        if change.kind is not PODS:
            self._emit(*self._cache.take(change))
            if self._devices.take(change):
                self._emit(Event(what=ClusterEventKind.DEVICES))
        elif change.type == "DELETED" or has_ended(change.now):
            self._on_pod_gone(change.now)
            self._devices.release(change.now, writer)
        elif change.now["spec"].get("nodeName"):
            self._on_bound_pod(change)
            if "resourceClaims" in change.now["spec"]:
                self._devices.allocate(self._cache.bound[change.now["metadata"]["uid"]].pod, writer)
        elif change.now["spec"].get("schedulerName", "default-scheduler") in self.scheduler_names:
            self._on_pending_pod(change.now)

    def _emit(self, *events: Event) -> None:
        for event in events:
            self._queue.happened(event, self._now)

    def _on_pod_gone(self, raw: Raw) -> None:
        uid = raw["metadata"]["uid"]
        info = self._cache.unbind(uid)
        waiting = self._queue.get(uid)
        nominated = self._nominations.node_of(uid)
        self._forget(uid)
        if info is not None:
            self._emit(Event(what=ClusterEventKind.POD_GONE, pod=info.pod))
        elif nominated and waiting is not None:
            self._release(waiting.info)

    def _on_bound_pod(self, change: StoreChange) -> None:
        uid = change.now["metadata"]["uid"]
        known = self._cache.bound.get(uid)
        self._forget(uid)
        info = read_bound(change, known)
        if info is not None:
            self._cache.bind(info)
        if not (change.before or {}).get("spec", {}).get("nodeName"):
            self._emit(Event(what=ClusterEventKind.POD_BOUND, pod=self._cache.bound[uid].pod))
        elif info is not None and known is not None:
            self._emit(Event(what=ClusterEventKind.POD_CHANGED, pod=info.pod, old_pod=known.pod))
        else:
            self._emit(Event(what=ClusterEventKind.POD_TOUCHED))

    def _on_pending_pod(self, raw: Raw) -> None:
        uid = raw["metadata"]["uid"]
        if uid in self._cache.bound:
            return  # a stale update: the pod is already bound
        info = read_pod(raw)
        waiting = self._queue.get(uid)
        if waiting is None:
            self._nominations.put(info, info.pod.nominated_node)
            self._queue.add(info, self._now)
            return
        before = waiting.info
        waiting.info = info
        changed = info.pod.nominated_node != before.pod.nominated_node
        self._nominations.put(info, info.pod.nominated_node if changed else self._nominations.node_of(uid))
        self._queue.happened_to(
            waiting, Event(what=ClusterEventKind.ITSELF, pod=info.pod, old_pod=before.pod), self._now
        )
        if before.pod.nominated_node not in {None, info.pod.nominated_node}:
            self._release(before)

    def _forget(self, uid: str) -> None:
        self._queue.remove(uid)
        self._nominations.remove(uid)

    def _release(self, info: PodInfo) -> None:
        """Requeue the pods that a removed nomination may have blocked."""
        self._emit(Event(what=ClusterEventKind.POD_GONE, pod=info.pod, most=info.pod.priority))

    # ------------------------------------------------------------------ scheduling cycle

    @property
    def _now(self) -> float:
        return self._server.monotonic()

    def busy_for(self) -> float:
        """Return how many more seconds the scheduler is blocked on extender calls."""
        return max(self._free_at - self._now, 0.0)

    def step(self) -> int:
        """Try to schedule every pod that is due; return how many were bound."""
        bound = 0
        now = self._now
        self._queue.pass_time(now)
        while self._free_at <= now and (waiting := self._queue.pop(now)) is not None:
            bound += self._schedule(waiting)
            if self._extenders.waited:
                self._free_at = now + self._extenders.waited
                self._extenders.waited = 0.0
        return bound

    def _schedule(self, waiting: QueuedPodInfo) -> bool:
        """Try one pod (`scheduleOnePod`); return whether it was bound."""
        info = waiting.info
        if info.pod.terminating:  # skipPodSchedule
            self._forget(info.uid)
            return False
        if not self._cache.standing.rows.nodes:
            self._fail(waiting, frozenset(), _UNSCHEDULABLE, PostFilterResult(NO_NODES, nominate=""))
            return False
        best, found = self._find(info)
        if len(best):
            row = best[self._random.randrange(len(best))]
            return self._bind(waiting, self._cache.standing.rows.nodes[row].name)
        outcome = self._preempt(info, found)
        says = fit_error(len(found.open), found.reasons, outcome.says)
        plugins = frozenset(found.plugins)
        self._fail(waiting, plugins, _UNSCHEDULABLE, PostFilterResult(says, outcome.nominate, outcome.victims))
        return False

    # ------------------------------------------------------------------ looking for a node

    def best_nodes(self, pod: str, namespace: str = "default") -> Sequence[str]:
        """Return the nodes that tie for a pending pod's highest score. This calls the extenders."""
        raw = self._server.find("pods", pod, namespace)
        waiting = None if raw is None else self._queue.get(raw["metadata"]["uid"])
        if waiting is None:
            raise ValueError(f"pod {namespace}/{pod} is not in the queue of {self.name}")
        nodes = self._cache.standing.rows.nodes
        return [nodes[row].name for row in self._find(waiting.info)[0].tolist()]

    def _find(self, info: PodInfo) -> tuple[FeasibleRows, Diagnosis]:
        """Return the top-scoring feasible nodes, if any, and the filters' diagnosis (`schedulePod`)."""
        rows = self._cache.standing.rows
        nominated = info.pod.nominated_node
        if nominated in rows.row:  # evaluateNominatedNode
            found = self._filter(info, rows.named([nominated or ""]))
            if found.open.any():
                return np.flatnonzero(found.open), found
        examined = self._examined(info)
        found = self._filter(info, examined)
        found.unresolvable |= ~examined
        chosen = np.flatnonzero(found.open)
        if len(chosen) > 1:
            scores = score(info, self._cache.standing, chosen, self._cache.siblings(info), packs=self._packs)
            scores += self._extenders.scores(info, chosen)
            chosen = chosen[scores == scores.max()]
        return chosen, found

    def _examined(self, info: PodInfo) -> Mask:
        """Return the nodes that are examined until enough are feasible. Only these are candidates for a preemption."""
        rows = self._cache.standing.rows
        every = np.ones(len(rows.nodes), np.bool_)
        if not self._samples or len(every) <= SAMPLE_SIZE:
            return every
        feasible = self._run_plugins(info, every).open
        examined, self._next_sample = draw_sample(feasible, self._next_sample)
        return examined | (rows.named([info.pod.nominated_node or ""]) & ~feasible)

    def _filter(self, info: PodInfo, among: Mask) -> Diagnosis:
        found = self._run_plugins(info, among)
        self._extenders.filter(info, found)
        return found

    def _run_plugins(self, info: PodInfo, among: Mask) -> Diagnosis:
        """Run the filter plugins, counting nominated pods of equal or higher priority."""
        standing = self._cache.standing
        found = diagnose(info.pod, standing, among=among)
        self._devices.filter(info.pod, standing.rows, found)
        for node in self._nominations.nodes():
            row = standing.rows.row.get(node)
            if row is None or not found.open[row]:
                continue
            before = self._nominations.before(info, node)
            refused = node_trial(info, node, standing, before).refusal() if before else None
            if refused is not None:
                found.refuse(row, refused.reasons, refused.plugins, lasting=refused.lasting)
        return found

    # ------------------------------------------------------------------ outcomes

    def _bind(self, waiting: QueuedPodInfo, node: str) -> bool:
        info = waiting.info
        with self._server.writing() as writer:
            try:
                raw = writer.bind(key_of(info.raw), node)
            except Failure as problem:
                self._fail(waiting, frozenset(), _ERROR, PostFilterResult(problem.message, nominate=""))
                return False
            self._forget(info.uid)
            self._cache.bind(replace(info, pod=replace(info.pod, node=node, nominated_node=None), raw=raw))
        return True

    def _preempt(self, info: PodInfo, found: Diagnosis) -> PostFilterResult:
        if not self._preemption:
            return PostFilterResult("", nominate="")
        preemption = Preemption(
            standing=self._cache.standing,
            nominations=self._nominations,
            budgets=self._cache.budgets(),
            consult=self._extenders.preempt,
            random=self._random,
        )
        return preemption.evaluate(info, ~found.open, found.unresolvable)

    def _fail(self, waiting: QueuedPodInfo, refused_by: frozenset[str], reason: str, outcome: PostFilterResult) -> None:
        """Requeue a pod, record the reason in its status, and delete any victims (`handleSchedulingFailure`)."""
        info = waiting.info
        self._queue.put_back(waiting, refused_by, self._now)
        with self._server.writing() as writer:
            raw = writer.store.get(PODS, key_of(info.raw))
            if raw is None or raw["metadata"]["uid"] != info.uid or raw["spec"].get("nodeName"):
                return
            said = {"reason": reason, "message": outcome.says}
            status = with_condition(raw.get("status") or {}, "PodScheduled", "False", at=writer.clock.now(), **said)
            writer.store.replace(PODS, raw | {"status": _nominated(status, outcome.nominate)})
            if outcome.nominate is not None:
                self._nominations.put(info, outcome.nominate)
            self._make_room(info, outcome, writer)

    def _make_room(self, info: PodInfo, outcome: PostFilterResult, writer: Writer) -> None:
        """Clear lower-priority nominations on the node and delete the victims (`prepareCandidateAsync`)."""
        if outcome.victims:
            for lower in self._nominations.after(info, outcome.nominate or ""):
                raw = writer.require(PODS, key_of(lower.raw))
                writer.store.replace(PODS, raw | {"status": _nominated(raw.get("status") or {}, "")})
        why = f"{self.name}: preempting to accommodate a higher priority pod"
        for victim in outcome.victims:
            raw = writer.require(PODS, key_of(victim.raw))
            if "deletionTimestamp" in raw["metadata"]:
                continue
            writer.set_condition(raw, "DisruptionTarget", "True", reason=PREEMPTED, message=why)
            writer.delete(PODS, key_of(raw), DeleteOptions())


def _nominated(status: Raw, node: str | None) -> Raw:
    """Return a status with `node` as the nominated node. An empty string clears it, and None leaves it as is."""
    if node is None:
        return status
    rest = {name: value for name, value in status.items() if name != "nominatedNodeName"}
    return rest | {"nominatedNodeName": node} if node else rest


def existing_objects(writer: Writer) -> Iterator[StoreChange]:
    """Yield an ADDED change for each existing object, nodes and pods last."""
    kinds = sorted(KINDS, key=lambda kind: (kind is PODS, kind.plural == "nodes"))
    for kind in kinds:
        for raw in writer.store.all(kind):
            yield StoreChange(version=writer.store.version, kind=kind, type="ADDED", now=raw)

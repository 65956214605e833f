"""The leader's loop over the held evictions. It has a thread of its own, so that no cycle delays a drain."""

import logging
import threading
from collections import Counter
from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from typing import Final

from descheduler.drains.events import HoldEvents
from descheduler.drains.finishing import MoveFinisher
from descheduler.drains.starting import SurgeStarter
from descheduler.moves.rereading import ControlsReader
from descheduler.moves.surge import patches
from descheduler.moves.surge.obstacles import ObstacleFinder
from descheduler.moves.surge.undo import Reattachment, is_acknowledged, reattach
from descheduler.records.expiry import NO_TIME_BELIEVED, ExpiryClock
from descheduler.records.store import RecordStore, RecordsUnreadable
from descheduler.reporting import event_reasons
from descheduler.reporting.events import EventWriter, about_pod
from descheduler.reporting.metrics import Metrics
from policies.drains import holds
from policies.drains.deadlines import end_of_surge
from policies.drains.eligibility import is_observed
from policies.drains.holds import HoldState
from policies.drains.stakes import stake_of
from policies.eviction.checks.stateful import is_single
from policies.eviction.context import live_context
from policies.eviction.known_load import KnownLoad
from policies.model.policy import Policy
from policies.values.cluster import PODS, REPLICA_SETS, Cluster
from policies.values.controls import Controls
from policies.values.drains import EvictionHold, HoldPhase, PassCause, mark_of
from policies.values.evictions import EvictionRecord
from policies.values.grouping import grouped
from policies.values.pods import Pod
from policies.values.resources import CPU, MEMORY
from policies.values.surges import ROLLBACK_LASTS
from sources.kube.api import ApiError, Conflict, Forbidden, KubeApi
from sources.kube.decode.fields import MalformedObject
from sources.kube.holds import HoldStore, holds_of
from sources.kube.informers import ClusterWatch, ObjectChange
from sources.kube.reflector import Reflector
from sources.kube.rollbacks import ACKNOWLEDGED_WITHIN
from sources.kube.rollouts import RolloutReader
from sources.kube.workload_index import WorkloadIndex
from sources.runtime import Clock

_LOG: Final = logging.getLogger("descheduler.drains")
_LOOK_EVERY: Final = 1.0
_TIDY_EVERY: Final = 30.0
_RECORDS_GOOD_FOR: Final = 30.0
_DELETE_AT_ONCE: Final = 100
# Seconds between the phase GivingBack and the patch, in which the webhook learns to refuse and its last yes is used.
_UNDO_AFTER: Final = 2.0
_RETRY_UNDO: Final = 10.0


@dataclass(frozen=True, slots=True, kw_only=True)
class HoldDependencies:
    """What a `DrainController` works with."""

    api: KubeApi
    watch: ClusterWatch
    controls: ControlsReader
    events: EventWriter
    metrics: Metrics
    clock: Clock
    leads: Callable[[], bool]
    policy: Callable[[], Policy]


class DrainController:
    """Advances the holds. Until the policy enables drains, it makes no request and indexes nothing."""

    def __init__(self, deps: HoldDependencies) -> None:
        api = deps.api
        clock = deps.clock
        namespace = deps.controls.namespace
        self.reflector = Reflector(api, holds_of(namespace), self._heard_hold, clock=clock)
        self._deps = deps
        self._namespace = namespace
        self._store = HoldStore(api, namespace)
        self._events = HoldEvents(deps.events, clock)
        self._finisher = MoveFinisher(api, clock=clock, leads=deps.leads)
        self._obstacles = ObstacleFinder(api, clock=clock, namespace=namespace)
        self._rollouts = RolloutReader(api, clock)
        self._record_store = RecordStore(api, namespace=namespace, writer="", clock=clock)
        self._records: tuple[EvictionRecord, ...] | None = None
        self._index: WorkloadIndex | None = None
        self._nudged = threading.Event()
        self._looks_at = self._tidies_at = self._reads_records_at = 0.0
        self._expiry = ExpiryClock(deps.clock, lambda: NO_TIME_BELIEVED)
        self._undoes_at: dict[str, float] = {}
        self._written: dict[str, tuple[set[str], EvictionHold]] = {}  # with the versions that it has replaced

    def watch(self, stop: threading.Event) -> None:
        """Watch the holds until `stop` is set. With drains off, that ends when their CRD or the right to it goes."""

        def is_enabled() -> bool:
            return self._deps.policy().drains.enabled

        while not stop.is_set():
            if is_enabled():
                self.reflector.run(stop, needed=is_enabled)
            stop.wait(_LOOK_EVERY)

    def run(self, stop: threading.Event) -> None:
        while not stop.is_set():
            self._nudged.wait(_LOOK_EVERY)
            self.look()

    def heard(self, change: ObjectChange) -> None:
        if self._index is not None:
            self._index.heard(change)

    def _heard_hold(self, _before: EvictionHold | None, after: EvictionHold | None) -> None:
        if after is not None and not after.changed_at:
            self._nudged.set()

    def look(self) -> None:
        """Advance every open hold by a step, if a look is due or a new hold has asked for one."""
        deps = self._deps
        at = self._deps.clock.monotonic()
        if not self._nudged.is_set() and at < self._looks_at:
            return
        self._nudged.clear()
        self._looks_at = at + _LOOK_EVERY
        if not self.reflector.synced:
            return
        known = self._read_holds() if deps.leads() and deps.watch.synced else {}
        if not all(hold.ended for hold in known.values()):
            self._step_all(known)
        deps.metrics.show_holds(Counter(hold.phase for hold in known.values()))
        if not self._nudged.is_set():  # a new hold goes first
            self._events.write_some()
        if at >= self._tidies_at:
            self._tidy(known)

    def _read_holds(self) -> dict[str, EvictionHold]:
        """Return the watched holds, with this process's own writes that the watch has yet to show."""
        known = self.reflector.values()
        written = self._written.items()
        self._written = {
            uid: write for uid, write in written if uid in known and known[uid].resource_version in write[0]
        }
        return known | {uid: hold for uid, (_, hold) in self._written.items()}

    def _step_all(self, known: dict[str, EvictionHold]) -> None:
        deps = self._deps
        starter = SurgeStarter(deps.api, clock=deps.clock, namespace=self._namespace, leads=deps.leads)
        of_workload = grouped((hold.workload, uid) for uid, hold in known.items())
        opened = sorted((hold for hold in known.values() if not hold.ended), key=self._turn_of)
        surges = sum(map(self._surges, opened))
        controls = Controls()
        read_at = None
        requested = Counter(hold.caller for hold in opened)
        for hold in opened:
            if not deps.leads():
                return
            if read_at is None or deps.clock.monotonic() - read_at >= _LOOK_EVERY:
                controls = deps.controls.read(deps.policy())
                read_at = deps.clock.monotonic()
            others = [known[uid] for uid in of_workload[hold.workload] if uid != hold.pod_uid]
            surges -= self._surges(hold)
            try:
                state = self._read_state(hold, controls)
                self._step(
                    hold, replace(state, others=others, surges=surges, requested=requested[hold.caller]), starter
                )
            except Conflict:
                _LOG.debug("the hold of %s has changed; the next look takes it up", hold)
            except (ApiError, MalformedObject) as error:
                _LOG.warning("failed to advance the hold of %s: %s", hold, error)
            if hold.pod_uid in self._written:
                known[hold.pod_uid] = self._written[hold.pod_uid][1]
            surges += self._surges(known[hold.pod_uid])

    def _turn_of(self, hold: EvictionHold) -> tuple[float, int, int, str]:
        """Order by the second of the request, then largest first, or small pods take the only room for a large one."""
        requests = (self._deps.watch.get(PODS, hold.pod_uid) or _pod_of(hold)).requests
        return hold.requested_at // 1, -requests[CPU], -requests[MEMORY], hold.pod

    def _surges(self, hold: EvictionHold) -> bool:
        pod = self._deps.watch.get(PODS, hold.pod_uid)
        return hold.phase is HoldPhase.SURGING or (pod is not None and pod.detached is not None and not pod.terminating)

    def _read_state(self, hold: EvictionHold, controls: Controls) -> HoldState:
        watch = self._deps.watch
        policy = self._deps.policy()
        if self._index is None:
            self._index = WorkloadIndex(watch)
            self._index.fill()
        pod = watch.get(PODS, hold.pod_uid)
        cluster = self._index.cut(hold.namespace, hold.workload.name if hold.workload else "", pod)
        if policy.eviction.surge.argo_rollouts:
            cluster = self._rollouts.add_to(cluster, policy, only=None, fresh=not hold.deadline)
        context = live_context(
            cluster,
            policy,
            observing=is_observed(policy, hold.namespace),
            own_namespace=self._namespace,
            controls=controls,
            load=KnownLoad(measured=cluster.nodes),
            records=self._read_records(hold, cluster),
            lookups=self._obstacles,
        )
        replica_set = watch.get(REPLICA_SETS, f"{pod.namespace}/{pod.owner.name}") if pod and pod.owner else None
        failure = None if replica_set is None else replica_set.failure
        replaces = self._find_replaced(hold, cluster)
        return HoldState(context=context, failure=failure, replaces=replaces, is_growing=self._index.is_growing)

    def _find_replaced(self, hold: EvictionHold, cluster: Cluster) -> str | None:
        """Name the pod whose move counts on a hold's pod. Detaching that one too would confuse both rollbacks."""
        detached = (pod for pod in cluster.pods.values() if pod.detached and not pod.terminating)
        moving = {pod.uid for pod in detached if not holds.is_detached_for_drain(pod, self._namespace)}
        if hold.started_at or not moving:
            return None
        records = (record for record in self._recent_records() or () if record.pod_uid in moving and record.surging)
        return next((record.pod for record in records if record.verification.replacement_uid == hold.pod_uid), None)

    def _read_records(self, hold: EvictionHold, cluster: Cluster) -> tuple[EvictionRecord, ...] | None:
        """Return the records if a single replica is yet to surge: it may be known to be Ready only as the leader."""
        workload = cluster.workloads.get(hold.workload) if hold.workload else None
        if workload is None or not is_single(workload) or hold.started_at:
            return None
        return self._recent_records()

    def _recent_records(self) -> tuple[EvictionRecord, ...] | None:
        if (at := self._deps.clock.monotonic()) >= self._reads_records_at:
            self._reads_records_at = at + _RECORDS_GOOD_FOR
            try:
                self._records = self._record_store.read().records
            except RecordsUnreadable as error:  # a surge in vain costs only time, which waiting for them would too
                _LOG.warning("%s; drains go by what was last read", error)
        return self._records

    def _step(self, hold: EvictionHold, state: HoldState, starter: SurgeStarter) -> None:
        """Store a hold's next phase, and only then act on it."""
        context = state.context
        pod = context.cluster.pods.get(hold.pod_uid)
        if pod is None and not hold.changed_at and patches.read_pod(self._deps.api, _pod_of(hold)):
            return  # the webhook's watch is ahead of ours
        step = hold
        if not hold.changed_at:
            drainer = starter.read_drainer(hold, context.policy.drains)
            step = replace(hold, drainer=drainer, stake=stake_of(hold, state.others, context))
        hold = self._write(hold, holds.next_step(step, state), context.cluster)
        if hold.phase is HoldPhase.SURGING and pod is not None and pod.detached is None:
            until = end_of_surge(hold, pod, context.policy)
            if (why := starter.detach(hold, pod, until=until)) is not None:
                step = holds.in_phase(hold, HoldPhase.PASSING, context.now, why, PassCause.CANNOT_SURGE)
                self._write(hold, replace(step, started_at=0.0), context.cluster)
        elif hold.phase is HoldPhase.GIVING_BACK and context.now - hold.changed_at >= _UNDO_AFTER:
            self._give_back(hold, context.cluster)
        elif hold.phase is HoldPhase.LANDED and pod is not None:
            self._finisher.finish(hold, pod, context)

    def _give_back(self, hold: EvictionHold, cluster: Cluster) -> None:
        """Give back a hold's pod, unless that has just been tried, or the request for its rollback is still new."""
        at = self._deps.clock.monotonic()
        now = self._deps.watch.server_time.now()
        self._undoes_at = {key: due for key, due in self._undoes_at.items() if due > at}
        if hold.pod_uid in self._undoes_at or self._awaits_replicas(hold):
            return
        self._undoes_at[hold.pod_uid] = at + _RETRY_UNDO
        if self._store.find(hold.pod_uid) != hold:  # the caller is back, or another leader has taken over
            del self._undoes_at[hold.pod_uid]
            return
        result = self._reattach(hold, asks_first=hold.rollback is None or now >= hold.rollback.until)
        if result.request is not None:
            del self._undoes_at[hold.pod_uid]
            # An older CRD drops the field.
            if (hold := self._write(hold, replace(hold, rollback=result.request), cluster)).rollback is not None:
                self._give_back(hold, cluster)
                return
            result = self._reattach(hold)
        if result.obstacle:
            self._write(hold, replace(hold, rollback=None), cluster)
            message = f"the pod stays detached: {result.obstacle}"
            if self._deps.events.tell([about_pod(_pod_of(hold), reason=event_reasons.UNDO_WAITING, message=message)]):
                _LOG.warning("%s: %s", hold, message)

    def _awaits_replicas(self, hold: EvictionHold) -> bool:
        now = self._deps.watch.server_time.now()
        if hold.rollback is None or now >= hold.rollback.until - ROLLBACK_LASTS + ACKNOWLEDGED_WITHIN:
            return False
        return not is_acknowledged(self._deps.api, self._namespace, hold.pod_uid, now=now)

    def _reattach(self, hold: EvictionHold, *, asks_first: bool = False) -> Reattachment:
        deps = self._deps
        move = mark_of(hold.pod_uid, namespace=self._namespace)
        record = holds.as_record(hold) if hold.started_at else None
        now = deps.watch.server_time.now
        try:
            return reattach(
                deps.api, _pod_of(hold), move=move, record=record, now=now, leads=deps.leads, asks_first=asks_first
            )
        except Forbidden as error:  # as when its namespace has left the scope
            return Reattachment(obstacle=f"{error}; run `bayplan give-back`")

    def _write(self, hold: EvictionHold, step: EvictionHold, cluster: Cluster) -> EvictionHold:
        if step == hold:
            return hold
        stored = self._store.update(step)
        replaced = self._written[hold.pod_uid][0] if hold.pod_uid in self._written else set()
        self._written[hold.pod_uid] = replaced | {hold.resource_version}, stored
        self._events.note(hold, stored, cluster)
        if stored.phase is not hold.phase:
            _LOG.info("eviction of %s by %s is %s: %s", hold, hold.caller, stored.phase, stored.message)
        if stored.ended:
            self._deps.metrics.hold_ended(stored)
        return stored

    def _tidy(self, known: Mapping[str, EvictionHold]) -> None:
        expired = holds.expired_holds(known.values(), now=self._expiry.confirmed(self._deps.watch.server_time.now()))
        self._tidies_at = self._deps.clock.monotonic() + _TIDY_EVERY
        for hold in expired[:_DELETE_AT_ONCE]:
            try:
                self._store.delete(hold)
            except ApiError as error:
                _LOG.debug("failed to delete the hold of %s: %s", hold, error)
                return
        if len(expired) > _DELETE_AT_ONCE:
            self._tidies_at = 0.0


def _pod_of(hold: EvictionHold) -> Pod:
    return Pod(namespace=hold.namespace, name=hold.pod, uid=hold.pod_uid)

"""Advances unfinished surges in each cycle, and reattaches detached pods that no longer belong to a surge."""

import logging
import math
from collections.abc import Callable, Iterable
from dataclasses import replace
from typing import Final

from descheduler.cycle.dependencies import CycleDependencies
from descheduler.moves.surge import patches
from descheduler.moves.surge.runner import LastCheck, SurgeRunner
from descheduler.records.store import RecordList, RecordsUnreadable, on_one_clock
from policies.eviction.checks.cluster import READABLE
from policies.eviction.context import EvictionContext, live_context
from policies.eviction.known_load import KnownLoad
from policies.model.loading import LoadedPolicy
from policies.rules.registry import rules_for
from policies.surge import last_check
from policies.surge.needless import may_become_needless, needless_surges
from policies.surge.rollback_reasons import find_stop
from policies.surge.transitions import surge_of
from policies.surge.undo import IdleCheck
from policies.values.cluster import PODS, Cluster
from policies.values.evictions import Candidate, EvictionRecord, Refusal, Victim
from policies.values.indexer import select
from policies.values.pods import Pod
from policies.values.records import is_surging
from policies.values.surges import Cause
from sources.kube.api import ApiError

_LOG: Final = logging.getLogger("descheduler.cycle_moves")
POLL_SECONDS: Final = 5.0  # between steps while a move is open: a bad replacement should go before it is Ready
_LOOK_EVERY: Final = 20.0  # seconds between the snapshots of a `--once` run that waits


def _is_detached(pod: Pod) -> bool:
    return pod.detached is not None


class CycleSurges:
    """Advances the surges that are not part of a running plan.

    `load` is what the last cycle knew of the signals. `measure_again` adds a pod's newest usage to its last check.
    """

    def __init__(
        self,
        deps: CycleDependencies,
        *,
        measure_again: Callable[[Pod, EvictionContext, LoadedPolicy], EvictionContext],
        is_idle: IdleCheck,
    ) -> None:
        self._measure_again = measure_again
        self.surge_runner = SurgeRunner(
            deps.api,
            record_store=deps.record_store,
            clock=deps.clock,
            controls=deps.controls,
            policy=deps.policy,
            leads=deps.leads,
            stopping=deps.stopping,
            pause=deps.pause,
            is_idle=is_idle,
        )
        self.load = KnownLoad()
        self._deps = deps
        self._open: dict[str, EvictionRecord] = {}
        self._ended: list[EvictionRecord] = []

    def advance(
        self, record_list: RecordList | RecordsUnreadable, *, recheck: LastCheck | None = None
    ) -> RecordList | RecordsUnreadable:
        """Advance every unfinished surge and return the updated records.

        If the records are unreadable, the last known surges are advanced.
        """
        if isinstance(record_list, RecordsUnreadable):
            self._step_all(recheck)
            return record_list
        self._open = {record.name: record for record in record_list.records.where(is_surging)}
        if not self._open:
            return record_list
        stepped = self._step_all(recheck)
        return replace(record_list, records=record_list.records.updated(stepped))

    def follow(self, records: Iterable[EvictionRecord]) -> None:
        """Start tracking the surges that a cycle has just begun."""
        self._open |= {record.name: record for record in records if record.surging}

    def poll(self, seconds: float, *, look_every: float = math.inf) -> None:
        """Advance the unfinished surges until none is left, the time is up, or the process is stopping.

        Every `look_every` seconds, the cluster is read to see whether they are still needed.
        """
        deps = self._deps
        ends = deps.clock.monotonic() + seconds
        looks = deps.clock.monotonic() + look_every
        while self._open and deps.leads() and deps.clock.monotonic() + POLL_SECONDS < ends:
            if deps.pause(POLL_SECONDS):
                return
            self._step_all(None)
            if deps.clock.monotonic() >= looks:
                self._look_again()
                looks = deps.clock.monotonic() + look_every

    def end_needless(self, cluster: Cluster, record_list: RecordList) -> None:
        """Undo the surges whose pods are no longer misplaced, where that disturbs less than finishing them."""
        if not self._may_be_needless():
            return
        policy = self._deps.policy().policy
        namespace = self._deps.own_namespace
        context = live_context(
            cluster,
            policy,
            own_namespace=namespace,
            observing=False,
            controls=None,
            records=record_list.records,
            load=self.load,
            lookups=None,
        )
        for record in needless_surges(context):
            if record.name in self._open and record.node not in self.load.recovering:
                why = f"{record.rule} no longer applies, and the replacement is not Ready yet"
                self._note(self.surge_runner.give_back(self._open[record.name], Cause.HALTED, why))

    def finish(self, seconds: float) -> None:
        """Wait up to `seconds` for the surges of a `--once` run to finish.

        Unfinished surges are left to the next run. They are undone if this run is terminated.
        """
        self.poll(seconds, look_every=_LOOK_EVERY)
        if self._deps.stopping():
            self.give_back_all("the run was terminated")

    def give_back_all(self, why: str) -> None:
        """Undo the unfinished surges, if this process is still the leader."""
        if not self._deps.leads():
            return
        for record in list(self._open.values()):
            self._note(self.surge_runner.give_back(record, Cause.HALTED, why))

    def take_ended(self) -> tuple[EvictionRecord, ...]:
        """Return the records of the surges that have ended since the last call."""
        ended = tuple(self._ended)
        self._ended = []
        return ended

    def sweep(self, cluster: Cluster | None) -> None:
        """Reattach detached pods to their ReplicaSets, except pods that belong to an unfinished surge.

        If `cluster` is None or its pods are unreadable, the pods are listed from the API.
        """
        if not self._deps.leads():
            return
        try:
            known = cluster is not None and PODS not in cluster.unreadable
            pods = select(cluster.pods, _is_detached) if cluster and known else patches.list_detached(self._deps.api)
        except ApiError as error:
            _LOG.debug("failed to list the detached pods: %s", error)
            return
        detached = [pod for pod in pods if pod.detached is not None and not pod.terminating]
        self._deps.metrics.detached.set(len(detached))
        if others := [pod for pod in detached if not self._is_followed(pod.uid)]:
            self._deps.metrics.strays.inc(len(self.surge_runner.sweep(others, halted=self._is_halted())))

    def rescue(self, cause: str) -> None:
        """Advance or undo unfinished surges without evicting any pod. Used when a full cycle cannot run."""
        try:
            record_list: RecordList | RecordsUnreadable = self._deps.record_store.read()
        except RecordsUnreadable as error:
            record_list = error
        self.advance(record_list, recheck=lambda *_: Refusal(READABLE, cause))
        self.sweep(None)

    def _may_be_needless(self) -> bool:
        deps = self._deps
        return any(may_become_needless(record, deps.policy().policy) for record in self._open.values()) and deps.leads()

    def _look_again(self) -> None:
        try:
            if self._may_be_needless():
                self.end_needless(*on_one_clock(self._deps.clusters.snapshot(), self._deps.record_store.read()))
        except (ApiError, RecordsUnreadable) as error:
            _LOG.debug("failed to check whether the surges are still needed: %s", error)

    def _is_halted(self) -> bool:
        policy = self._deps.policy().policy
        observing = not policy.moves_pods
        controls = self._deps.controls.read(policy)
        context = live_context(
            Cluster(now=0.0),
            policy,
            observing=observing,
            controls=controls,
            own_namespace=self._deps.own_namespace,
            records=None,
            load=KnownLoad(),
            lookups=None,
        )
        return find_stop(context) is not None

    def _is_followed(self, uid: str) -> bool:
        return any(record.pod_uid == uid for record in self._open.values())

    def _step_all(self, recheck: LastCheck | None) -> list[EvictionRecord]:
        if not self._deps.leads():
            return []
        return [self._step(record, recheck) for record in list(self._open.values())]

    def _step(self, record: EvictionRecord, recheck: LastCheck | None) -> EvictionRecord:
        plan = surge_of(record).plan
        if plan and plan == self._deps.gate.plan:
            del self._open[record.name]
            return record
        if plan:
            return self._note(self.surge_runner.give_back(record, Cause.PLAN_ENDED, f"the plan {plan} has ended"))
        # It needs no lock: its record has claimed the workload and a place in the limits since it began.
        rules = {rule.name for rule in rules_for(self._deps.policy().policy)}
        check = recheck or self._recheck
        others = tuple(self._open.values())
        return self._note(
            self.surge_runner.advance(
                record, recheck=check, recovering=self.load.recovering, records=others, rules=rules
            )
        )

    def _note(self, record: EvictionRecord) -> EvictionRecord:
        if record.surging:
            self._open[record.name] = record
        else:
            del self._open[record.name]
            self._ended.append(record)
        return record

    def _recheck(self, candidate: Candidate, record_list: RecordList) -> Refusal | None:
        victim = Victim(candidate=candidate, destination=None)
        context = self._deps.contexts.reread(victim, record_list, self._deps.policy().policy, self.load)
        if isinstance(context, Refusal):
            return context
        context = self._measure_again(candidate.pod, context, self._deps.policy())
        return last_check.last_refusal(candidate, context)

"""Carries out surges, in which a replacement pod starts before the old pod is evicted.

1. `prepare` checks that the pod can surge, and returns the EvictionRecord. The caller stores it.
2. `start` detaches the pod from its ReplicaSet, which therefore creates the replacement.
3. `advance` is called every few seconds. It reads the workload, and asks `policies/surge/state_machine.py` for the
   next phase. Then it waits, evicts the old pod, or has `undo.py` roll the surge back.

The steps are the same whether a rule or a plan takes them. All of a surge's state is in its record and in its pod's
labels and annotations, so any leader can continue it. Only that a replacement has flapped is kept in memory.
"""

from collections import deque
from collections.abc import Callable, Container, Iterable, Sequence
from dataclasses import replace
from http import HTTPStatus
from typing import Final

from descheduler.evictor import AnswerKind, ApiEvictor, EvictionAnswer, check_unchanged, last_check_for
from descheduler.moves.rereading import ControlsReader
from descheduler.moves.surge import patches
from descheduler.moves.surge.obstacles import ObstacleFinder
from descheduler.moves.surge.undo import Undoer
from descheduler.records.store import RecordList, RecordStore, RecordsUnreadable
from policies.drains.deadlines import end_of_surge
from policies.drains.eligibility import find_drain_halt
from policies.eviction.checks import max_in_flight
from policies.eviction.checks.cluster import READABLE
from policies.eviction.checks.surge import NO_SURGE
from policies.eviction.checks.two_copies import is_only_busy_with, why_unavailable
from policies.eviction.context import EvictionContext, live_context
from policies.eviction.known_load import KnownLoad
from policies.eviction.slow_starts import time_to_start
from policies.model.loading import LoadedPolicy
from policies.surge import short_wait, state_machine, transitions
from policies.surge.last_check import EVICTION_API
from policies.surge.state import MoveState, Reason
from policies.surge.transitions import surge_of
from policies.surge.undo import IdleCheck
from policies.values.cluster import Workload, WorkloadRef
from policies.values.drains import mark_of
from policies.values.evictions import CLOCKS_APART, Candidate, EvictionRecord, RecordState, Refusal
from policies.values.pods import Pod
from policies.values.records import as_records, is_surging
from policies.values.surges import Autoscaler, Cause, SurgePhase
from sources.kube.api import ApiError, Conflict, Forbidden, KubeApi, StatusError
from sources.kube.decode.fields import MalformedObject
from sources.kube.holds import HoldStore
from sources.kube.surge.related_objects import MoveReader
from sources.runtime import Clock

type LastCheck = Callable[[Candidate, RecordList], Refusal | None]
"""Runs the safety checks on fresh state just before an eviction. It is given all records but the move's own."""
_MAY_EVICT: Final = frozenset({SurgePhase.LANDED, SurgePhase.EVICTING})
_MOST_FLAPPED: Final = 100  # arbitrary; more surges than are open at once
# Waiting would not help after these answers.
_FINAL_REFUSALS: Final = frozenset(
    {AnswerKind.FORBIDDEN, AnswerKind.SEVERAL_BUDGETS, AnswerKind.DENIED, AnswerKind.OTHER}
)


class SurgeRunner(Undoer):
    """Starts, advances and undoes surges.

    No method raises, and only a rollback waits, for up to 2 s. A step that fails is retried by the next call.
    """

    def __init__(  # noqa: PLR0913  # its collaborators
        self,
        api: KubeApi,
        *,
        record_store: RecordStore,
        clock: Clock,
        controls: ControlsReader,
        policy: Callable[[], LoadedPolicy],
        leads: Callable[[], bool],
        stopping: Callable[[], bool],
        pause: Callable[[float], object],
        is_idle: IdleCheck = lambda _pod, _now: False,  # a plan leaves a worker's rollback to the cycles
    ) -> None:
        super().__init__(
            api,
            record_store=record_store,
            clock=clock,
            namespace=controls.namespace,
            leads=leads,
            pause=pause,
            is_idle=is_idle,
        )
        self._controls = controls
        self._policy = policy
        self._stopping = stopping
        self._reader = MoveReader(api, self._server_time)
        self._obstacles = ObstacleFinder(api, clock=clock, namespace=controls.namespace)
        self._flapped = deque[str](maxlen=_MOST_FLAPPED)  # names of records; a pod shows only its last change

    # ------------------------------------------------------------------ start

    def obstacle(self, pod: Pod, *, fresh: bool = False) -> str | None:
        """Return why a pod cannot surge, or None if it can. This asks the API for what a snapshot does not show.

        It also tries to detach the pod as a dry run. The right to do so is required only where Bayplan acts.
        """
        return self._obstacles.find(pod, patching=self._policy().policy.acts_in(pod.namespace), fresh=fresh)

    def find_autoscaler(self, ref: WorkloadRef) -> Autoscaler | None:
        """Return a workload's autoscaler, or None if it has none or that cannot be read."""
        return self._obstacles.find_autoscaler(ref)

    def prepare(
        self, draft: EvictionRecord, candidate: Candidate, *, plan: str = "", records: Iterable[EvictionRecord] = ()
    ) -> EvictionRecord | Refusal:
        """Return the eviction record for a new surge, or a refusal if the surge must not start."""
        if (why := self.obstacle(candidate.pod, fresh=True)) is not None:
            return Refusal(NO_SURGE, why)
        context = self._read(draft, records=as_records(records).where(is_surging)).context
        if context.cluster.unreadable:
            kind, cause = next(iter(context.cluster.unreadable.items()))
            return Refusal(READABLE, f"{kind} could not be read: {cause}")
        workload = context.workload(candidate)
        if workload is None:
            return Refusal(NO_SURGE, f"{draft.workload} has changed since the decision")
        if wave := max_in_flight.open_surges(candidate, context):  # the safety checks have let it join them
            if (why := self._why_not_beside(wave, candidate.pod, workload, context)) is not None:
                return Refusal(NO_SURGE, why)
        # The generation that is stored must be one that the safety checks have seen at rest.
        elif workload.rollout is not None or why_unavailable(workload, context.view):
            return Refusal(NO_SURGE, f"{draft.workload} has changed since the decision")
        # The record must have the time that the deadline includes, and the draft knew only the pod itself.
        draft = draft.noting(start_seconds=time_to_start(candidate.pod, context.siblings(candidate)))
        return replace(draft, surge=transitions.begin(candidate, context, plan=plan))

    def _why_not_beside(
        self, wave: Sequence[EvictionRecord], pod: Pod, workload: Workload, context: EvictionContext
    ) -> str | None:
        if not is_only_busy_with(wave, workload, context.view):
            return f"{workload.ref} has changed since the decision"
        if max_in_flight.scales_up_for(len(wave) + 1, workload, context):
            return f"the autoscaler of {workload.ref} would add a replica for {len(wave) + 1} extra pods"
        # Read after the pods, so that each replacement is either missing here or charged there.
        attached = sum(not (pod.detached or pod.terminating) for pod in context.view.pods_in(workload.ref))
        return self._obstacles.check_quotas(pod, copies=1 + max(0, (workload.wanted or 0) - attached))

    def start(
        self, record: EvictionRecord, candidate: Candidate, *, barred: Callable[[], Refusal | None]
    ) -> tuple[EvictionRecord, EvictionAnswer]:
        """Start a surge by detaching its pod. The surge's record must already be written.

        `barred` is the last check before the patch, and must not block.
        """
        if record.surge is None:
            text = "the CRD evictionrecords.bayplan.dev has no field status.surge; apply the current CRDs"
            answer = EvictionAnswer(AnswerKind.NOT_CALLED, text)
            return self._record_store.conclude(record, answer), answer
        try:
            failure = self._detach(record, candidate, barred)
        except ApiError as error:
            # After any other error, the pod may have been detached all the same.
            refused = isinstance(error, StatusError) and error.status < HTTPStatus.INTERNAL_SERVER_ERROR
            failure = Reason(Cause.NOT_DETACHED if refused else Cause.HALTED, f"the patch failed: {error}")
        if failure is None:
            record = self._store(record, transitions.in_phase(record, SurgePhase.DETACHED))
            if record.surging:
                return record, EvictionAnswer(AnswerKind.DETACHED)
            failure = Reason(Cause.HALTED, "another leader ended the move")
        record = self.give_back(record, failure.cause, failure.message)
        return record, EvictionAnswer(AnswerKind.NOT_CALLED, failure.message)

    def _detach(
        self, record: EvictionRecord, candidate: Candidate, barred: Callable[[], Refusal | None]
    ) -> Reason | None:
        """Detach the pod from its ReplicaSet. Return why the surge must end, or None if it may go on.

        Raises:
            ApiError: a request failed.
        """
        stand_in = patches.read_stand_in(self._api, candidate.pod)
        for _ in range(patches.ATTEMPTS):
            halt = self._controls.check(candidate, self._policy().policy)
            raw = patches.read_pod(self._api, candidate.pod)
            if raw is None or stand_in is None or not patches.is_attached(raw):
                return Reason(Cause.NOT_DETACHED, f"{candidate.pod} has changed or is gone")
            if (refusal := halt or check_unchanged(raw, candidate.pod) or barred()) is not None:
                return Reason(Cause.NOT_DETACHED, str(refusal))
            try:
                detached_at = patches.detach(
                    self._api, raw, move=self._mark(record), deadline=surge_of(record).deadline, stand_in=stand_in
                )
            except Conflict:
                continue
            why = self._why_overtaken(record, detached_at=detached_at)
            return None if why is None else Reason(Cause.HALTED, why)
        return Reason(Cause.NOT_DETACHED, f"{candidate.pod} keeps changing")

    def _why_overtaken(self, record: EvictionRecord, *, detached_at: float | None) -> str | None:
        """Name a pod that was created while the patch was held up, and would be taken for the replacement."""
        began = surge_of(record).started_at
        if detached_at is None or detached_at - began < CLOCKS_APART:
            return None
        pods = self._reader.read(record)[0].pods.values()
        older = (pod for pod in pods if began <= pod.created_at < detached_at and not pod.terminating)
        return next((f"{pod.name} was created while the patch was held up" for pod in older), None)

    # ------------------------------------------------------------------ advance

    def advance(
        self,
        record: EvictionRecord,
        *,
        recheck: LastCheck,
        recovering: Container[str] = (),
        records: Iterable[EvictionRecord] = (),
        rules: Container[str] | None = None,
        has_successor: bool = False,
    ) -> EvictionRecord:
        """Advance an unfinished surge as far as currently possible, and return its record.

        `recovering` holds the nodes where a replacement would not help. `records` are other evictions, whose
        replacements must not be mistaken for this surge's replacement. The surge is undone if `rules` is given and
        lacks its rule. `has_successor` means that a plan moves another pod of the workload next, which must wait in
        full anyway.
        """
        if not record.surging or not self._leads():
            return record
        loaded = self._policy()
        state = replace(self._read(record, recovering=recovering, records=tuple(records)), rules=rules)
        if not has_successor and self._may_wait_briefly(record, state.context):
            state = replace(state, waits_briefly=True)
        updated = state_machine.next_step(record, state)
        if surge_of(updated).phase in _MAY_EVICT and not state.context.cluster.unreadable:
            return self._evict_old_pod(record, updated, state, recheck=recheck, policy_hash=loaded.hash)
        return self._apply(record, updated)

    def _apply(self, stored: EvictionRecord, updated: EvictionRecord) -> EvictionRecord:
        """Store the updated record, and roll the surge back if that says so. Return what is stored then."""
        if updated.surging and surge_of(updated).phase is SurgePhase.GIVING_BACK:
            return self._roll_back(stored, updated)
        stored = self._store(stored, updated)
        if not stored.counts:  # the surge ended without an eviction: re-attach its pod, if that is still marked
            self.give_back(stored, Cause.HALTED, "")
        return stored

    def _read(
        self, record: EvictionRecord, *, recovering: Container[str] = (), records: tuple[EvictionRecord, ...] = ()
    ) -> MoveState:
        policy = self._policy().policy
        cluster, failure = self._reader.read(record)
        context = live_context(
            cluster,
            policy,
            observing=not policy.acts_in(record.namespace),
            records=records,
            own_namespace=self._controls.namespace,
            controls=self._controls.read(policy),
            load=KnownLoad(measured=cluster.nodes),
            lookups=self,
        )
        return MoveState(context=context, failure=failure, recovering=recovering, is_idle=self._is_idle)

    def _may_wait_briefly(self, record: EvictionRecord, context: EvictionContext) -> bool:
        """Return whether the short wait applies. The records are read only if nothing else rules that out."""
        if record.name not in self._flapped and short_wait.has_flapped(record, context):
            self._flapped.append(record.name)
        if record.name in self._flapped:
            return False
        pod = context.cluster.pods.get(record.pod_uid)
        if pod is None or not short_wait.can_spare_early(transitions.candidate_of(record, pod), context):
            return False
        try:
            record_list = self._record_store.read_again()
        except RecordsUnreadable:
            return False
        return short_wait.has_good_record(record, replace(context, records=record_list.records))

    def _evict_old_pod(
        self, stored: EvictionRecord, landed: EvictionRecord, state: MoveState, *, recheck: LastCheck, policy_hash: str
    ) -> EvictionRecord:
        """Run the last safety checks, store the phase Evicting, call the Eviction API, and store what it answered."""
        pods = state.context.cluster.pods
        candidate = transitions.candidate_of(landed, pods[landed.pod_uid])
        try:
            refusal = recheck(candidate, self._record_store.read_again().without(landed.name))
        except RecordsUnreadable as error:
            refusal = Refusal(READABLE, str(error))
        if refusal is not None:
            return self._apply(stored, state_machine.after_refusal(landed, refusal, state))

        # Always written: that it succeeds proves that no other leader has touched the move.
        evicting = transitions.in_phase(landed, SurgePhase.EVICTING, called_at=self._server_time.now())
        try:
            evicting = self._record_store.update(evicting)
        except ApiError as error:
            refusal = Refusal(READABLE, f"the record was not written: {error}")
            return self._apply(stored, state_machine.after_refusal(landed, refusal, state))

        evictor = ApiEvictor(
            self._api,
            barred=last_check_for(
                leads=self._leads, stopping=self._stopping, outdated=lambda: self._policy().hash != policy_hash
            ),
            halted=lambda _: self._controls.check(replace(candidate, needs_extender=False), state.context.policy),
        )
        answer = evictor.evict_detached(candidate.pod, replacement=pods.get(landed.verification.replacement_uid or ""))

        answered = replace(evicting, answer=str(answer))
        if answer.kind is not AnswerKind.UNKNOWN:
            # Restore the previous `called_at`: an earlier call without an answer may still take effect.
            answered = transitions.in_phase(answered, SurgePhase.EVICTING, called_at=surge_of(landed).called_at)
        return self._apply(evicting, self._after_answer(answered, answer, state))

    def _after_answer(self, record: EvictionRecord, answer: EvictionAnswer, state: MoveState) -> EvictionRecord:
        if answer.state is RecordState.ACCEPTED:
            ready_for = state.context.policy.eviction.ready_for
            return transitions.ended(record, SurgePhase.DONE, now=self._server_time.latest(), ready_for=ready_for)
        if answer.kind in _FINAL_REFUSALS:
            return transitions.giving_back(record, Cause.REFUSED, f"the eviction was refused: {answer}")
        # After a call without a response the phase stays Evicting, so that a pod that then ends counts as evicted.
        if answer.kind is not AnswerKind.UNKNOWN:
            record = transitions.in_phase(record, SurgePhase.LANDED)
        return state_machine.after_refusal(record, Refusal(EVICTION_API, str(answer)), state)

    # ------------------------------------------------------------------ what a rollback asks about drains

    def _is_left_to_drain(self, pod: Pod, move: str) -> bool:
        """Return whether a drain waits for the pod's replacement. A rollback would take that away."""
        policy = self._policy().policy
        now = self._server_time.now()
        if not policy.drains.enabled:
            return False
        try:
            hold = HoldStore(self._api, self._namespace).find(pod.uid)
        except (ApiError, MalformedObject) as error:
            return self._may_be_held(pod, move, error)
        # A hold that is long overdue has no controller, as in a single run.
        if hold is None or hold.ended or now >= end_of_surge(hold, pod, policy) + 2 * hold.retries_within:
            return False
        return hold.holding or move == mark_of(pod.uid, namespace=self._namespace)

    def _may_be_held(self, pod: Pod, move: str, error: Exception) -> bool:
        """Return whether a hold that cannot be read might still count on a pod's replacement."""
        if pod.detached is None or self._server_time.now() >= pod.detached.deadline:
            return False
        policy = self._policy().policy
        for_drain = move == mark_of(pod.uid, namespace=self._namespace)
        if isinstance(error, Forbidden):  # the component drains is missing, which waiting does not mend
            return for_drain
        return for_drain or find_drain_halt(policy, self._controls.read(policy), pod.namespace) is None

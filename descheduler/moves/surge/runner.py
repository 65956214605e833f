"""Carries out surges, in which a replacement pod starts before the old pod is evicted.

A surge takes the same steps whether a rule or a plan started it; `policies/surge/state_machine.py` decides each
step. All of a surge's state is in its eviction record and in its pod's labels and annotations.
"""

from collections.abc import Callable, Container, Iterable, Sequence
from dataclasses import replace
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
from policies.surge import short_wait, state_machine
from policies.surge.state_machine import EVICTION_API, MoveState, surge_of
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
"""Checks the safety checks against fresh state just before an eviction. The ledger excludes the move's own record."""
_MAY_EVICT: Final = frozenset({SurgePhase.LANDED, SurgePhase.EVICTING})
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
        if workload is not None and (
            wave := max_in_flight.open_surges(candidate, context)
        ):  # the safety checks have let it join them
            if (why := self._why_not_beside(wave, candidate.pod, workload, context)) is not None:
                return Refusal(NO_SURGE, why)
        # The generation that is stored must be one that the safety checks have seen at rest.
        elif workload is None or workload.rollout is not None or why_unavailable(workload, context.view):
            return Refusal(NO_SURGE, f"{draft.workload} has changed since the decision")
        # The record must have the time that the deadline includes, and the draft knew only the pod itself.
        draft = draft.noting(start_seconds=time_to_start(candidate.pod, context.siblings(candidate)))
        return replace(draft, surge=state_machine.begin(candidate, context, plan=plan))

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
            why, cause = self._detach(record, candidate, barred)
        except ApiError as error:
            refused = isinstance(error, StatusError) and error.status < 500  # noqa: PLR2004  # HTTP's own line
            why = f"the patch failed: {error}"
            cause = Cause.NOT_DETACHED if refused else Cause.HALTED
        if why is None:
            record = self._store(record, state_machine.in_phase(record, SurgePhase.DETACHED))
            if record.surging:
                return record, EvictionAnswer(AnswerKind.DETACHED)
            why = "another leader ended the move"
        return self.give_back(record, cause, why), EvictionAnswer(AnswerKind.NOT_CALLED, why)

    def _detach(
        self, record: EvictionRecord, candidate: Candidate, barred: Callable[[], Refusal | None]
    ) -> tuple[str | None, Cause]:
        """Detach the pod from its ReplicaSet. Return why the surge must end, if it must, and the cause to record.

        Raises:
            ApiError: a request failed.
        """
        stand_in = patches.read_stand_in(self._api, candidate.pod)
        for _ in range(patches.ATTEMPTS):
            halt = self._controls.check(candidate, self._policy().policy)
            raw = patches.read_pod(self._api, candidate.pod)
            if raw is None or stand_in is None or not patches.is_attached(raw):
                return f"{candidate.pod} has changed or is gone", Cause.NOT_DETACHED
            if (why := halt or check_unchanged(raw, candidate.pod) or barred()) is not None:
                return str(why), Cause.NOT_DETACHED
            try:
                at = patches.detach(
                    self._api, raw, move=self._mark(record), deadline=surge_of(record).deadline, stand_in=stand_in
                )
            except Conflict:
                continue
            return self._why_overtaken(record, detached_at=at), Cause.HALTED
        return f"{candidate.pod} keeps changing", Cause.NOT_DETACHED

    def _why_overtaken(self, record: EvictionRecord, *, detached_at: float | None) -> str | None:
        """Name a pod that was created while the patch was held up, and would be taken for the replacement."""
        began = surge_of(record).started_at
        if detached_at is None or detached_at - began < CLOCKS_APART:
            return None
        pods = self._reader.read(record)[0].pods.values()
        older = (pod for pod in pods if began <= pod.created_at < detached_at and not pod.terminating)
        return next((f"{pod.name} was created while the patch was held up" for pod in older), None)

    # ------------------------------------------------------------------ advance

    def advance(  # all but one by keyword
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
        step = state_machine.next_step(record, state)
        if surge_of(step).phase in _MAY_EVICT and not state.context.cluster.unreadable:
            record, step = self._evict(record, step, state, recheck=recheck, policy_hash=loaded.hash)
        if step.surging and surge_of(step).phase is SurgePhase.GIVING_BACK:
            return self._undo(record, step)
        stored = self._store(record, step)
        if not stored.counts:  # abandoned, or its record was closed or deleted meanwhile
            self.give_back(stored, Cause.HALTED, "")
        return stored

    def _may_wait_briefly(self, record: EvictionRecord, context: EvictionContext) -> bool:
        """Return whether the short wait applies. The ledger is read only if nothing else rules that out."""
        pod = context.cluster.pods.get(record.pod_uid)
        if pod is None or not short_wait.can_spare_early(state_machine.candidate_of(record, pod), context):
            return False
        try:
            record_list = self._record_store.read_again()
        except RecordsUnreadable:
            return False
        return short_wait.has_good_record(record, replace(context, records=record_list.records))

    def _evict(
        self, record: EvictionRecord, step: EvictionRecord, state: MoveState, *, recheck: LastCheck, policy_hash: str
    ) -> tuple[EvictionRecord, EvictionRecord]:
        """Evict the pod if the safety checks allow it. Return the stored record and the surge's next step."""
        pods = state.context.cluster.pods
        candidate = state_machine.candidate_of(step, pods[step.pod_uid])
        try:
            refusal = recheck(candidate, self._record_store.read_again().without(step.name))
        except RecordsUnreadable as error:
            refusal = Refusal(READABLE, str(error))
        if refusal is not None:
            return record, state_machine.after_refusal(step, refusal, state)
        try:
            # Always written: that it succeeds proves that no other leader has touched the move.
            record = self._record_store.update(
                state_machine.in_phase(step, SurgePhase.EVICTING, called_at=self._server_time.now())
            )
        except ApiError as error:
            return record, state_machine.after_refusal(
                step, Refusal(READABLE, f"the record was not written: {error}"), state
            )
        evictor = ApiEvictor(
            self._api,
            barred=last_check_for(
                leads=self._leads, stopping=self._stopping, outdated=lambda: self._policy().hash != policy_hash
            ),
            halted=lambda _: self._controls.check(replace(candidate, needs_extender=False), state.context.policy),
        )
        answer = evictor.evict_detached(candidate.pod, replacement=pods.get(step.verification.replacement_uid or ""))
        # An answer settles this call, but not an earlier one.
        called_at = surge_of(record if answer.kind is AnswerKind.UNKNOWN else step).called_at
        answered = state_machine.in_phase(replace(record, answer=str(answer)), SurgePhase.EVICTING, called_at=called_at)
        return record, self._after_answer(answered, answer, state)

    def _after_answer(self, record: EvictionRecord, answer: EvictionAnswer, state: MoveState) -> EvictionRecord:
        if answer.state is RecordState.ACCEPTED:
            ready_for = state.context.policy.eviction.ready_for
            return state_machine.ended(record, SurgePhase.DONE, now=self._server_time.latest(), ready_for=ready_for)
        if answer.kind in _FINAL_REFUSALS:
            return state_machine.giving_back(record, Cause.REFUSED, f"the eviction was refused: {answer}")
        # After a call without a response the phase stays, so that a pod that then ends counts as evicted.
        phase = SurgePhase.EVICTING if answer.kind is AnswerKind.UNKNOWN else SurgePhase.LANDED
        return state_machine.after_refusal(
            state_machine.in_phase(record, phase), Refusal(EVICTION_API, str(answer)), state
        )

    def _is_left_to_drain(self, pod: Pod, move: str) -> bool:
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

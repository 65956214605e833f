"""The state machine of a surge: given the surge's eviction record and the cluster, it computes the updated record.

`descheduler/moves/surge/runner.py` stores the updated record and acts on its phase: in Landed it evicts the old pod,
and in GivingBack it returns that pod to its ReplicaSet.
"""

from collections.abc import Container, Iterator
from dataclasses import dataclass, replace
from typing import Any, Final

from policies.eviction.checks.cluster import READABLE
from policies.eviction.checks.failed_starts import why_broken
from policies.eviction.checks.lost_constraints import find_lost_constraint
from policies.eviction.checks.no_probe import ready_wait
from policies.eviction.checks.order import Trait, checks_for, checks_with
from policies.eviction.checks.pod import VETOES, check_vetoes
from policies.eviction.checks.two_copies import strategy_objections, why_not_covered, why_opted_out, why_unavailable
from policies.eviction.checks.versions import runs_other_version
from policies.eviction.checks.work import WORK_IN_PROGRESS
from policies.eviction.context import EvictionContext
from policies.eviction.halting import find_halt
from policies.eviction.known_load import UNKNOWN_LOAD
from policies.eviction.optional_history import landed_badly
from policies.eviction.slow_starts import extra_wait, is_on_its_way, time_in_init_containers, time_to_start
from policies.eviction.verdict.intents import NO_HEADROOM
from policies.eviction.verdict.nodes import nodes_left_lately
from policies.feasibility.pod_filters import SPREAD, filter_spread
from policies.feasibility.replacement import Replacements
from policies.model.policy import Policy
from policies.scope import sick_nodes
from policies.surge.short_wait import SHORT_WAIT
from policies.surge.undo import IdleCheck, choose_replacement
from policies.values.cluster import Workload, why_unusable
from policies.values.evictions import Action, Candidate, EvictionRecord, Landing, RecordState, Refusal, Urgency
from policies.values.pods import Phase, Pod
from policies.values.surges import Cause, Detachment, Surge, SurgePhase
from policies.values.workload_kinds import traits_of

# Seconds; arbitrary: long enough for a hold of the extender, too short for an autoscaler to add a node for nothing.
UNSCHEDULABLE_FOR: Final = 30.0
_FIRST_STATUS_WITHIN: Final = 5.0  # seconds between a pod's start time and its first conditions; arbitrary
_STILL_DETACHED: Final = "; the pod stays detached: "
EVICTION_API: Final = "eviction-api"
"""The Eviction API rejected the request.

What to do: Look in the message for the PDB, webhook or missing permission.
"""
PLAN_ACTIVE: Final = "plan-active"
"""A running plan has reserved the workload or the nodes.

What to do: Wait for the plan to end.
"""
_TEMPORARY: Final = checks_with(Trait.SURGE_WAITS) | {EVICTION_API, PLAN_ACTIVE, UNKNOWN_LOAD}

type _Reason = tuple[Cause, str]


@dataclass(frozen=True, slots=True, kw_only=True)
class MoveState:
    """The inputs needed to advance a surge by one step.

    The context's cluster contains only the workload, its templates, pods and nodes. `failure` is why the ReplicaSet
    cannot create a pod. `recovering` holds the nodes that are unsuitable as destinations. `rules` names the enabled
    rules; it is None for a plan's surge, which ends with its plan. `waits_briefly` is the decision of `short_wait.py`.
    """

    context: EvictionContext
    failure: str | None = None
    recovering: Container[str] = ()
    rules: Container[str] | None = None
    is_idle: IdleCheck | None = None
    waits_briefly: bool = False


def surge_of(record: EvictionRecord) -> Surge:
    """Return a record's surge. The record must have one."""
    assert record.surge is not None  # noqa: S101  # narrows the type
    return record.surge


def begin(candidate: Candidate, context: EvictionContext, *, plan: str = "") -> Surge:
    """Return the initial surge state for a candidate's eviction record."""
    workload = context.workload(candidate)
    eviction = context.policy.eviction
    strategy = None if workload is None else workload.strategy
    steady_after = max(ready_wait(candidate.pod, workload, context), strategy.min_ready_seconds if strategy else 0.0)
    start_seconds = time_to_start(candidate.pod, context.siblings(candidate))
    slow_start = extra_wait(start_seconds, eviction.landing_timeout)
    replacement = Replacements(context.cluster, context.policy.scheduler).of(candidate.pod)
    return Surge(
        phase=SurgePhase.OBSERVED if context.observing else SurgePhase.RECORDED,
        started_at=context.now,
        deadline=context.now + eviction.landing_timeout + slow_start + steady_after,
        generation=strategy.generation if strategy else 0,
        plan=plan,
        confined=bool(replacement.constraints.spread),
        replicas=(workload.wanted or 0) if workload else 0,
    )


def in_phase(record: EvictionRecord, phase: SurgePhase, **changes: Any) -> EvictionRecord:  # noqa: ANN401  # of Surge
    """Return a copy of a record with its surge set to the given phase."""
    surge = replace(surge_of(record), phase=phase, **changes)
    if phase is not surge_of(record).phase:
        surge = replace(surge, rollback=None)
    return replace(record, surge=surge if surge.message.endswith(surge.postscript) else replace(surge, postscript=""))


def giving_back(record: EvictionRecord, cause: Cause, message: str) -> EvictionRecord:
    """Return a copy of a record in the GivingBack phase, in which the pod is returned to its ReplicaSet."""
    return in_phase(record, SurgePhase.GIVING_BACK, cause=cause, message=message)


def after_undoing(record: EvictionRecord, *, obstacle: str, evicted: str) -> EvictionRecord:
    """Return a copy of a record that says why its pod is still detached, or which replacement was evicted for it."""
    message = surge_of(record).message.removesuffix(surge_of(record).postscript)
    message += f"; the replacement {evicted} was evicted" if evicted else ""
    postscript = _STILL_DETACHED + obstacle if obstacle else ""
    record = in_phase(record, SurgePhase.GIVING_BACK, rollback=None)
    return in_phase(
        record, SurgePhase.GIVING_BACK, message=message + postscript, stalled=bool(obstacle), postscript=postscript
    )


def ended(record: EvictionRecord, phase: SurgePhase, *, now: float, ready_for: float = 0.0) -> EvictionRecord:
    """Return a copy of a record in a final phase. Only the Done phase counts as an eviction.

    The landing stays Pending if the replacement has not been Ready for `ready_for` seconds. Later cycles verify it.
    """
    record = replace(record, at=now, ended_at=now)
    if phase is not SurgePhase.DONE:
        return replace(in_phase(record, phase), state=RecordState.REFUSED)
    seen = record.verification
    if seen.replacement_uid is None:
        seen = replace(seen, landing=Landing.SCALED_DOWN)
    elif seen.ready_at is None or max(0.0, now - seen.ready_at) >= ready_for:
        seen = replace(seen, landing=Landing.MOVED)
    return replace(in_phase(record, phase, cause=None, message=""), state=RecordState.ACCEPTED, verification=seen)


def next_step(record: EvictionRecord, state: MoveState) -> EvictionRecord:
    """Return the record of an ongoing surge, updated to match the cluster's current state.

    The old pod may be evicted only if the resulting phase is Landed or Evicting.
    """
    surge = surge_of(record)
    context = state.context
    pod = context.cluster.pods.get(record.pod_uid)
    if context.cluster.unreadable:
        return _while_blind(record, context)
    if pod is None or pod.ended or pod.terminating:
        if surge.phase is SurgePhase.EVICTING:
            return ended(record, SurgePhase.DONE, now=context.now, ready_for=context.policy.eviction.ready_for)
        gone = giving_back(record, Cause.POD_ENDED, "the pod ended or was deleted")
        return ended(gone, SurgePhase.ABANDONED, now=context.now)
    if surge.phase is SurgePhase.GIVING_BACK:
        return _while_giving_back(record, pod, state)
    if pod.detached is None:
        # Not NOT_DETACHED, which uses no limit: the patch of a leader that froze may still arrive.
        why = (
            "the surge was interrupted before the pod was detached"
            if surge.phase is SurgePhase.RECORDED
            else "the pod's surge metadata was removed"
        )
        return giving_back(record, Cause.HALTED, why)
    return _while_detached(record, pod, state)


def after_refusal(record: EvictionRecord, refusal: Refusal, state: MoveState) -> EvictionRecord:
    """Return a surge's updated record after the eviction of the old pod was refused.

    If the refusal is temporary, the eviction is retried. Otherwise the pod is returned to its ReplicaSet.
    """
    surge = surge_of(record)
    context = state.context
    if (drain := _drain(record, context)) is not None:
        return giving_back(record, *drain)
    may_pass = refusal.check in _TEMPORARY or (refusal.check == WORK_IN_PROGRESS and _both_may_work(record, state))
    if may_pass and context.now < _gives_up_at(record, context):
        return in_phase(record, surge.phase, message=f"waiting for {refusal}")
    return giving_back(record, Cause.REFUSED, f"the eviction was refused by {refusal}")


def _both_may_work(record: EvictionRecord, state: MoveState) -> bool:
    """Return whether a busy worker's replacement may have a task too, so that the first to be idle should go."""
    new = state.context.cluster.pods.get(record.verification.replacement_uid or "")
    if new is None or state.is_idle is None or not record.is_worker or surge_of(record).plan:  # others wait for a plan
        return False
    return not state.is_idle(new, state.context.now)


def cause_of_ending(record: EvictionRecord, policy: Policy, *, now: float) -> Cause:
    """Return the cause to record for a surge that ends with its plan. An overdue replacement counts as a failure."""
    seen = record.verification
    wait = policy.eviction.landing_timeout
    if seen.node is not None:
        wait += extra_wait(record.start_seconds, wait)
    if seen.ready_at is not None or now - surge_of(record).started_at < wait:
        return Cause.PLAN_ENDED
    if seen.replacement_uid is None:
        return Cause.NOT_CREATED
    return Cause.UNSCHEDULABLE if seen.node is None else Cause.NOT_READY


def last_refusal(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Return why a detached pod must not be evicted now, or None if it may be.

    `context` must be freshly read and must not contain the surge's own record.
    """
    pod = context.cluster.pods.get(candidate.pod.uid)
    if pod is None or pod.detached is None:
        return Refusal(READABLE, f"the cluster does not show {candidate.pod} as detached")
    if (why := context.samples.overloading.get(pod.uid)) is not None:
        return Refusal(NO_HEADROOM, why)
    candidate = replace(candidate, pod=pod, surge=False, needs_extender=False)
    checks = (check for check in checks_for(candidate) if Trait.ONLY_AT_START not in check.traits)
    refusals = (check.run(candidate, context) for check in checks)
    vetoes = (
        Refusal(VETOES, f"PDB {pdb} never allows an eviction") for pdb in context.view.pdbs_of(pod) if pdb.never_allows
    )
    return next(vetoes, None) or next(filter(None, refusals), None) or _check_spread(candidate, context)


def _check_spread(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Refuse the eviction if removing the old pod would make the replacement violate its topology spread."""
    new = context.cluster.pods.get(candidate.replacement or "")
    placed = None if new is None else Replacements(context.cluster, context.policy.scheduler).of(new)
    if placed is None or not placed.constraints.spread:
        return None
    occupancy = context.new_occupancy()
    occupancy.leave(candidate.pod)
    there = occupancy.rows.named([placed.node or ""])
    if not any((rejected.rows & there).any() for rejected in filter_spread(placed, occupancy)):
        return None
    return Refusal(SPREAD.name, f"the replacement on {placed.node} would exceed maxSkew without {candidate.pod}")


def is_halted(context: EvictionContext) -> bool:
    """Return whether all surges must stop because the descheduler is halted or surges are switched off."""
    return any(_halts(context))


def is_stray(marks: Detachment, moving: Container[str] | None, *, namespace: str, now: float) -> bool:
    """Return whether a detached pod no longer belongs to an ongoing move.

    `moving` names the ongoing moves of this Bayplan installation, or is None if they are unknown. A move that cannot be
    looked up, for example because another installation started it, counts as ongoing until its deadline.
    """
    if moving is not None and marks.namespace in {namespace, ""}:
        return marks.move not in moving
    return now >= marks.deadline


def candidate_of(record: EvictionRecord, pod: Pod) -> Candidate:
    """Return the candidate that a record was written for."""
    return Candidate(
        pod=pod,
        node=record.node,
        rule=record.rule,
        reason=record.reason,
        workload=record.workload,
        action=record.action,
        replacement=record.verification.replacement_uid,
    )


def _while_blind(record: EvictionRecord, context: EvictionContext) -> EvictionRecord:
    surge = surge_of(record)
    if surge.phase is SurgePhase.GIVING_BACK:
        return record
    kind, why = next(iter(context.cluster.unreadable.items()))
    late = (Cause.HALTED, f"{kind} could not be read: {why}") if context.now >= surge.deadline else None
    reason = next(_halts(context), late)
    # Landed would allow the eviction. Evicting is kept, since the call may have succeeded.
    phase = SurgePhase.DETACHED if surge.phase is SurgePhase.LANDED else surge.phase
    return in_phase(record, phase) if reason is None else giving_back(record, *reason)


def _while_giving_back(record: EvictionRecord, pod: Pod, state: MoveState) -> EvictionRecord:
    """Finish a move after all, if it could not be undone and the stop has been lifted."""
    surge = surge_of(record)
    if surge.cause is Cause.POD_ENDED and (halt := next(_halts(state.context), None)):
        # Change the cause: under POD_ENDED the undo evicts the old pod, which a halt forbids.
        return giving_back(record, *halt)
    if pod.detached is None or not surge.stalled or surge.rollback or surge.cause is not Cause.HALTED:
        return record
    step = _while_detached(in_phase(record, SurgePhase.DETACHED, cause=None, stalled=False), pod, state)
    # After its deadline it has no place in the limits.
    lands = surge_of(step).phase is SurgePhase.LANDED and state.context.now < surge.deadline
    return step if lands or surge_of(step).cause is Cause.POD_ENDED else record


def _while_detached(record: EvictionRecord, pod: Pod, state: MoveState) -> EvictionRecord:
    context = state.context
    candidate = candidate_of(record, pod)
    workload = context.workload(candidate)
    if workload is None or pod.uid not in context.cluster.workload_of:
        return giving_back(record, Cause.WORKLOAD_CHANGED, f"{record.workload} or its ReplicaSet was deleted")
    new = _find_replacement(record, pod, context)
    reason = (
        next(_halts(context), None)
        or _rule_is_off(record, state)
        or next(_objections(record, candidate, workload, context), None)
        or _lost_constraint(pod, new)
        or _other_version(pod, new, context.policy)
        or _bad_landing(record, new, state)
    )
    record = _with_traits(_with_replacement(record, new), pod, new, workload, context)
    if reason is not None:
        return giving_back(record, *reason)
    waiting = _why_waiting(surge_of(record), new, workload, state)
    if waiting is None and new is None:
        seen = replace(record.verification, replacement=None, replacement_uid=None, node=None, ready_at=None)
        record = replace(record, verification=seen)
    evicting = surge_of(record).phase is SurgePhase.EVICTING
    if waiting is not None and evicting and pod.ready:
        # A call may still be under way, or a frozen leader about to make it. Only a write to the pod makes it fail.
        return giving_back(record, *waiting)
    if waiting is None and pod.ready:
        return in_phase(record, SurgePhase.EVICTING if evicting else SurgePhase.LANDED, message="")
    if waiting is None:
        # The undo then removes the unready pod, and the replacement stays.
        return giving_back(record, Cause.POD_ENDED, "the replacement is Ready, but the old pod is no longer Ready")
    # An unready pod that is given back would outrank a replacement that is still starting.
    reason = (_drain(record, context) or _hopeless(new, state) or _runaway(record, new)) if pod.ready else None
    if reason is None and context.now >= (deadline := _gives_up_at(record, context)):
        record = in_phase(record, surge_of(record).phase, deadline=deadline)  # the undo goes by it too
        reason = waiting[0], f"timed out: {waiting[1]}"
    return in_phase(record, SurgePhase.DETACHED, message=waiting[1]) if reason is None else giving_back(record, *reason)


def _gives_up_at(record: EvictionRecord, context: EvictionContext) -> float:
    """Return a surge's deadline, less the time for a slow start that its replacement does not use."""
    surge = surge_of(record)
    timeout = context.policy.eviction.landing_timeout
    slow_start = extra_wait(record.start_seconds, timeout)
    if not slow_start:
        return surge.deadline
    new = context.cluster.pods.get(record.verification.replacement_uid or "")
    if new is None or not is_on_its_way(new, now=context.now, timeout=timeout):
        return surge.deadline - slow_start
    if new.ready and new.ready_since is not None:
        took = max(0.0, new.ready_since - surge.started_at)
        return surge.deadline - max(0.0, slow_start - took)
    return surge.deadline


def _halts(context: EvictionContext) -> Iterator[_Reason]:
    """Yield each reason why all surges must stop."""
    if (halt := find_halt(context.policy, context.controls)) is not None:
        yield Cause.HALTED, halt.message
    elif context.observing:
        yield Cause.HALTED, "its namespace is no longer in enforce"
    if not context.policy.eviction.surge.enabled:
        yield Cause.HALTED, "eviction.surge.enabled is false"


def _rule_is_off(record: EvictionRecord, state: MoveState) -> _Reason | None:
    if state.rules is None or record.rule in state.rules:
        return None
    return Cause.HALTED, f"the rule {record.rule} is switched off"


def _objections(
    record: EvictionRecord, candidate: Candidate, workload: Workload, context: EvictionContext
) -> Iterator[_Reason]:
    if not context.policy.eviction.surge.covers(traits_of(workload.ref)):
        yield Cause.HALTED, why_not_covered(candidate, context)
    strategy = workload.strategy
    owner = candidate.pod.owner
    if strategy is None or strategy.generation != surge_of(record).generation:
        # Only a ReplicaSet that has replicas has a template.
        if strategy is None or owner is None or context.cluster.templates.keys() != {owner.uid} or not workload.wanted:
            yield Cause.WORKLOAD_CHANGED, f"{workload.ref} was {'rolled out' if workload.wanted else 'scaled to zero'}"
        else:
            yield from ((Cause.WORKLOAD_CHANGED, why) for why in strategy_objections(workload, strategy))
    if (veto := check_vetoes(candidate, context)) is not None:
        yield Cause.HALTED, veto.message
    if (why := why_opted_out(candidate.pod, workload)) is not None:
        yield Cause.HALTED, why


def _find_replacement(record: EvictionRecord, old: Pod, context: EvictionContext) -> Pod | None:
    """Return the replacement that the ReplicaSet created for this move."""
    known = record.verification.replacement_uid
    since = surge_of(record).started_at
    others = [other for other in context.records if other.name != record.name]
    live = (pod for pod in context.view.pods_in(record.workload) if pod.detached is None and not pod.terminating)
    pods = [pod for pod in live if pod.owner == old.owner]
    wave = [other for other in others if other.surging and other.controller == record.controller]
    if wave and record.verification.node is None:
        # A wave's replacements are alike until they are bound. Then each belongs to the move that chose its node.
        since = min(since, *(surge_of(other).started_at for other in wave))
        unbound = [other for other in wave if other.verification.node is None]
        settled = {other.verification.replacement_uid for other in others if other not in unbound}
        awaited = {other.destination for other in unbound} - {record.destination, None}
        pods = [pod for pod in pods if pod.uid not in settled and pod.node not in awaited]
        arrived = (pod for pod in pods if pod.node and pod.node == record.destination)
        if (found := choose_replacement(arrived, known=None, since=since)) is not None:
            return found
        known = known if any(pod.uid == known for pod in pods) else None
    taken = {other.verification.replacement_uid for other in others}
    new = (pod for pod in pods if pod.uid == known or pod.uid not in taken)
    return choose_replacement(new, known=known, since=since, destination=record.destination)


def _with_replacement(record: EvictionRecord, new: Pod | None) -> EvictionRecord:
    if new is None:
        return record
    ready_at = new.ready_since if new.ready else None
    seen = replace(record.verification, replacement=new.name, replacement_uid=new.uid, node=new.node, ready_at=ready_at)
    return replace(record, verification=seen)


def _with_traits(
    record: EvictionRecord, old: Pod, new: Pod | None, workload: Workload, context: EvictionContext
) -> EvictionRecord:
    """Note what the surge shows about its workload, for `surge_history.py`."""
    surge = surge_of(record)
    runs = new is not None and new.phase is Phase.RUNNING
    grew = runs and surge.replicas > 0 and workload.wanted == surge.replicas + surge.added + 1
    standby = runs and old.ready and workload.wanted == 1 and new is not None and _stands_by(new)
    if standby and new is not None and _may_still_be_loading(record, new, context):
        standby = False
    return in_phase(record, surge.phase, added=surge.added + grew, standby=standby)


def _may_still_be_loading(record: EvictionRecord, new: Pod, context: EvictionContext) -> bool:
    """Return whether a slow start would explain an unready replacement as well as waiting to be the leader."""
    start_seconds = max(record.start_seconds or 0.0, new.start_allowance) + time_in_init_containers(new)
    return extra_wait(start_seconds, context.policy.eviction.landing_timeout) > 0


def _stands_by(pod: Pod) -> bool:
    """Return whether a running pod shows no fault, except that its own readiness probe has never succeeded."""
    if pod.ready or pod.health is None or pod.health.of({"main"}):
        return False
    first_status = (pod.started_at or pod.created_at) + _FIRST_STATUS_WITHIN
    readiness = (condition for condition in pod.health.conditions if condition.type in {"Ready", "ContainersReady"})
    return all(condition.status != "True" and (condition.since or 0.0) <= first_status for condition in readiness)


def _lost_constraint(old: Pod, new: Pod | None) -> _Reason | None:
    lost = None if new is None else find_lost_constraint(old, new)
    return None if lost is None else (Cause.LOST_CONSTRAINT, f"the replacement lacks the {lost} of its predecessor")


def _other_version(old: Pod, new: Pod | None, policy: Policy) -> _Reason | None:
    if new is None or not policy.eviction.only_safe_moves or not runs_other_version(old, new):
        return None
    return Cause.OTHER_VERSION, f"{new.name} runs other image digests than its predecessor"


def _bad_landing(record: EvictionRecord, new: Pod | None, state: MoveState) -> _Reason | None:
    name = None if new is None else new.node or new.nominated_node
    if name is None:
        return None
    if name == record.node and record.action is Action.MOVE:
        return Cause.BAD_NODE, f"the replacement landed on the same node, {name}"
    node = state.context.cluster.nodes.get(name)
    why = "gone" if node is None else why_unusable(node)
    if node is not None and sick_nodes({name: node}, state.context.policy):
        why = "in a condition that a rule evicts for"
    if why:
        return Cause.BAD_NODE, f"the replacement landed on {name}, which is {why}"
    if landed_badly(record, name) or _missed_checked_nodes(record, name, state.context.policy):
        where = "where it gains nothing" if landed_badly(record, name) else "which is none of the checked nodes"
        return Cause.BAD_NODE, f"the replacement landed on {name}, {where}"
    # Only on arrival: later, the replacement's own start-up may be what troubles the node.
    if name != record.verification.node and name in state.recovering and name not in record.alternatives:
        return Cause.BAD_NODE, f"the replacement landed on {name}, which is overloaded"
    why = _why_off_course(record, name, state.context)
    return None if why is None else (Cause.BAD_NODE, f"the replacement landed on {name}, {why}")


def _why_off_course(record: EvictionRecord, node: str, context: EvictionContext) -> str | None:
    """Return why a replacement must not stay on a node that was not chosen for it, or None if it may."""
    if record.action is not Action.MOVE or node == record.destination or node in record.alternatives:
        return None
    if node in nodes_left_lately(context.cluster.pods[record.pod_uid], context):
        return "which the pod was moved off within the hour"
    if not surge_of(record).plan or record.destination is None:
        return None
    # A plan has checked no other node. But the replacements of one wave may take each other's nodes.
    wave = (other for other in context.records if other.surging and other.controller == record.controller)
    return None if any(other.destination == node for other in wave) else f"but the plan chose {record.destination}"


def _missed_checked_nodes(record: EvictionRecord, node: str, policy: Policy) -> bool:
    """Return whether the scheduler has overruled the webhook, or has placed a move for load without the extender."""
    if record.reserved_for is None or node == record.destination or node in record.alternatives:
        return False
    for_load = policy.urgency_of(record.rule) is Urgency.LOAD and not surge_of(record).plan
    return policy.steers_by_webhook or (for_load and policy.eviction.only_safe_moves)


def _why_waiting(surge: Surge, new: Pod | None, workload: Workload, state: MoveState) -> _Reason | None:
    """Return what the move is waiting for, and the cause to record if it times out."""
    context = state.context
    wanted = workload.wanted or 0
    eviction = context.policy.eviction
    # Replicas that were added since the start need not be awaited: they would not be Ready without the move either.
    why = why_unavailable(replace(workload, wanted=min(wanted, surge.replicas or wanted)), context.view)
    if new is None:
        scaled_away = wanted < surge.replicas and why is None
        return None if scaled_away else (Cause.NOT_CREATED, "the ReplicaSet has not created a replacement")
    if new.node is None:
        return Cause.UNSCHEDULABLE, f"{new.name} is not scheduled"
    if not new.ready or new.ready_since is None:
        remark = ", though it runs without a fault" if surge.standby else ""
        return Cause.NOT_READY, f"{new.name} is not Ready{remark}"
    # An autoscaler that counts the old pod adds replicas until it is gone, so it goes once a plain eviction would do.
    floor = max(2, eviction.min_ready_replicas)
    hurried = surge.added and wanted > floor and len(context.view.ready_in(workload.ref)) >= floor
    wait = SHORT_WAIT if state.waits_briefly else ready_wait(new, workload, context)
    if not hurried and wait > max(0.0, context.now - new.ready_since):
        return Cause.NOT_READY, f"{new.name} has been Ready for less than {wait:.0f} s"
    return None if why is None else (Cause.REFUSED, why)


def _runaway(record: EvictionRecord, new: Pod | None) -> _Reason | None:
    """Return a reason to undo the surge if each added replica seems to make an autoscaler add the next."""
    if surge_of(record).added <= 1 or (new is not None and new.ready):
        return None
    return Cause.WORKLOAD_CHANGED, f"{record.workload} keeps growing, as if an autoscaler counted the extra pod"


def _hopeless(new: Pod | None, state: MoveState) -> _Reason | None:
    """Return why the replacement cannot be expected to start before the deadline, or None."""
    if new is None:
        failure = state.failure
        return None if failure is None else (Cause.NOT_CREATED, f"the ReplicaSet cannot create a pod: {failure}")
    if (broken := why_broken(new, state.context.now)) is not None:
        return Cause.NOT_READY, broken
    stuck_since = None if new.node or new.nominated_node else new.unschedulable_since
    if stuck_since is None or state.context.now - stuck_since < UNSCHEDULABLE_FOR:
        return None
    return Cause.UNSCHEDULABLE, f"{new.name} is not scheduled: {new.unscheduled}"


def _drain(record: EvictionRecord, context: EvictionContext) -> _Reason | None:
    """Return a reason to undo the surge if its source node is being drained.

    A detached pod without a controller would block the drain.
    """
    pod = context.cluster.pods.get(record.pod_uid)
    why = None if pod and pod.detached and pod.detached.controlled else context.view.unusable.get(record.node)
    return None if why is None else (Cause.DRAIN, f"node {record.node} is {why}")

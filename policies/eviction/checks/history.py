"""Checks that go by the records of earlier evictions: what is in flight, cool-downs, back-off and resting rules."""

from collections.abc import Iterator, Sequence
from itertools import takewhile
from typing import Final

from policies.eviction.benefit import is_for_load, is_no_better, verdict_of
from policies.eviction.checks import max_in_flight
from policies.eviction.checks.checkpoints import moves_with_siblings
from policies.eviction.context import EvictionContext
from policies.eviction.ended_reasons import has_service_left
from policies.eviction.slow_starts import arrived_at, time_to_start, wait_for, wait_for_replacement
from policies.model.eviction import CoolDown
from policies.values.cluster import WorkloadRef
from policies.values.evictions import (
    CLOCKS_APART,
    Action,
    Candidate,
    EvictionRecord,
    Landing,
    RecordState,
    Refusal,
    Scope,
    Verdict,
)
from policies.values.formatting import format_count, format_duration
from policies.values.plans import CONSOLIDATION
from policies.values.pods import Pod

RECORDED: Final = "recorded"


def check_recorded(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Bayplan has already asked to evict this pod, and that request may still take effect.

    What to do: Wait.

    Only a refused attempt may be repeated. A dry run likewise reports each pod only once.
    """
    uid = candidate.pod.uid
    if uid in context.chosen.uids:
        return Refusal(RECORDED, f"{candidate.pod} was already chosen in this cycle")
    for record in context.view.pod_records(uid):
        if context.counts(record) or context.counts_as_clean_up(record) or (context.observing and record.hypothetical):
            if record.state is RecordState.OBSERVED:
                return Refusal(RECORDED, f"its move was observed already, in the record {record.name}")
            return Refusal(RECORDED, f"record {record.name} already exists for this pod: {record.state}")
    return None


REFUSED_LATELY: Final = "refused-lately"
FIRST_RETRY: Final = 60.0  # seconds; arbitrary: longer than the usual wait for a PDB or a busy server
_DOUBLINGS: Final = 30  # caps the exponent; the longest cool-down is reached much earlier


def check_refused_lately(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The API server rejected the last eviction of this pod.

    Bayplan retries after one minute, and doubles the wait each time.

    What to do: Read the answer in `kubectl -n bayplan-system get evictionrecords -o wide`.

    The wait ends at `eviction.coolDown.max`.

    An immediate retry would not fix a missing permission or another system's veto. Other pods may be evicted meanwhile.
    """
    records = context.view.pod_records(candidate.pod.uid)
    refused = [record for record in records if record.state is RecordState.REFUSED]
    if not refused:
        return None
    longest = context.policy.eviction.cool_down.max
    rest = min(longest, FIRST_RETRY * 2.0 ** min(len(refused) - 1, _DOUBLINGS))
    left = refused[-1].at + rest - context.now
    if left <= 0:
        return None
    times = "once" if len(refused) == 1 else f"{len(refused)} times"
    message = f"its eviction was refused {times}; retrying in {format_duration(left)}"
    return Refusal(REFUSED_LATELY, message, until=context.now + left)


IN_FLIGHT: Final = "in-flight"


def check_in_flight(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The workload's last replacement has not yet been Ready for `eviction.readyFor`.

    What to do: Wait.

    The wait restarts if the replacement flaps, and ends after `eviction.landingTimeout`, or later for a slow start.
    Plans may have `plan.eviction.victimsPerWorkload` evictions in flight, and paced moves as many as their Deployment's
    rolling update allows.
    """
    ref = context.ref(candidate)
    others = tuple(in_flight(ref, context))
    if others and (early := next(filter(_left_early, _flying(candidate, context)), None)):
        wait = format_duration(context.policy.eviction.ready_for)
        message = f"the replacement of {early.pod} of {ref} has not yet been Ready for {wait}"
        return Refusal(IN_FLIGHT, message, Scope.WORKLOAD)
    if len(others) < context.per_workload or moves_with_siblings(candidate.pod, context):
        return None
    if max_in_flight.is_paced(candidate, context):
        if max_in_flight.may_join(candidate, context, _flying(candidate, context)):
            return None
        return Refusal(IN_FLIGHT, f"{others[0]}; no more of its pods may move at once", Scope.WORKLOAD)
    most = f", {context.section}.victimsPerWorkload is {context.per_workload}" if len(others) > 1 else ""
    return Refusal(IN_FLIGHT, f"{others[0]}{most}", Scope.WORKLOAD)


def _left_early(record: EvictionRecord) -> bool:
    """Return whether a surge's old pod went before its replacement was confirmed. No other move may join it."""
    return record.surge is not None and not record.surging and record.verification.landing is Landing.PENDING


def _flying(candidate: Candidate, context: EvictionContext) -> list[EvictionRecord]:
    return [record for record in context.view.workload_records(context.ref(candidate)) if is_in_flight(record, context)]


def in_flight(ref: WorkloadRef | None, context: EvictionContext) -> Iterator[str]:
    """Yield a description of each in-flight eviction of a workload."""
    for victim in context.chosen.of_workload(ref):
        if not victim.candidate.pod.ended and not context.is_recorded(victim):
            yield f"{victim.candidate.pod} of {ref} was chosen in this cycle"
    for record in context.view.workload_records(ref):
        if record.surging:
            yield f"{record.pod} of {ref} is surging"
        elif is_in_flight(record, context):
            ago = format_duration(context.now - record.at)
            yield f"{record.pod} of {ref} was evicted {ago} ago; waiting for its replacement"


def is_in_flight(record: EvictionRecord, context: EvictionContext) -> bool:
    """Return whether an eviction is still waiting for its replacement. Observed evictions never wait."""
    eviction = context.policy.eviction
    if record.surging:
        return True
    wait = wait_for_replacement(record, context.cluster, eviction.landing_timeout)
    if context.now - record.at >= wait or not record.counts:
        return False
    if record.verification.landing in {Landing.SCALED_DOWN, Landing.TIMED_OUT}:
        return False
    since = _ready_since(record, context)
    return since is None or context.now - since < eviction.ready_for


def _ready_since(record: EvictionRecord, context: EvictionContext) -> float | None:
    found = record.verification
    replacement = context.cluster.pods.get(found.replacement_uid or "")
    if replacement is None:
        return found.ready_at
    return replacement.ready_since if replacement.ready else None


STARTING: Final = "starting"


def check_starting(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The workload has pods that are still starting, because it scales up, rolls out or recovers.

    What to do: Wait.

    A starting pod is unready and was bound (if unbound, created) less than `eviction.landingTimeout` ago, or is still
    within a slow start. Older unready pods count only for `ready-floor`. If `plan.eviction.victimsPerWorkload` is above
    1, plans ignore unbound pods and are blocked only once that many pods are starting.
    """
    starting = starting_siblings(candidate, context)
    if len(starting) < context.per_workload or moves_with_siblings(candidate.pod, context):
        return None
    if max_in_flight.is_paced(candidate, context) and len(starting) <= len(_flying(candidate, context)):
        return None  # they are replacements, which `in-flight` counts
    more = len(starting) - 1
    who = f"{starting[0]} and {more} more" if more else starting[0]
    message = f"{who} of {context.ref(candidate)} {'have' if more else 'has'} not become Ready yet"
    return Refusal(STARTING, message, Scope.WORKLOAD)


def starting_siblings(candidate: Candidate, context: EvictionContext) -> list[str]:
    """Return the names of the workload's other pods that are starting."""
    one_by_one = context.per_workload == 1
    return sorted(
        str(pod)
        for pod in context.unready_siblings(candidate)
        if _may_still_start(pod, candidate.pod, context) and (one_by_one or pod.node is not None)
    )


def _may_still_start(pod: Pod, sibling: Pod, context: EvictionContext) -> bool:
    start_seconds = max(time_to_start(pod, [sibling]) or 0.0, time_to_start(sibling) or 0.0)
    wait = wait_for(pod, start_seconds, now=context.now, timeout=context.policy.eviction.landing_timeout)
    return context.now - arrived_at(pod) < wait


COOL_DOWN: Final = "cool-down"
_USUAL_COOL_DOWN: Final = CoolDown().initial


def check_cool_down(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Bayplan recently evicted another pod of this workload from this node.

    The wait starts at `eviction.coolDown.initial`, and grows with each move that did not help.

    What to do: Wait.

    It starts at `eviction.coolDown.initial` and is multiplied by `factor`, up to `max`, for each consecutive move whose
    replacement came back, found no node or did no better. A helpful move resets it; a restart does not. Paced moves do
    not wait for each other, unless one of them did not help. Fixes do wait if the user has raised `initial`.
    """
    records = context.view.workload_records(context.ref(candidate))
    together = context.chosen.uids  # one plan's victims don't block each other
    pair = [
        record
        for record in records
        if record.node == candidate.node and context.counts(record) and record.pod_uid not in together
        if record.action is Action.MOVE and not record.rule == candidate.rule == CONSOLIDATION  # all must leave
        if candidate.evens_out or not record.evens_out  # it says nothing about a move for another cause
    ]
    if not pair:
        return None
    streak = unhelpful_streak(pair)
    lengthened = context.policy.eviction.cool_down.initial > _USUAL_COOL_DOWN
    if (
        not streak
        and not (lengthened and context.policy.is_paced_fix(candidate))
        and max_in_flight.is_paced(candidate, context)
        and (context.purpose or pair[-1].rule == candidate.rule)
    ):
        return None
    rest = cool_down_seconds(context.policy.eviction.cool_down, times=max(1, streak))
    left = pair[-1].at + rest - context.now
    if left <= 0:
        return None
    ref = context.ref(candidate)
    why = f", and {streak} moves in a row did not help" if streak > 1 else ""
    rule = f"{context.section_of('cool_down')}.coolDown"
    evicted = "would have been evicted" if pair[-1].state is RecordState.OBSERVED else "was recently evicted"
    return Refusal(
        COOL_DOWN,
        f"{ref} {evicted} from this node{why}: in cool-down for another {format_duration(left)} ({rule})",
        until=context.now + left,
    )


def unhelpful_streak(records: Sequence[EvictionRecord]) -> int:
    """Count the moves that did not help since the last move that did.

    `records` must all be for the same workload and node, oldest first.
    """
    since_last_help = takewhile(lambda record: not helped(record), reversed(records))
    return sum(map(is_unhelpful, since_last_help))


def helped(record: EvictionRecord) -> bool:
    """Return whether a move ends the back-off. One that is not judged, such as a plan's, only has to land elsewhere."""
    seen = record.verification
    succeeded = seen.landing is Landing.MOVED and (seen.benefit is None or verdict_of(record) is Verdict.HELPED)
    return succeeded and not is_unhelpful(record)


def is_unhelpful(record: EvictionRecord) -> bool:
    """Return whether a move is not worth repeating soon: it was in vain, or its nodes are no better off than before."""
    return verdict_of(record) is Verdict.IN_VAIN or (
        record.verification.landing is Landing.MOVED and is_no_better(record)
    )


def cool_down_seconds(cool_down: CoolDown, *, times: int) -> float:
    """Return `min(max, initial * factor^(times - 1))` in seconds."""
    rest = cool_down.initial
    for _ in range(times - 1):
        # Multiply stepwise: the power could overflow.
        if rest >= cool_down.max or cool_down.factor == 1:
            break
        rest *= cool_down.factor
    return min(cool_down.max, rest)


JUST_MOVED: Final = "just-moved"


def check_just_moved(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod is itself the replacement from a recent move.

    This keeps a pod that overloads every node from being passed around.

    What to do: If the pod overloads its new node too, raise its requests.

    `eviction.coolDown.initial` is multiplied by `factor` for each further move, up to `max`. A paced plan may move a
    pod a second time without that wait. A pod that gets less CPU since its move does not wait either.
    A move for a service no longer counts once that service's pod has left, nor do the moves before it.
    """
    if candidate.is_correction:
        return None
    origins = origins_of(candidate.pod, context)
    moves = [*takewhile(lambda record: record.action is Action.MOVE and not has_service_left(record, context), origins)]
    if not moves or (len(moves) == 1 and context.purpose and max_in_flight.is_paced(candidate, context)):
        return None
    landed = max(moves[0].at, moves[0].verification.ready_at or 0.0)
    rest = cool_down_seconds(context.policy.eviction.cool_down, times=len(moves))
    if context.now - landed >= rest:
        return None
    left = landed + rest - context.now
    how = "one move" if len(moves) == 1 else f"{len(moves)} moves in a row"
    message = f"moved here by {how}, in cool-down for another {format_duration(left)}"
    return Refusal(JUST_MOVED, message, until=landed + rest)


BACK_OFF: Final = "back-off"


def check_back_off(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Restarting a crashing or unready pod of this workload did not help, so the next restart waits.

    What to do: Find out why the pod crashes.

    The wait is `eviction.coolDown`, and grows with each one in a row.
    """
    last = _unhelpful_restart(candidate.pod, context) if candidate.attempt is not None else None
    if last is None:
        return None
    attempts = int(last.attempt or 0)
    left = last.at + cool_down_seconds(context.policy.eviction.cool_down, times=attempts) - context.now
    if left <= 0:
        return None
    restarts = format_count(attempts, "restart")
    return Refusal(BACK_OFF, f"{restarts} in {last.workload} did not help; the next is in {format_duration(left)}")


def next_attempt(pod: Pod, context: EvictionContext) -> float:
    """Return the candidate's `attempt` for restarting a faulty pod now."""
    last = _unhelpful_restart(pod, context)
    return 1.0 if last is None else (last.attempt or 0.0) + 1


def _unhelpful_restart(pod: Pod, context: EvictionContext) -> EvictionRecord | None:
    """Return the workload's last restart of a faulty pod, unless it helped.

    It helped if the replacement is healthy and `pod`, which is faulty, already existed then.
    """
    ref = context.cluster.workload_of.get(pod.uid)
    records = context.view.workload_records(ref) if ref is not None else ()
    last = next((record for record in reversed(records) if record.attempt is not None and record.counts), None)
    if last is None or pod.created_at >= last.at - CLOCKS_APART:
        return last
    seen = last.verification
    replacement = context.cluster.pods.get(seen.replacement_uid or "")
    healthy = seen.ready_at is not None if replacement is None else replacement.ready and replacement.health is None
    return None if healthy else last


RESTING: Final = "resting"
REMEMBER_FOR: Final = 86_400.0
_REST: Final = 1800.0  # seconds; arbitrary: with the hour that a verdict takes, one trial in 90 minutes


def check_resting(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The rule's last `eviction.restAfter` moves did not help, so it backs off for 30 minutes.

    What to do: Read the last moves in `bayplan status` to see why they did not help.

    The moves must be in a row, and within a day.

    It then tries again, and rests again unless that move helps. While only one namespace has replacements that never
    became Ready, those moves count for that namespace alone.
    """
    return None if candidate.is_correction else _rest(candidate.rule, context, namespace=candidate.pod.namespace)


def resting_rules(context: EvictionContext) -> Iterator[Refusal]:
    """Yield a refusal for each rule that is resting in all namespaces."""
    if context.policy.eviction.rest_after:
        yield from filter(None, (_rest(rule, context) for rule in sorted(context.view.records_by_rule)))


def _since_last_help(rule: str, context: EvictionContext, namespace: str) -> list[EvictionRecord]:
    """Return a rule's moves for load since one helped, without those that a single other namespace has spoilt."""
    moves = context.view.memo((_unhelped_moves, rule), lambda: _unhelped_moves(rule, context))
    broken = {move.namespace for move in moves if move.verification.landing is Landing.TIMED_OUT}
    if len(broken) > 1 or namespace in broken:
        return moves
    return [move for move in moves if move.verification.landing is not Landing.TIMED_OUT]


def _unhelped_moves(rule: str, context: EvictionContext) -> list[EvictionRecord]:
    moves = []
    for record in reversed(context.view.records.where(_has_or_awaits_verdict)):
        if record.at < context.now - REMEMBER_FOR:
            break
        if record.rule != rule:
            continue
        if verdict_of(record) is Verdict.HELPED:
            break
        moves.append(record)
    return moves


def _has_or_awaits_verdict(record: EvictionRecord) -> bool:
    return is_for_load(record) or verdict_of(record) is Verdict.HELPED


def _rest(rule: str, context: EvictionContext, *, namespace: str = "") -> Refusal | None:
    most = context.policy.eviction.rest_after
    if not most:
        return None
    in_vain = 0
    judged_at = 0.0
    for record in _since_last_help(rule, context, namespace):
        if (benefit := record.verification.benefit) is None:
            continue
        in_vain += benefit.verdict is Verdict.IN_VAIN
        if benefit.verdict is Verdict.IN_VAIN or not benefit.final:  # the latter is a trial that has not helped so far
            judged_at = max(judged_at, benefit.at)
    left = judged_at + _REST - context.now
    if in_vain < most or left <= 0:
        return None
    message = (
        f"rule {rule} pauses for another {format_duration(left)}, because {format_count(in_vain, 'move')} in a row "
        f"did not help (eviction.restAfter is {most})"
    )
    return Refusal(RESTING, message, until=judged_at + _REST)


def origins_of(pod: Pod, context: EvictionContext) -> Iterator[EvictionRecord]:
    """Yield the records of a pod's predecessors, newest first."""
    seen = set[str]()
    uid = pod.uid
    while (record := context.view.origin_of(uid)) is not None and record.name not in seen:
        yield record
        seen.add(record.name)
        uid = record.pod_uid


def moves_that_led_to(pod: Pod, context: EvictionContext) -> list[EvictionRecord]:
    """Return the evictions of a pod's predecessors, newest first."""
    return [record for record in origins_of(pod, context) if record.counts]

"""Judges each move for load against what would have happened without it.

Without the move, the source would carry the replacement's use and the destination would not. The difference in overload
is sampled for an hour and summed in the move's record. A sample with a missing value is skipped, never taken as 0.

A move for CPU load must also leave some pod better off, and the moved pod no worse (`cpu_outcome.py`).

Resources that do not add up are judged by headroom before and after, once no window of the policy reaches back to the
old placement. If the restart itself cured a pod's CPU use, its move counts as in vain.
"""

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final

from policies.buoyancy.contention import NOTABLE_SHARE
from policies.buoyancy.expected_overload import SMALL_SHARE
from policies.buoyancy.saturation import capacity_ratio
from policies.eviction.cpu_outcome import describe_outcome, has_failed_pods
from policies.model.policy import Policy
from policies.model.rules.load import SOFT_SLO
from policies.values.cluster import Cluster
from policies.values.evictions import Benefit, EvictionRecord, Landing, Verdict
from policies.values.formatting import format_duration, format_resource, format_share
from policies.values.plans import RELIEF
from policies.values.records import as_records
from policies.values.resources import MEMORY

OBSERVE_FOR: Final = 3600.0
SOURCE_HEADROOM: Final = "source.headroom"  # in `Verification.after`; only for messages
_SAMPLE_EVERY: Final = 300.0  # on the clock's multiples, so that all moves share one query
_LONGEST_GAP: Final = 900.0  # that one sample may stand for
_FEWEST_SECONDS: Final = 900.0  # of samples, before a move that removed nothing is called in vain
_MIN_REMOVED: Final = 0.6  # node-seconds: 1% of a node for a minute
_MIN_IMPROVEMENT: Final = 0.05  # of headroom or slack; arbitrary: more than the noise on a quiet node
_PLANS_FOR_LOAD: Final = frozenset({RELIEF})
_FAILED: Final = frozenset({Landing.RETURNED, Landing.TIMED_OUT})


def verdict_of(record: EvictionRecord) -> Verdict:
    """Return whether a move helped, as far as its record shows. It can change until `Benefit.final` is set."""
    seen = record.verification
    if seen.benefit is not None:
        return seen.benefit.verdict
    if seen.landing in _FAILED:
        return Verdict.IN_VAIN
    if seen.landing is not Landing.MOVED or not seen.before.keys() & seen.after.keys():
        return Verdict.UNKNOWN
    if is_no_better(record):
        return Verdict.IN_VAIN
    return Verdict.UNKNOWN if _is_for_objective(record) and "slack" not in seen.after else Verdict.HELPED


def is_no_better(record: EvictionRecord) -> bool:
    """Return whether headroom or slack was measured before and after a move, and neither clearly improved.

    A move for an objective must have brought the service within it. Without slack, `soft-slo` goes by headroom.
    """
    if record.is_correction:  # the node that it left only looked idle
        return False
    before = record.verification.before
    after = record.verification.after
    if _is_for_objective(record) and ("slack" in after or record.for_services):
        return "slack" in after and not _is_cured(record)
    both = before.keys() & after.keys()
    return bool(both) and not any(after[name] > before[name] + _MIN_IMPROVEMENT for name in both)


def _is_for_objective(record: EvictionRecord) -> bool:
    return "slack" in record.verification.before and (record.rule == SOFT_SLO or bool(record.for_services))


def _is_cured(record: EvictionRecord) -> bool:
    """Return whether the service is within its objective. If it was moved ahead of a miss, it must have gained."""
    before = record.verification.before["slack"]
    after = record.verification.after.get("slack", -math.inf)
    return after >= 0 if before < 0 else after > before + _MIN_IMPROVEMENT


def beneficiary(record: EvictionRecord) -> str:
    """Return the UID of the pod whose slack shows a move's effect: the neighbour it was for, or the replacement."""
    return next(iter(record.sufferers), record.verification.replacement_uid or "")


def with_newest_slack(record: EvictionRecord, slack: Mapping[str, float]) -> EvictionRecord:
    """Return a move with its beneficiary's present slack until that is cured, which may take further moves."""
    seen = record.verification
    if not _is_for_objective(record) or _is_cured(record) or (now := slack.get(beneficiary(record))) is None:
        return record
    return replace(record, verification=replace(seen, after={**seen.after, "slack": now}))


def is_for_load(record: EvictionRecord) -> bool:
    """Return whether a pod was evicted because of measured load or an objective."""
    return record.counts and was_proposed_for_load(record)


def was_proposed_for_load(record: EvictionRecord) -> bool:
    """Return whether measured load or an objective was the reason for a record, whatever became of it."""
    return bool(record.verification.before) or record.rule in _PLANS_FOR_LOAD


def describe_benefit(benefit: Benefit) -> str:
    """Describe a move's effect on overload, such as `lowered CPU overload over 1 h (an estimate)`."""
    if not benefit.seconds:
        return "its effect on overload was not measured"
    parts = [
        f"{'lowered' if amount > 0 else 'raised'} {format_resource(resource)} overload"
        for resource, amount in sorted(benefit.removed.items())
        if abs(amount) >= _MIN_REMOVED
    ]
    span = format_duration(benefit.seconds)
    return f"{' and '.join(parts)} over {span} (an estimate)" if parts else f"removed no overload in {span}"


def describe_effect(record: EvictionRecord, benefit: Benefit) -> str:
    """Describe what a move has achieved for its purpose: an objective, or else less overload."""
    if (failure := describe_outcome(record)) is not None:
        return failure
    if record.is_correction and benefit.verdict is Verdict.HELPED:
        return "the pod gets more CPU"
    has_cured = "slack" in record.verification.before and benefit.verdict is Verdict.HELPED and _is_cured(record)
    if not _is_for_objective(record) and (_has_cut_overload(benefit) or not has_cured):
        fall = _describe_fall_in_load(record) if benefit.verdict is Verdict.HELPED else None
        return fall or describe_benefit(benefit)
    if (slack := record.verification.after.get("slack")) is None:
        return "the service has not been measured again"
    # In the past tense, since a record keeps the first cure, whatever happens to the service later.
    return f"the service {'met' if slack >= 0 else 'still missed'} its objective after the move"


def _has_cut_overload(benefit: Benefit) -> bool:
    return math.fsum(benefit.removed.values()) >= _MIN_REMOVED


def _describe_fall_in_load(record: EvictionRecord) -> str | None:
    """Return a sentence such as `node-2's highest load went from 153% to 52%`, or None if no fall is on record."""
    # A memory score is not the share that `kubectl top` shows.
    if _contended(record) == MEMORY:
        return None
    seen = record.verification
    before = seen.before.get("headroom")
    after = seen.after.get(SOURCE_HEADROOM, seen.after.get("headroom"))
    if before is None or after is None or after <= before + _MIN_IMPROVEMENT:
        return None
    # Each figure is that of the node's busiest resource at the time, which may be CPU before and memory after.
    sentence = f"{record.node}'s highest load went from {format_share(1 - before)} to {format_share(1 - after)}"
    # Earlier releases stored only the load of the busier of the two nodes.
    return sentence if SOURCE_HEADROOM in seen.after else f"{sentence} or less"


def unjudged(records: Iterable[EvictionRecord], *, now: float, settled_after: float) -> tuple[EvictionRecord, ...]:
    """Return the finished moves for load that have no final verdict, newest first.

    A move is left out until its replacement has been Ready, and the old pod gone, for `settled_after` seconds, since
    rates show the time before the move until then.
    """
    oldest = now - 2 * OBSERVE_FOR
    found = []
    for record in as_records(records).where(_lacks_final_verdict):
        seen = record.verification
        if seen.benefit is None and record.effective_at < oldest:
            continue
        if seen.landing in _FAILED or (seen.landing is Landing.MOVED and now - _moved_at(record) >= settled_after):
            found.append(record)
    return tuple(reversed(found))


def _lacks_final_verdict(record: EvictionRecord) -> bool:
    benefit = record.verification.benefit
    return (benefit is None or not benefit.final) and not record.surging and is_for_load(record)


def is_due(record: EvictionRecord, now: float) -> bool:
    """Return whether the next sample of an unjudged move should be taken."""
    benefit = record.verification.benefit
    return benefit is None or now // _SAMPLE_EVERY > benefit.at // _SAMPLE_EVERY


def _moved_at(record: EvictionRecord) -> float:
    return max(record.effective_at, record.verification.ready_at or 0.0)


@dataclass(frozen=True, slots=True, kw_only=True)
class MeasuredUse:
    """The current use of one additive resource by node name and by pod UID, as scores without pressure.

    A pod's score is relative to the node that it runs on. Unknown values are left out.
    """

    nodes: Mapping[str, float]
    pods: Mapping[str, float]


def judge_moves(
    moves: Sequence[EvictionRecord], use: Mapping[str, MeasuredUse], *, cluster: Cluster, policy: Policy
) -> Iterator[tuple[EvictionRecord, Benefit]]:
    """Yield each move that is due, with its benefit after one more sample. `moves` come from `unjudged`."""
    running = [record for record in moves if _replacement_runs(record, cluster)]
    rates = {
        name: _overload_removed(running, name, resource_use, cluster, policy) for name, resource_use in use.items()
    }
    for record in moves:
        if not is_due(record, cluster.now):
            continue
        if has_failed_pods(record):
            yield record, Benefit(verdict=Verdict.IN_VAIN, at=cluster.now, final=True)
            continue
        resource = _contended(record)
        if record.verification.landing in _FAILED or (record.verification.before and resource not in use):
            # There is no use to put back, so the measurements before and after the move decide.
            verdict = verdict_of(replace(record, verification=replace(record.verification, benefit=None)))
            yield (
                record,
                Benefit(
                    verdict=verdict, at=cluster.now, final=verdict is not Verdict.UNKNOWN or _is_over(record, cluster)
                ),
            )
            continue
        sample = {name: found[record.name] for name, found in rates.items() if record.name in found}
        benefit = _with_sample(record, sample if resource is None or resource in sample else {}, now=cluster.now)
        benefit = replace(benefit, final=_is_over(record, cluster))
        yield record, replace(benefit, verdict=_verdict(record, benefit, policy))


def _replacement_runs(record: EvictionRecord, cluster: Cluster) -> bool:
    seen = record.verification
    pod = cluster.pods.get(seen.replacement_uid or "")
    return seen.landing is Landing.MOVED and pod is not None and not pod.ended and not pod.terminating


def _is_over(record: EvictionRecord, cluster: Cluster) -> bool:
    return cluster.now - _moved_at(record) >= OBSERVE_FOR or not _replacement_runs(record, cluster)


def _contended(record: EvictionRecord) -> str | None:
    """Return the source node's most contended resource at the time of the move, or None for a plan's move."""
    scores = record.node_scores
    return max(sorted(scores), key=scores.__getitem__) if scores else None


def _with_sample(record: EvictionRecord, sample: Mapping[str, float], *, now: float) -> Benefit:
    """Add a sample to a move's benefit. It stands for the time since the previous one."""
    known = record.verification.benefit or Benefit(at=_moved_at(record))
    seconds = min(now - known.at, _LONGEST_GAP) if sample else 0.0
    added = {name: known.removed.get(name, 0.0) + rate * seconds for name, rate in sample.items()}
    removed = {name: round(amount, 3) for name, amount in {**known.removed, **added}.items()}
    return Benefit(removed=removed, seconds=known.seconds + seconds, at=now)


def _verdict(record: EvictionRecord, benefit: Benefit, policy: Policy) -> Verdict:
    if (_has_cut_overload(benefit) and not _is_for_objective(record)) or (record.is_correction and benefit.seconds):
        return Verdict.HELPED
    before = record.verification.before
    after = record.verification.after
    for_objective = "slack" in before and (
        before["slack"] < 0 or before.get("headroom", math.inf) >= policy.buoyancy.deschedule_below
    )
    if for_objective and "slack" not in after:
        return Verdict.UNKNOWN
    if for_objective and _is_cured(record):
        return Verdict.HELPED
    return Verdict.IN_VAIN if benefit.final and benefit.seconds >= _FEWEST_SECONDS else Verdict.UNKNOWN


def _overload_removed(
    moves: Sequence[EvictionRecord], resource: str, use: MeasuredUse, cluster: Cluster, policy: Policy
) -> dict[str, float]:
    """Return, by record name, how much more overload a move's two nodes would have now without it.

    The moves are undone one after the other, newest first, so the amounts add up to their joint effect. The moves of
    one plan only help together, and share their amount equally. A source that is still nearly full gives the little
    that was freed to the pods that wait, so it has gained nothing. Memory is not handed on like that.
    """
    loads = dict(use.nodes)
    found = dict[str, float]()
    full_from = max(1.0 - policy.buoyancy.filter_below, 1.0 - SMALL_SHARE)
    for group in _together(moves):
        before = {record.node: loads.get(record.node, math.nan) for record in group}
        amounts = {record.name: _undo(record, resource, loads, use.pods, cluster, policy) for record in group}
        known = [amount for amount in amounts.values() if amount is not None]
        if len(known) == len(group):
            freed = {node: loads[node] - load for node, load in before.items() if resource != MEMORY}
            unseen = (
                relief for node, relief in freed.items() if 0 < relief < min(use.nodes[node] - full_from, SMALL_SHARE)
            )
            found |= dict.fromkeys(amounts, (math.fsum(known) - math.fsum(unseen)) / len(group))
    return found


def _together(moves: Sequence[EvictionRecord]) -> Iterator[list[EvictionRecord]]:
    """Group the consecutive moves of plans that have a node in common. Any other move is a group of its own."""
    group: list[EvictionRecord] = []
    for record in moves:
        nodes = {record.node, record.verification.node}
        joins = any(
            _same_kind_of_plan(record, earlier) and nodes & {earlier.node, earlier.verification.node}
            for earlier in group
        )
        if group and not joins:
            yield group
            group = []
        group.append(record)
    if group:
        yield group


def _same_kind_of_plan(record: EvictionRecord, other: EvictionRecord) -> bool:
    return record.rule == other.rule and record.rule in _PLANS_FOR_LOAD


def _undo(
    record: EvictionRecord,
    resource: str,
    loads: dict[str, float],
    pods: Mapping[str, float],
    cluster: Cluster,
    policy: Policy,
) -> float | None:
    """Put a pod's use back on its source in `loads`. Return the rise in overload, or None if a value is unknown."""
    source = record.node
    target = record.verification.node or ""
    taken = pods.get(record.verification.replacement_uid or "")
    if taken is None or source not in loads or target not in loads:
        return None
    put_back = taken * capacity_ratio(cluster.nodes[target].allocatable, cluster.nodes[source].allocatable, resource)
    if resource == MEMORY:
        # The replacement starts small, but the old pod would have kept what it had.
        put_back = max(put_back, record.pod_scores.get(resource, 0.0))
    limit = 1.0 - policy.buoyancy.filter_below
    limits = {source: _source_limit(record, resource, limit), target: limit}
    with_move = sum(max(0.0, loads[node] - most) for node, most in limits.items())
    loads[source] += put_back
    loads[target] -= taken
    return sum(max(0.0, loads[node] - most) for node, most in limits.items()) - with_move


def _source_limit(record: EvictionRecord, resource: str, limit: float) -> float:
    """Return the use above which a move's source counts as overloaded.

    Pressure cannot be put back. If it overloaded the node at a use below `limit`, it is assumed to do so again at about
    that use.
    """
    if record.pressure is None or resource != _contended(record):
        return limit
    used = record.node_scores[resource] - record.pressure
    overloaded = record.node_scores[resource] > 1.0
    return used - NOTABLE_SHARE if overloaded and used < limit else limit

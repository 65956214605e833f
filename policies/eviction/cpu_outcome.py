"""Judges a move for CPU load by what the pods got afterwards. It needs no knowledge of the cause.

| outcome | sign | what follows |
|---|---|---|
| worse off | The moved pod waits, and gets clearly less than before. | It moves again. No pod goes to that node. |
| no gain | No pod gets more, and the source is as busy as before. | No other pod leaves the source for an hour. |

Without pressure, a pod that wants less can look like one that gets less. Its next move then gains nothing, which clears
the node.

The outcome is stored among the record's figures in `Verification.after`.
"""

import math
import statistics
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import Final

import numpy as np

from policies.buoyancy.cpu_waits import NodeCpu, PodCpu
from policies.buoyancy.expected_overload import SMALL_SHARE
from policies.buoyancy.saturation import stalls
from policies.values.evictions import EvictionRecord
from policies.values.formatting import format_number
from policies.values.pods import lowest_cpu_limit

_WORSE_OFF: Final = "cpu.worseOff"  # the cores that the moved pod got
_DELIVERED: Final = "cpu.delivered"  # the share of its new node's cores that all pods there got then
_NO_GAIN: Final = "cpu.noGain"
# All of these are arbitrary, but well outside the noise of a rate.
_LESS: Final = 0.9  # of what a pod had
_FAR_LESS: Final = 0.7  # the same, if no pressure shows that it waits
_MORE: Final = 1.1
_LEAST_CHANGE: Final = 0.02  # of a node
_LIKE_SIBLINGS: Final = 0.25
_CONTENDED: Final = 0.2  # a pressure at which a pod may well get less than it wants
_EASED: Final = 0.8  # of the source's pressure
_HANDED_ON: Final = 0.25  # of the cores that the moved pod had
_DELIVERS: Final = 0.8  # of a node; the rest may go to the system


@dataclass(frozen=True, slots=True, kw_only=True)
class AfterMove:
    """What is measured once a move shows in the samples.

    Attributes:
        source: the node that the pod has left, or None if that is not measured.
        destination: the node of the replacement.
        source_waits: the source's pressure, if it is measured or estimated.
        destination_waits: the destination's pressure, only if it is measured.
        siblings: the cores of some other replicas.
        is_first: whether this is the move's first sample.
    """

    source: NodeCpu | None
    destination: NodeCpu
    source_waits: float | None
    destination_waits: float | None
    siblings: Sequence[float] = ()
    is_first: bool = True


def judge_outcome(record: EvictionRecord, after: AfterMove, *, went_back: bool) -> dict[str, float]:
    """Return the figures to store if a move has failed, or else none."""
    uid = record.verification.replacement_uid
    moved = next((own for own in after.destination.pods if own.pod.uid == uid), None)
    if moved is None or record.had_cores is None:
        return {}
    delivered = math.fsum(own.cores for own in after.destination.pods) / after.destination.cores
    if not went_back and _is_worse_off(moved, record.had_cores, after, delivered=delivered):
        return {_WORSE_OFF: round(moved.cores, 3), _DELIVERED: round(delivered, 3)}
    if after.is_first and not _is_anybody_better_off(record, moved, after):
        return {_NO_GAIN: 1.0}
    return {}


def _is_worse_off(moved: PodCpu, had: float, after: AfterMove, *, delivered: float) -> bool:
    node = after.destination
    if had - moved.cores < _LEAST_CHANGE * node.cores or not node.waits(moved):
        return False
    is_less = moved.cores < _LESS * had
    if node.is_full and delivered < _DELIVERS:  # something else than pods has the CPU
        return is_less
    if (waits := after.destination_waits) is not None:
        if not stalls(np.array(node.use), np.array(waits)):
            # A node that fills up later is overloaded like any other.
            return is_less and after.is_first and node.is_full and waits >= _CONTENDED
        if not any(lowest_cpu_limit(own.pod) for own in node.pods):
            return is_less
        # The node's pressure may be throttling, so only that of the pod itself can tell.
        if moved.pressure is not None and not lowest_cpu_limit(moved.pod):
            return is_less and moved.pressure >= _CONTENDED
    usual = statistics.median(after.siblings) if after.siblings else math.nan
    is_like_siblings = abs(moved.cores - usual) <= _LIKE_SIBLINGS * usual
    # No node is capped at less than a tenth, so a pod that uses less than that wants no more.
    return after.is_first and moved.cores < _FAR_LESS * had and delivered >= SMALL_SHARE and not is_like_siblings


def _is_anybody_better_off(record: EvictionRecord, moved: PodCpu, after: AfterMove) -> bool:
    """Return whether a pod gets more or waits less. Without a measurement of the source, one may."""
    had = record.had_cores or 0.0
    if record.is_correction:
        return moved.cores > _MORE * (record.got_cores or 0.0)
    source = after.source
    if moved.cores > _MORE * had or source is None or record.others_got is None:
        return True
    if source.got_besides(record.pod_uid) - record.others_got >= _HANDED_ON * had:
        return True
    waits_as_before = (after.source_waits or 0.0) > _EASED * (record.cpu_waits or math.inf)
    return not source.is_full and not waits_as_before


def left_pod_worse_off(record: EvictionRecord) -> bool:
    """Return whether a move's replacement was found to get less CPU than its predecessor."""
    return _WORSE_OFF in record.verification.after


def helped_nobody(record: EvictionRecord) -> bool:
    """Return whether no pod was found to be better off after a move."""
    return _NO_GAIN in record.verification.after


def has_failed_pods(record: EvictionRecord) -> bool:
    """Return whether a move had either of the two outcomes."""
    return left_pod_worse_off(record) or helped_nobody(record)


def cores_after(record: EvictionRecord) -> float:
    """Return what a pod got that was worse off."""
    return record.verification.after[_WORSE_OFF]


def found_node_lacking(record: EvictionRecord) -> bool:
    """Return whether a pod was worse off although its neighbours left it room, so that the node itself is to blame."""
    return record.verification.after.get(_DELIVERED, 1.0) < _DELIVERS


def is_still_lacking(record: EvictionRecord, node: NodeCpu) -> bool:
    """Return whether such a node is full, or uses about what it delivered then. With its CPU back, it uses more."""
    if not found_node_lacking(record):
        return False
    return node.is_full or _LESS <= node.use / max(record.verification.after[_DELIVERED], _LEAST_CHANGE) <= _MORE


def describe_outcome(record: EvictionRecord) -> str | None:
    """Say how a move has failed, or return None if it has not."""
    if left_pod_worse_off(record):
        got, had = (format_number(round(cores, 2)) for cores in (cores_after(record), record.had_cores or 0.0))
        return f"the pod got {got} cores on {record.verification.node}, instead of {had} before"
    return "no pod got more CPU, or waited less" if helped_nobody(record) else None


def corrected_moves(
    correction: EvictionRecord, origin_of: Callable[[str], EvictionRecord | None]
) -> Iterator[EvictionRecord]:
    """Yield the moves that a correction makes up for, newest first. The last one took the pod off its first node."""
    record: EvictionRecord | None = correction
    while record is not None and record.is_correction:
        earlier = origin_of(record.pod_uid)
        record = earlier if earlier is not None and earlier.at < record.at else None
        if record is not None:
            yield record

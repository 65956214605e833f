"""Steer the replacement of an evicted pod to a node where it can preempt placeholder pods.

kube-scheduler preempts only for a pod that fits nowhere, but the replacement fits on the node that was just freed. The
filter therefore refuses all other nodes for one scheduling attempt, and while the placeholders terminate.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Final

from policies.scope import STEERING_STATES
from policies.values.evictions import EvictionRecord
from policies.values.pods import Pod

_PREEMPTS_WITHIN: Final = 60.0  # seconds; twice the default grace period of a victim


@dataclass(frozen=True, slots=True)
class ExpectedPreemption:
    """The destinations that the descheduler found for a replacement, and the highest priority it may preempt there."""

    nodes: frozenset[str]
    up_to: int


def expected_preemption(pod: Pod, records: Iterable[EvictionRecord], *, now: float) -> ExpectedPreemption | None:
    """Return where a replacement pod should preempt placeholders, according to its workload's eviction records.

    Return None if no record calls for a preemption, or if a scheduling attempt for the pod has already failed.
    """
    failed = pod.unschedulable_since is not None and pod.nominated_node is None
    if failed or not pod.preempts or now > pod.created_at + _PREEMPTS_WITHIN:
        return None
    for record in records:
        awaited = record.state in STEERING_STATES and record.verification.node is None
        if awaited and record.preempts_up_to is not None and now < record.gone_by + _PREEMPTS_WITHIN:
            return ExpectedPreemption(frozenset(record.alternatives), int(record.preempts_up_to))
    return None

"""Tells whether a filter call carries a sample of the nodes, or all on which the pod fits.

A call does not say so, and kube-scheduler's configuration cannot be read through the API. Only its size shows it.
"""

from typing import Final

from policies.feasibility.scheduler_scores import SAMPLE_SIZE
from policies.placement.sampling import default_sample_sizes

_UNSAMPLED_FOR: Final = 600.0  # a scheduler that offers more than a sample searches on, until it is reconfigured
# While many nodes join at once, a default sample may be larger than the extender expects.
_CLEARLY_MORE: Final = 1.25


class SampleRecogniser:
    """Knows the smallest sample, of 100 nodes, and kube-scheduler's default one. Times are monotonic seconds."""

    def __init__(self) -> None:
        # By scheduler: until when a call of that size counts as complete, because the scheduler has offered more.
        self._above_smallest_until: dict[str, float] = {}
        self._above_default_until: dict[str, float] = {}

    def is_sample(self, scheduler: str, *, offered: int, nodes: int, now: float) -> bool:
        """Note a call that offers some of the cluster's `nodes`, and return whether it is a sample."""
        if offered < SAMPLE_SIZE:
            return False
        if offered == SAMPLE_SIZE:
            return offered < nodes and now >= self._above_smallest_until.get(scheduler, now)
        self._above_smallest_until[scheduler] = now + _UNSAMPLED_FOR
        default_sizes = default_sample_sizes(nodes)
        if offered > max(default_sizes) * _CLEARLY_MORE:
            self._above_default_until[scheduler] = now + _UNSAMPLED_FOR
        return offered in default_sizes and now >= self._above_default_until.get(scheduler, now)

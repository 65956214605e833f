"""A rule's test of destinations that sees the cluster as it will be after the moves already chosen."""

from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from policies.feasibility.occupancy import Mask
from policies.values.evictions import Candidate, Refusal
from policies.values.signals import Floats

if TYPE_CHECKING:
    from policies.eviction.destinations import ClusterForecast

RESOLVED: Final = "resolved"


@dataclass(frozen=True, slots=True, kw_only=True)
class ForecastGain:
    """Says how much a move to each node would gain, and whether the move is still needed.

    `by_node` is given the mask of the nodes that can take the replacement, and returns a number for each row of
    `forecast.occupancy.rows`. Nodes with a number above 0 are destinations, the highest first. `otherwise` is the
    reason reported for the other nodes. By default, every node that can take the replacement is a destination.

    `is_needed` returns False if the moves already chosen or in flight solve the problem.
    """

    otherwise: str = "no better"
    by_node: "Callable[[Candidate, ClusterForecast, Mask], Floats | Mask]" = lambda _candidate, _forecast, fits: fits
    is_needed: "Callable[[Candidate, ClusterForecast], bool]" = lambda _candidate, _forecast: True


def check_needed(candidate: Candidate, forecast: "ClusterForecast") -> Refusal | None:
    """Refuse a candidate whose problem is solved by other moves."""
    if isinstance(candidate.gain, ForecastGain) and not candidate.gain.is_needed(candidate, forecast):
        return Refusal(RESOLVED, "other moves already solve the problem")
    return None

"""A rule's test of destinations that sees the cluster as it will be after the moves already chosen."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Final

from policies.feasibility.node_filters import RejectedNodes
from policies.feasibility.occupancy import Mask
from policies.values.evictions import Candidate, Refusal, Victim
from policies.values.signals import Floats

if TYPE_CHECKING:
    from policies.eviction.forecast import ClusterForecast

RESOLVED: Final = "resolved"
UNSAFE_LANDING: Final = "unsafe-landing"


@dataclass(frozen=True, slots=True, kw_only=True)
class ForecastGain:
    """Says how much a move to each node would gain, and whether the move is still needed.

    `by_node` is given the mask of the nodes that can take the replacement, and returns a number for each row of
    `forecast.occupancy.rows`. Nodes with a number above 0 are destinations, the highest first. `otherwise` is the
    reason reported for the other nodes. By default, every node that can take the replacement is a destination.
    `rejects` rules out more nodes, each with its own reason.

    `is_needed` returns False if the moves already chosen or in flight solve the problem. `check_landing` may refuse a
    move, with or without a destination, because of the other nodes that kube-scheduler could choose. `advise`
    returns what to add to the message if there is no destination.

    `check_timing` may refuse a move because of the moves already chosen, which saves the search for a destination.
    """

    otherwise: str = "no better"
    by_node: "Callable[[Candidate, ClusterForecast, Mask], Floats | Mask]" = lambda _candidate, _forecast, fits: fits
    rejects: "Callable[[Candidate, ClusterForecast], Iterable[RejectedNodes]]" = lambda _candidate, _forecast: ()
    is_needed: "Callable[[Candidate, ClusterForecast], bool]" = lambda _candidate, _forecast: True
    check_timing: "Callable[[Candidate, ClusterForecast], Refusal | None]" = lambda _candidate, _forecast: None
    check_landing: "Callable[[Victim, ClusterForecast], Refusal | None]" = lambda _victim, _forecast: None
    advise: "Callable[[Candidate, ClusterForecast], str]" = lambda _candidate, _forecast: ""


def check_needed(candidate: Candidate, forecast: "ClusterForecast") -> Refusal | None:
    """Refuse a candidate whose problem is solved by other moves."""
    if isinstance(candidate.gain, ForecastGain) and not candidate.gain.is_needed(candidate, forecast):
        return Refusal(RESOLVED, "other moves already solve the problem")
    return None


def check_landing(victim: Victim, forecast: "ClusterForecast") -> Refusal | None:
    """Refuse a move whose replacement could land on a node that its rule does not accept."""
    gain = victim.candidate.gain
    return gain.check_landing(victim, forecast) if isinstance(gain, ForecastGain) else None


def with_advice(refusal: Refusal, candidate: Candidate, forecast: "ClusterForecast") -> Refusal:
    """Add the rule's advice, if it has any, to the refusal for a missing destination."""
    advice = candidate.gain.advise(candidate, forecast) if isinstance(candidate.gain, ForecastGain) else ""
    return replace(refusal, message=f"{refusal.message}; {advice}") if advice else refusal

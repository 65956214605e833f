"""Why a pod moves: the table of what differs between kinds of move on purpose, and each rule's own gain."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from typing import Final

from policies.eviction.forecast import ClusterForecast
from policies.eviction.overload_gain import OverloadGain, best_first
from policies.feasibility.node_filters import RejectedNodes
from policies.feasibility.occupancy import Mask
from policies.values.evictions import Candidate, PlacementGain, Refusal, Victim
from policies.values.signals import Floats

RESOLVED: Final = "resolved"
NO_DESTINATION: Final = "no-destination"
NO_USEFUL_MOVE: Final = "no-useful-move"
UNSAFE_LANDING: Final = "unsafe-landing"
NO_SUITABLE_NODE: Final = frozenset({NO_DESTINATION, NO_USEFUL_MOVE, UNSAFE_LANDING})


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
    `order` sorts a proposal's candidates, given the verdict on each. `explain` adds the deciding numbers to a victim.
    """

    otherwise: str = "no better"
    by_node: Callable[[Candidate, ClusterForecast, Mask], Floats | Mask] = lambda _candidate, _forecast, fits: fits
    rejects: Callable[[Candidate, ClusterForecast], Iterable[RejectedNodes]] = lambda _candidate, _forecast: ()
    is_needed: Callable[[Candidate, ClusterForecast], bool] = lambda _candidate, _forecast: True
    check_timing: Callable[[Candidate, ClusterForecast], Refusal | None] = lambda _candidate, _forecast: None
    check_landing: Callable[[Victim, ClusterForecast], Refusal | None] = lambda _victim, _forecast: None
    advise: Callable[[Candidate, ClusterForecast], str] = lambda _candidate, _forecast: ""
    order: Callable[
        [Sequence[Candidate], ClusterForecast, Callable[[Candidate], Victim | Refusal]], Sequence[Candidate]
    ] = lambda candidates, _forecast, _judge: candidates
    explain: Callable[[Victim, ClusterForecast], Victim] = lambda victim, _forecast: victim


_ANY_NODE: Final = ForecastGain()


def gain_of(candidate: Candidate) -> ForecastGain:
    """Return a candidate's gain in the one form that the verdict asks, whichever form its rule has given."""
    match candidate.gain:
        case ForecastGain() as gain:
            return gain
        case PlacementGain(otherwise, holds):
            return ForecastGain(
                otherwise=otherwise,
                by_node=lambda one, forecast, _: forecast.occupancy.rows.where(lambda node: holds(one.pod, node)),
            )
        case OverloadGain() as gain:
            return ForecastGain(
                otherwise=gain.otherwise,
                by_node=lambda one, forecast, _: gain.by_node(one, forecast),
                check_timing=gain.check_worth,
                order=best_first,
                explain=gain.explain,
            )
    return _ANY_NODE


def is_for_load(candidate: Candidate) -> bool:
    """Return whether measured load decides where a candidate may go."""
    return candidate.gain is None or isinstance(candidate.gain, OverloadGain)


def check_needed(candidate: Candidate, forecast: ClusterForecast) -> Refusal | None:
    """Refuse a candidate whose problem is solved by other moves."""
    needed = gain_of(candidate).is_needed(candidate, forecast)
    return None if needed else Refusal(RESOLVED, "other moves already solve the problem")


def check_landing(victim: Victim, forecast: ClusterForecast) -> Refusal | None:
    """Refuse a move whose replacement could land on a node that its rule does not accept."""
    return gain_of(victim.candidate).check_landing(victim, forecast)


def with_advice(refusal: Refusal, candidate: Candidate, forecast: ClusterForecast) -> Refusal:
    """Add the rule's advice, if it has any, to the refusal for a missing destination."""
    advice = gain_of(candidate).advise(candidate, forecast)
    return replace(refusal, message=f"{refusal.message}; {advice}") if advice else refusal

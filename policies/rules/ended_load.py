"""Calls off moves for load that has ended, but is still in the window of a rate.

The newest samples are noisy, so they never cause a move. Where they are missing, the rate decides alone.

They are missing with recording rules for nodes, in a replay, and if the query fails. They never undo a move that has
begun.
"""

import math
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from itertools import groupby
from typing import Final

import numpy as np

from policies.buoyancy.contention import evaluations_over, without_departed
from policies.buoyancy.saturation import below, compute_saturation
from policies.model.policy import Policy
from policies.model.rules.expected_overload import ExpectedOverloadRule
from policies.model.rules.load import BUOYANCY, SOFT_SLO
from policies.rules.analysis import SignalAnalysis
from policies.values.evictions import Candidate, Proposal, Refusal, Scope
from policies.values.formatting import format_share
from policies.values.resources import CPU
from policies.values.signals import Floats, SignalHistory
from policies.values.tolerances import MARGIN

_LOAD_ENDED: Final = "load-ended"
"""The newest samples show that the node's load has ended.

What to do: No action is needed.
"""
_AS_DEEP: Final = 0.1  # of a node; dips that differ by less are alike
_FEWEST_SWINGS: Final = 2  # one earlier dip is no pattern


def nodes_to_confirm(candidates: Iterable[Candidate], analysis: SignalAnalysis) -> dict[str, set[str]]:
    """Return, by resource, the nodes whose load is the reason for moving these pods."""
    found: dict[str, set[str]] = {}
    for candidate in candidates:
        if _limit(candidate, analysis.policy) is not None and (resource := _resource(candidate, analysis)):
            found.setdefault(resource, set()).add(candidate.node)
    return found


def check_load_lasts(
    candidate: Candidate, analysis: SignalAnalysis, newest: Mapping[str, SignalHistory]
) -> Refusal | None:
    """Refuse a move whose reason has passed. `newest` holds, by node, the rates between successive samples."""
    node = candidate.node
    signals = analysis.policy.signals
    limit = _limit(candidate, analysis.policy)
    if limit is None or node not in newest or (resource := _resource(candidate, analysis)) is None:
        return None
    leaving = (departure for departure in analysis.evictions.departures if departure.at == math.inf)
    measured = compute_saturation(newest[node], signals, nodes=[node])
    seen = without_departed(measured, leaving, signals=signals)
    layer = measured.resources.index(resource)
    scores = np.where(seen.whole[layer, 0], seen.scores[layer, 0], np.nan)
    window = evaluations_over(signals.resources[resource].rate_window, signals.step)
    if not _has_ended(scores, limit=limit, window=window):
        return None
    message = (
        f"the newest samples put {node} at {format_share(scores.item(-1))} of {resource} "
        f"(limit {format_share(limit)}); "
        f"its rate of {format_share(analysis.contention.scores_on(node)[resource])} includes load that has ended"
    )
    return Refusal(_LOAD_ENDED, message, Scope.NODE)


def without_ended_load(
    proposals: Iterable[Proposal], analysis: SignalAnalysis, newest: Mapping[str, SignalHistory]
) -> Iterator[Proposal]:
    """Yield the proposals, with a refusal in place of the candidates whose node's load has ended."""
    for proposal in proposals:
        by_node = {candidate.node: candidate for candidate in proposal.candidates if candidate.node in newest}
        ended = {
            node: why for node, candidate in by_node.items() if (why := check_load_lasts(candidate, analysis, newest))
        }
        if not ended:
            yield proposal
        elif kept := tuple(candidate for candidate in proposal.candidates if candidate.node not in ended):
            yield replace(proposal, candidates=kept)
        yield from (replace(proposal, candidates=(), overload=None, refusal=why) for why in ended.values())


def _resource(candidate: Candidate, analysis: SignalAnalysis) -> str | None:
    return analysis.contention.contested_on(candidate.node) if candidate.tolerated_use is None else CPU


def _limit(candidate: Candidate, policy: Policy) -> float | None:
    """Return the score that a node must exceed for a rule to move its pods; None if the rule rests on no rate."""
    if candidate.is_correction:
        return None
    if candidate.tolerated_use is not None:
        return candidate.tolerated_use - MARGIN
    rule = candidate.rule
    if rule == BUOYANCY or isinstance(policy.rules.get(rule), ExpectedOverloadRule):
        return 1.0 - policy.buoyancy.deschedule_below
    headroom = policy.eviction.only_if_node_below
    return 1.0 - headroom if rule == SOFT_SLO and headroom != "off" else None


def _has_ended(scores: Floats, *, limit: float, window: int) -> bool:
    """Return whether the scores end in a dip below the limit, unlike those that the load has kept coming back from.

    A dip of more than `window` evaluations would show in the rate, so if that is still high, the dip is not real.
    """
    if not below(scores.item(-1), limit) or _dips(scores, limit)[-1] > window:
        return False
    *earlier, present = _dips(scores, min(limit, scores.item(-1) + _AS_DEEP))
    return sum(present <= length <= window for length in earlier) < _FEWEST_SWINGS


def _dips(scores: Floats, level: float) -> list[int]:
    """Return the length of each run of known scores below a level."""
    return [len([*run]) for low, run in groupby(below(scores[np.isfinite(scores)], level).tolist()) if low]

"""Weighs a move for a missed objective: as any move for load, but it must also be expected to cure the miss.

A move costs `price * moveCost * (1 + m / 0.5 + (m / 2.8)**2)`, for `m` moves for load and objectives per 100 pods in
the last day. The cost is lower in proportion where nodes have more than 20 pods.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from typing import ClassVar, Final

import numpy as np

from policies.buoyancy.expected_overload import RiskModel
from policies.eviction.checks.history import IN_FLIGHT
from policies.eviction.checks.order import CHECK_NAMED, RefusalDuration
from policies.eviction.forecast import ClusterForecast
from policies.eviction.overload_gain import NOT_WORTH_MOVING, OverloadGain
from policies.eviction.verdict.intents import NO_SUITABLE_NODE
from policies.eviction.verdict.judging import judge
from policies.rules.objectives.backoff import check_attempts
from policies.values.evictions import Candidate, Refusal, Victim
from policies.values.formatting import format_share
from policies.values.resources import CPU
from policies.values.signals import Floats

_USUAL_PODS: Final = 20  # on a node
_DOUBLING: Final = 0.028  # a busy cluster always has a miss to cure, so the price must stop the day's moves
_STEADY_RISE: Final = 0.005  # without it, many moves of little gain use up the day's share in the first hour


def cure_model(usual: RiskModel, *, price: float, pods_per_node: float) -> RiskModel:
    """Return the model for cures. Where nodes have many pods, each counts for less, and so must its move."""
    price *= _USUAL_PODS / max(_USUAL_PODS, pods_per_node)
    return replace(usual, price=price, doubling=_DOUBLING, steady_rise=_STEADY_RISE)


@dataclass(frozen=True, eq=False)
class CureGain(OverloadGain):
    """`trials` has the keys of the services of which no replica is well.

    If neighbours are to move as a trial, `own_trial` is the move of the pod that misses. It comes first.
    """

    counts_cures: ClassVar[bool] = True
    trials: Collection[str] = ()
    own_trial: Candidate | None = None

    def check_worth(self, candidate: Candidate, forecast: ClusterForecast) -> Refusal | None:
        """Refuse a pod whose leaving would not pay wherever it went, or that must wait for earlier moves."""
        is_trial = any(key in self.trials for key in candidate.for_services)
        if refusal := check_attempts(candidate, forecast.context, is_trial=is_trial):
            return refusal
        if self.own_trial is not None and _may_move(self.own_trial, like=candidate, forecast=forecast):
            return Refusal(IN_FLIGHT, f"{self.own_trial.pod} may move itself, so its neighbours stay")
        if candidate.node not in forecast.occupancy.rows.row:
            return None
        net = self.at_most([candidate], forecast)[0]
        price = self.price(candidate, forecast)
        share = format_share(max(0.0, net + price) / price if price else 0.0)
        message = (
            f"the move would help too little: by the last day's load of {candidate.node}, "
            f"it has {share} of the gain that a move needs after that day's moves"
        )
        return Refusal(NOT_WORTH_MOVING, message) if net <= 0 else None

    def shortfall(self, candidate: Candidate, forecast: ClusterForecast) -> float | None:  # noqa: ARG002  # as the base class
        """Return the share of its node that must leave for a cure; None for the pod that misses."""
        return candidate.excess_use

    def explain(self, victim: Victim, forecast: ClusterForecast) -> Victim:
        """Return the victim with its gain and price as evidence, and say if more pods may follow."""
        noted = super().explain(victim, forecast).candidate
        more = "" if noted.outstanding is None else "; more pods may follow"
        return replace(victim, candidate=replace(noted, reason=f"{noted.reason}{more}"))

    def _relief(self, candidates: Sequence[Candidate], uses: Floats, forecast: ClusterForecast) -> Floats:
        """Give a neighbour that is too small its share of the cure."""
        alone = super()._relief(candidates, uses, forecast)
        costs = self._miss_costs(forecast)
        pods_needed = [
            candidate.excess_use / candidate.scores[CPU] if candidate.excess_use else 1.0 for candidate in candidates
        ]
        counts = np.ceil(pods_needed)
        if costs is None or counts.max() == 1:
            return alone
        return np.maximum(alone, costs.relief(candidates, counts[:, None] * uses) / counts)


def _may_move(own: Candidate, *, like: Candidate, forecast: ClusterForecast) -> bool:
    """Return whether a pod can move now, or must only wait. It is judged under the rule of the candidate `like`."""

    def decide() -> bool:
        candidate = replace(own, rule=like.rule, needs_extender=like.needs_extender)
        verdict = judge(candidate, forecast)
        if isinstance(verdict, Victim):
            return True
        if (check := CHECK_NAMED.get(verdict.check)) is None:
            return verdict.check not in NO_SUITABLE_NODE
        return check.duration_for(candidate, forecast.context) <= RefusalDuration.BRIEF

    return forecast.memo((_may_move, own.pod.uid, forecast.context.hypothetical), decide)

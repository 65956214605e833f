"""Two searches on the full CP-SAT model: `TargetLadder` places more pods, and `Prover` proves a plan optimal.

Both derive the model's limits from the incumbent (the best plan so far).

The counts of placed pods are hard constraints while disruptions are minimised. A weighted sum of both proves less, and
moves more pods.
"""

from dataclasses import dataclass
from typing import Final

import numpy as np

from descheduler.solver.arrays import PlanScore
from descheduler.solver.cpsat.model import Model
from descheduler.solver.cpsat.variables import Sum, sum_of
from descheduler.solver.search import CpSatResult, IncumbentSearch, Status

Limit = tuple[Sum, int]

_SMALL_MODEL: Final = 1_000  # variables up to which a joint solve of all tiers is likely to finish
_JOINT_SHARE: Final = 0.5  # share of the ladder's time for the joint solve of a larger model

_UNPLACED_PENALTY: Final = 8  # disruptions charged for each pod left unplaced in favour of a higher tier


def placement_limits(model: Model, held: PlanScore) -> list[Limit]:
    """Return limits that keep each tier's evicted and unplaced pods at or below their counts in `held`."""
    return [
        *zip(model.evicted, held.evicted, strict=True),
        *zip(model.unplaced, held.unplaced, strict=True),
    ]


def price_limits(search: IncumbentSearch, model: Model, gained: Sum, now: int) -> list[Limit]:
    """Return a limit that allows at most `price` extra disruptions for each extra pod placed.

    The limit is `weights + price * gained <= weights now + price * now`. The list is empty if no price is set.
    """
    price = search.options.price
    if price is None:
        return []
    return [(sum_of(model.weights).plus(gained, price), search.score.weight + price * now)]


def frozen_tier_limits(search: IncumbentSearch, model: Model, tier: int) -> list[Limit]:
    """Return limits that keep higher tiers from being disrupted more than in the best plan so far.

    The list is empty unless the order is `frozen`.
    """
    if search.options.order != "frozen":
        return []
    return list(zip(model.weights[:tier], search.score.weights[:tier], strict=True))


@dataclass(slots=True)
class LowerBounds:
    """Proven lower bounds.

    `least` bounds the unplaced pods of any plan, cumulatively by tier; `without_eviction` does the same for plans
    without evictions. `weight` bounds the disruptions of plans without evictions whose unplaced counts equal `beside`.
    """

    least: tuple[int, ...]
    without_eviction: tuple[int, ...]
    weight: float | None = None
    beside: tuple[int, ...] = ()

    def targets(self) -> list[int]:
        """Return the fewest unplaced pods that each tier could reach without evictions, highest tier first."""
        found: list[int] = []
        for least in self.without_eviction:
            found.append(max(0, least - sum(found)))
        return found

    def are_met_by(self, score: PlanScore) -> bool:
        """Whether every tier has reached its target."""
        return all(now <= target for now, target in zip(score.unplaced, self.targets(), strict=True))


class TargetLadder:
    """Places more pods by limiting a tier's unplaced pods and relaxing the limit until the model is feasible.

    Each attempt minimises disruptions and leaves no tier with fewer placed pods, so the search can be interrupted at
    any time.
    """

    def __init__(self, search: IncumbentSearch, model: Model, known: LowerBounds) -> None:
        self._search = search
        self._model = model
        self._known = known

    def climb(self, most: float) -> None:
        """Place more pods without evicting any."""
        until = self._search.clock.used() + most
        if self._search.options.order == "placement-first" and not self._known.are_met_by(self._search.score):
            self._joint(most if self._model.builder.size <= _SMALL_MODEL else most * _JOINT_SHARE)
        for tier in range(len(self._model.unplaced)):
            self._tier(tier, until)

    def _joint(self, most: float) -> None:
        """Try to reach the targets of all tiers at once, which leaves only disruptions to minimise."""
        search = self._search
        model = self._model
        unplaced = sum_of(model.unplaced)
        limits = [
            *zip(model.evicted, search.score.evicted, strict=True),
            *zip(model.unplaced, self._known.targets(), strict=True),
            *price_limits(search, model, unplaced, sum(search.score.unplaced)),
        ]
        search.attempt(model, limits, sum_of(model.weights), most=most)

    def _tier(self, tier: int, until: float) -> None:
        search = self._search
        model = self._model
        above = sum(search.score.unplaced[:tier])
        target = max(0, self._known.without_eviction[tier] - above)
        while target < search.score.unplaced[tier]:
            left = until - search.clock.used()
            rungs = search.score.unplaced[tier] - target
            limits: list[Limit] = [
                *placement_limits(model, search.score),
                (model.unplaced[tier], target),
                *frozen_tier_limits(search, model, tier),
                *price_limits(search, model, model.unplaced[tier], search.score.unplaced[tier]),
            ]
            if search.attempt(model, limits, self._disruptions(tier), most=left / (rungs + 1)).values is not None:
                return
            if search.clock.used() >= until or search.clock.over():
                return
            target += 1

    def _disruptions(self, tier: int) -> Sum:
        weights = self._model.weights
        return weights[tier] if self._search.options.order == "frozen" else sum_of(weights)


@dataclass(frozen=True, slots=True)
class _Objective:
    """One component of the objective vector; `weight` is true if it counts disruptions."""

    total: Sum
    tier: int
    weight: bool = False


class Prover:
    """Minimises the objective vector component by component on the exact model of the whole problem.

    A component is proven minimal if no plan can lower it without worsening an earlier component or exceeding the
    allowed disruptions per pod (the price). Later components are unconstrained, so lower tiers may lose pods: this is
    preemption.
    """

    def __init__(self, search: IncumbentSearch, model: Model, known: LowerBounds) -> None:
        self._search = search
        self._model = model
        self._known = known
        self._numbers = _numbers(search, model)
        self._claims: dict[int, int] = {}

    def prove(self, until: float) -> bool:
        """Improve the incumbent until it is proven optimal; return whether that happened before `until`."""
        at = 0
        while at < len(self._numbers):
            if self._evident(at) or self._claimed(at):
                at += 1
                continue
            before = self._search.key(self._search.score)
            outcome = self._lower(at, max(0.0, until - self._search.clock.used()))
            after = self._search.key(self._search.score)
            if after != before:
                # Proofs of the components before the first changed one remain valid.
                first = next(
                    number for number, pair in enumerate(zip(before, after, strict=True)) if len(set(pair)) > 1
                )
                self._claims = {number: held for number, held in self._claims.items() if number < first}
            if outcome.status is (Status.OPTIMAL if self._numbers[at].weight else Status.INFEASIBLE):
                self._claims[at] = self._search.score.weight
            elif after == before:
                return False
            at = 0
        return True

    def _lower(self, at: int, most: float) -> CpSatResult:
        """Search for a plan that improves one component of the objective without worsening an earlier one."""
        search = self._search
        number = self._numbers[at]
        values = search.key(search.score)
        limits: list[Limit] = [(self._numbers[before].total, values[before]) for before in range(at)]
        if number.weight:
            return search.attempt(self._model, limits, number.total, most=most)
        limits.append((number.total, values[at] - 1))
        limits += price_limits(search, self._model, number.total, values[at])
        return search.attempt(self._model, limits, self._losses(number.tier), most=most)

    def _losses(self, tier: int) -> Sum:
        """Return the cost of improving a tier: the disruptions, plus a penalty for each pod that is displaced."""
        weights = sum_of(self._model.weights)
        for lost in (*self._model.evicted[tier:], *self._model.unplaced[tier + 1 :]):
            weights = weights.plus(lost, _UNPLACED_PENALTY)
        return weights

    def _evident(self, at: int) -> bool:
        """Whether the known bounds already prove a component minimal."""
        score = self._search.score
        number = self._numbers[at]
        if self._search.key(score)[at] == 0:
            return True
        if number.weight and self._known.weight is not None and not any(score.evicted):
            return score.unplaced == self._known.beside and sum(score.weights) <= self._known.weight
        reached = np.cumsum(score.unplaced).tolist()
        return (
            not number.weight
            and number.total is self._model.unplaced[number.tier]
            and (reached[number.tier] <= self._known.least[number.tier])
        )

    def _claimed(self, at: int) -> bool:
        """Whether a component of the objective has been proven minimal.

        If a price is set, the proof only holds while the best plan has no more weighted disruptions than it had at the
        time of the proof.
        """
        if at not in self._claims:
            return False
        return self._search.options.price is None or self._search.score.weight <= self._claims[at]


def _numbers(search: IncumbentSearch, model: Model) -> list[_Objective]:
    """Return the components of the objective vector in order."""
    frozen = search.options.order == "frozen"
    numbers: list[_Objective] = []
    for tier, unplaced in enumerate(model.unplaced):
        if not search.options.evict_for_count:
            numbers.append(_Objective(model.evicted[tier], tier))
        numbers.append(_Objective(unplaced, tier))
        if frozen:
            numbers.append(_Objective(model.weights[tier], tier, weight=True))
    if not frozen:
        numbers.append(_Objective(sum_of(model.weights), len(model.unplaced) - 1, weight=True))
    return numbers

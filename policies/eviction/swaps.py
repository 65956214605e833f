"""Finds two pods that should trade places, for an oversubscribed node that no single move relieves.

Both pods must pass the rails of single moves together, and the gain must pay for both. A swap is carried out as a plan.

Each node needs memory for both pods at once. A swap counts as two single moves of its rule, so the limits of `eviction`
apply, and not those of `plan.eviction`. `plan.maxGrace` still does.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Final
from zlib import crc32

import numpy as np

from policies.buoyancy import expected_overload
from policies.buoyancy.headroom import lacks_headroom
from policies.buoyancy.move_effects import UNCOUNTABLE_MARGIN
from policies.eviction.forecast import ClusterForecast
from policies.eviction.overload_gain import OverloadGain, time_overloaded
from policies.eviction.rails.history import moves_that_led_to
from policies.eviction.rails.order import NEEDS_SURGE, first_plan_refusal
from policies.eviction.spreading import rate_move, spread_of
from policies.eviction.verdict.intents import NO_DESTINATION, NO_USEFUL_MOVE, SWAP_LEAVER, SWAP_PARTNER
from policies.eviction.verdict.nodes import allowed_nodes
from policies.eviction.verdict.slo_limits import check_tolerated
from policies.eviction.verdict.surge_or_evict import release_for_plan, surge_or_evict
from policies.feasibility.occupancy import Mask
from policies.feasibility.pod_filters import run_predicates, why_infeasible
from policies.feasibility.replacement import beside_original
from policies.model.policy import Policy, swapping_rules
from policies.values.evictions import Candidate, Outcome, Proposal, Refusal, Victim, as_evidence
from policies.values.formatting import format_resource
from policies.values.pods import Pod
from policies.values.resources import CPU, NOTHING

# These bound the cost of a cycle. Beyond the coolest few nodes and the largest few pods, a swap rarely pays.
_HOT_NODES: Final = 8
_PODS_PER_NODE: Final = 8
_PARTNER_NODES: Final = 5

type Measure = Callable[[Collection[Pod]], Mapping[str, Candidate]]
"""Returns these pods as candidates by UID, with their scores for every additive resource that has a value."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Swap:
    """A pod of an oversubscribed node, and the smaller pod that takes its place.

    `surge_only` has the UIDs of those that a rail protects from a plain eviction.
    """

    leaving: Candidate
    partner: Candidate
    surge_only: frozenset[str] = frozenset()

    @property
    def targets(self) -> Mapping[str, str]:
        """The new node of both pods by UID, the pod of the oversubscribed node first."""
        return {self.leaving.pod.uid: self.partner.node, self.partner.pod.uid: self.leaving.node}


def stuck_proposals(outcomes: Iterable[Outcome], policy: Policy, *, now: float) -> list[Proposal]:
    """Return the proposals without a victim, with only the pods that passed the rails but have no useful destination.

    If there are too many for one cycle, they take turns.
    """
    rules = swapping_rules(policy)
    stuck = list[Proposal]()
    for outcome in outcomes:
        if outcome.proposal.rule in rules and (outcome.victim is None or outcome.victim.candidate.hypothetical):
            lacking = (
                candidate for candidate, refusal in outcome.refused if refusal.rail in {NO_DESTINATION, NO_USEFUL_MOVE}
            )
            if pods := [candidate for candidate in lacking if not candidate.hypothetical]:
                stuck.append(replace(outcome.proposal, candidates=tuple(pods[:_PODS_PER_NODE])))
    first = turn_at(now, policy) * _HOT_NODES % len(stuck) if len(stuck) > _HOT_NODES else 0
    return (stuck[first:] + stuck[:first])[:_HOT_NODES]


def turn_at(now: float, policy: Policy) -> int:
    """Return the number of a cycle's turn. It is drawn if stuck nodes skip cycles, or some would never have theirs."""
    steps = int(now // policy.signals.step)
    return crc32(str(steps).encode()) if policy.shuffles_swap_order else steps


def find_swaps(stuck: Sequence[Proposal], forecast: ClusterForecast, measure: Measure) -> tuple[Swap, ...]:
    """Return the best swap that pays for each node of `stuck`. No two swaps have a node in common.

    `forecast` includes the cycle's single moves. Each swap is checked as if it were the only one.
    """
    searches = [
        _SwapSearch(proposal, gain, forecast)
        for proposal in stuck
        if isinstance(gain := proposal.candidates[0].gain, OverloadGain) and _is_settled(proposal.node or "", forecast)
    ]
    searches = [search for search in searches if search.partner_nodes]
    if not searches:
        return ()
    measured = measure({pod.uid: pod for search in searches for pod in search.pods()}.values())
    swaps: list[Swap] = []
    for search in searches:
        if (swap := search.best(measured, taken={swap.partner.node for swap in swaps})) is not None:
            swaps.append(swap)
    return tuple(swaps)


def _is_settled(node: str, forecast: ClusterForecast) -> bool:
    """Return whether a node is fully measured, and no other move is about to change its load."""
    moving = node in forecast.giving or node in forecast.expecting or node in forecast.unsized
    return not moving and forecast.standing_of(node) is not None


class _SwapSearch:
    """Pairs the candidates of one oversubscribed node with the pods of the coolest nodes that they could go to."""

    def __init__(self, proposal: Proposal, gain: OverloadGain, forecast: ClusterForecast) -> None:
        self._candidates = proposal.candidates
        self._excess = proposal.overload
        self._gain = gain
        self._forecast = forecast
        self._hot = proposal.node or ""
        self._rows = forecast.occupancy.rows
        self._loads = gain.nodes(forecast)
        self._only_surges = forecast.context.policy.eviction.only_safe_moves
        self._allowed: dict[str, Mask] = {}
        self.partner_nodes = self._coolest_nodes()

    def pods(self) -> Iterator[Pod]:
        """Yield the pods whose use must be measured."""
        yield from (candidate.pod for candidate in self._candidates)
        for node in self.partner_nodes:
            yield from filter(self._forecast.stays, self._forecast.context.view.pods_on.get(node, ()))

    def best(self, measured: Mapping[str, Candidate], *, taken: Collection[str]) -> Swap | None:
        """Return the allowed swap whose gain exceeds its price by the most. `taken` nodes belong to other swaps."""
        gain = self._gain
        forecast = self._forecast
        rule = self._candidates[0].rule
        found = (measured[pod.uid] for pod in self.pods() if pod.uid in measured)
        known = [
            replace(candidate, rule=rule)
            for candidate in found
            if gain.resource in candidate.scores and candidate.node not in taken
        ]
        leaving = [candidate for candidate in known if candidate.node == self._hot]
        partners = [candidate for candidate in known if candidate.node != self._hot]
        if not leaving or not partners:
            return None
        gains = expected_overload.swap_gains(
            self._loads,
            self._rows.row[self._hot],
            np.stack([gain.use(candidate, forecast) for candidate in leaving]),
            partner_use=np.stack([gain.use(candidate, forecast) for candidate in partners]),
            partner_nodes=np.array([self._rows.row[candidate.node] for candidate in partners]),
        )
        prices = np.add.outer(
            [gain.price(candidate, forecast) for candidate in leaving],
            [gain.price(candidate, forecast) for candidate in partners],
        )
        protected: dict[str, bool] = {}
        priorities = np.add.outer(*([candidate.pod.priority for candidate in side] for side in (leaving, partners)))
        paying = np.argwhere(gains > prices).tolist()

        def rank(cell: list[int]) -> tuple[tuple[bool, float], int]:
            row, column = cell
            net_gain = gains[row, column] - prices[row, column]
            return self._rate(leaving[row], partners[column], net_gain), -priorities[row, column]

        for row, column in sorted(paying, key=rank, reverse=True):
            pair = leaving[row], partners[column]
            uid = pair[1].pod.uid
            if not self._relieves_enough(*pair):
                continue
            if uid not in protected:
                protected[uid] = not self._may_be_partner(pair[1])
            if not protected[uid] and self._fit(*pair) and (self._has_order(*pair) or self._has_order(*pair[::-1])):
                gained = float(gains[row, column])
                price = float(prices[row, column])
                return self._describe(*pair, as_evidence(overload_gain=gained, overload_price=price, is_swap=True))
        return None

    def _rate(self, leaving: Candidate, partner: Candidate, net_gain: float) -> tuple[bool, float]:
        """Rate a swap like the one of its two moves that is worse for spread."""
        away = rate_move(net_gain, spread_of(leaving, self._forecast), self._rows.row[partner.node])
        back = rate_move(net_gain, spread_of(partner, self._forecast), self._rows.row[leaving.node])
        return min(away, back)

    def _may_be_partner(self, candidate: Candidate) -> bool:
        """Return whether the rails let a pod go, and it would not return to a node that it was moved off."""
        if any(record.node == self._hot for record in moves_that_led_to(candidate, self._forecast.context)):
            return False
        return isinstance(release_for_plan(candidate, self._forecast.context, asking=True), Victim)

    def _coolest_nodes(self) -> list[str]:
        forecast = self._forecast
        policy = self._forecast.context.policy
        usable = np.logical_or.reduce([self._allowed_nodes(candidate) for candidate in self._candidates])
        usable &= ~self._rows.named({*forecast.giving, *forecast.expecting})
        usable &= self._loads.load[:, 0] < self._gain.model.limit
        if policy.buoyancy.include_slack == "filter":
            usable &= forecast.slack >= policy.buoyancy.filter_below
        rows = np.flatnonzero(usable)
        by_load = rows[np.argsort(self._loads.overload[rows], kind="stable")]
        # The coolest nodes may all be in a zone that has siblings, so the coolest of the others are looked at too.
        worsens = np.logical_or.reduce([spread_of(candidate, forecast).worsens for candidate in self._candidates])
        keeping_spread = by_load[~worsens[by_load]]
        chosen = dict.fromkeys([*by_load[:_PARTNER_NODES].tolist(), *keeping_spread[:_PARTNER_NODES].tolist()])
        return [self._rows.nodes[row].name for row in chosen]

    def _allowed_nodes(self, candidate: Candidate) -> Mask:
        """Return the nodes that could take a pod if they had room, without putting more of its replicas together."""
        if candidate.pod.uid not in self._allowed:
            forecast = self._forecast
            spread = spread_of(candidate, forecast)
            among = allowed_nodes(SWAP_LEAVER if candidate.node == self._hot else SWAP_PARTNER, forecast)(candidate.pod)
            among = among & ~self._rows.named([candidate.node]) & (spread.nodes.surplus == 0)
            if candidate.node != self._hot:
                # Nothing is wrong with a partner's node, so its workload has no reason to give up a node or a zone.
                among &= ~spread.shrinks
            weightless = replace(forecast.replacements.of(candidate.pod), requests=NOTHING)
            self._allowed[candidate.pod.uid] = run_predicates(weightless, forecast.occupancy, among=among).open
        return self._allowed[candidate.pod.uid]

    def _relieves_enough(self, leaving: Candidate, partner: Candidate) -> bool:
        """Return whether the difference between two pods meets `eviction.minRelief`, as a single pod would have to."""
        resource = self._gain.resource
        capacity = self._loads.capacity
        coming = partner.scores[resource] * capacity[self._rows.row[partner.node]] / capacity[self._rows.row[self._hot]]
        difference = leaving.noting(pod_scores={resource: leaving.scores[resource] - coming})
        return self._excess is None or self._excess.suffices(difference)

    def _fit(self, leaving: Candidate, partner: Candidate) -> bool:
        """Return whether each pod may take the other's place."""
        pairs = (leaving, partner), (partner, leaving)
        if not all(self._has_room(*pair) and self._has_headroom(*pair) for pair in pairs):
            return False
        return all(self._allowed_nodes(coming)[self._rows.row[going.node]] for coming, going in pairs)

    def _has_room(self, coming: Candidate, going: Candidate) -> bool:
        occupancy = self._forecast.occupancy
        row = self._rows.row[going.node]
        wanted = self._forecast.replacements.of(coming.pod).requests.without(occupancy.ignored).amounts
        return all(
            amount <= occupancy.free(name)[row] + going.pod.requests[name] for name, amount in wanted.items() if amount
        )

    def _has_headroom(self, coming: Candidate, going: Candidate) -> bool:
        """Return whether a node suits its services, and keeps its headroom where the exchange raises a score."""
        forecast = self._forecast
        row = self._rows.row[going.node]
        scores = {name: column.item(row) for name, column in forecast.scores.items()}
        added = {name: column.item(row) for name, column in forecast.load_of(coming).items()}
        freed = {name: column.item(row) for name, column in forecast.load_of(going).items()}
        intent = SWAP_LEAVER if coming.node == self._hot else SWAP_PARTNER
        if forecast.context.tolerances.services and check_tolerated(
            coming, going.node, intent, forecast, shift=0.0, freed=freed.get(CPU, 0.0)
        ):
            return False
        for name in scores.keys() - (coming.scores.keys() & going.scores.keys()):
            added[name] = max(added.get(name, 0.0), freed.get(name, 0.0) + UNCOUNTABLE_MARGIN)
        return not lacks_headroom(scores, added, forecast.context.policy, freed=freed, only_rising=True)

    def _has_order(self, first: Candidate, second: Candidate) -> bool:
        """Return whether the rails let two pods move in this order. The second one always finds room to surge."""
        context = self._forecast.context
        occupancy = self._forecast.occupancy

        def check(candidate: Candidate) -> Victim | Refusal:
            gone = Victim(candidate=candidate, destination=second.node)
            if self._only_surges and not candidate.surge:
                return Refusal(NEEDS_SURGE, "its replacement would be Pending until the other pod has moved")
            if candidate.surge and why_infeasible(
                beside_original(context.replacements.of(candidate.pod)), second.node, occupancy
            ):
                return Refusal(NO_DESTINATION, f"{second.node} has no room for both pods")
            if (refusal := first_plan_refusal(candidate, context)) is not None:
                return refusal
            later = release_for_plan(second, context.plus(gone), asking=True)
            if isinstance(later, Victim) and self._only_surges and not later.candidate.surge:
                return Refusal(NEEDS_SURGE, "the other pod cannot surge")
            return later if isinstance(later, Refusal) else gone

        return isinstance(surge_or_evict(first, context, check, surge_first=True), Victim)

    def _describe(self, leaving: Candidate, partner: Candidate, both: Mapping[str, float]) -> Swap:
        """Return the swap, with the reasons and evidence for its two records."""
        gain = self._gain
        forecast = self._forecast
        loads = self._loads
        shift = gain.use(leaving, forecast) - gain.use(partner, forecast)
        changes: list[list[float]] = []
        for node, sign in ((leaving.node, -1), (partner.node, 1)):
            load = loads.load[self._rows.row[node]]
            capacity = loads.capacity[self._rows.row[node]]
            before_and_after = np.stack([load, load + sign * shift / capacity])
            changes.append(expected_overload.time_over_limit(before_and_after, gain.model).tolist())
        on_busy_node, on_other_node = changes
        proposed = next(candidate for candidate in self._candidates if candidate.pod.uid == leaving.pod.uid)
        # The partner's move is judged by the oversubscribed node's resource and headroom, not by its own node's.
        on_node = {name: score for name, score in partner.node_scores.items() if name == gain.resource}
        own = as_evidence(node_scores=on_node, pod_scores=partner.pod_scores, headroom=proposed.headroom)
        return Swap(
            leaving=replace(
                proposed,
                reason=f"{proposed.reason}; it trades places with {partner.pod}, which uses less",
                evidence={**leaving.evidence, **proposed.evidence, **both},
                scores=leaving.scores,
            ).noting(time_overloaded=time_overloaded(on_busy_node, on_other_node)),
            partner=replace(
                partner,
                reason=(
                    f"{leaving.node}'s {format_resource(gain.resource)} is overloaded. "
                    f"This pod trades places with {leaving.pod}, which runs there and uses more"
                ),
                evidence={**own, **both},
            ).noting(time_overloaded=time_overloaded(on_other_node, on_busy_node)),
            surge_only=frozenset(
                candidate.pod.uid
                for candidate in (leaving, partner)
                if self._only_surges or first_plan_refusal(candidate, forecast.context)
            ),
        )

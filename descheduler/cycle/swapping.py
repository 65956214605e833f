"""Looks for swaps after a cycle has chosen its urgent single moves, and words the request for a plan."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from itertools import starmap

from descheduler.cycle.signals import measure_pods
from descheduler.cycle.state import CycleState
from descheduler.plans.measurements import LoadMeasurements
from descheduler.plans.requests import PlanRequest
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import forecast_cluster
from policies.eviction.swaps import Swap, find_swaps, stuck_proposals
from policies.plans.purposes.swap import SwapPods
from policies.values.evictions import Candidate, Outcome, Refusal, Victim
from sources.signals.reader import Inventory, SignalReader


def search(
    outcomes: Sequence[Outcome],
    state: CycleState,
    context: EvictionContext,
    *,
    open_reader: Callable[[Inventory], SignalReader],
) -> tuple[Swap, ...]:
    """Return the swaps for the nodes that have no single move. Only the use of possible partners is queried."""
    if not (stuck := stuck_proposals(outcomes, state.policy, now=context.now)):
        return ()
    measure = partial(measure_pods, state=state, open_reader=open_reader)
    context = SwapPods().with_limits(after(outcomes, context))
    return find_swaps(stuck, forecast_cluster(context, state.standings, state.troubled), measure)


def after(outcomes: Sequence[Outcome], context: EvictionContext, swap: Swap | None = None) -> EvictionContext:
    """Return the context in which the victims of these outcomes, and the two pods of a swap, are chosen."""
    victims = [
        outcome.victim
        for outcome in outcomes
        if outcome.victim is not None and not outcome.victim.candidate.hypothetical
    ]
    if swap is not None:
        victims += [
            Victim(candidate=candidate, destination=swap.targets[candidate.pod.uid])
            for candidate in (swap.leaving, swap.partner)
        ]
    return replace(context, victims=(*context.victims, *victims))


def mention(swaps: Sequence[Swap], outcomes: tuple[Outcome, ...]) -> tuple[Outcome, ...]:
    """Return the outcomes, in which the refusal of a pod that is to be swapped says so."""
    notes = {
        swap.leaving.pod.uid: f"a swap with {swap.partner.pod} on {swap.partner.node} is planned" for swap in swaps
    }

    def noted(candidate: Candidate, refusal: Refusal) -> tuple[Candidate, Refusal]:
        note = notes.get(candidate.pod.uid)
        return candidate, refusal if note is None else replace(refusal, message=f"{note}; alone, {refusal.message}")

    if not swaps:
        return outcomes
    return tuple(replace(outcome, refused=tuple(starmap(noted, outcome.refused))) for outcome in outcomes)


def swap_request(swaps: Sequence[Swap], state: CycleState, *, at: float) -> PlanRequest:
    """Return the request for a plan that carries out the first of these swaps that is still valid."""
    first, *others = (frozenset(swap.targets) for swap in swaps)
    return PlanRequest(
        trigger=SwapPods.name,
        purpose=SwapPods(swaps, state.cluster),
        relief=first,
        otherwise=tuple(others),
        measured=LoadMeasurements(standings=state.standings),
        at=at,
    )

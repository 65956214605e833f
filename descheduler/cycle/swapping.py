"""Looks for swaps after a cycle has chosen its single moves, and words the request for a plan."""

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import replace
from itertools import starmap

from descheduler.cycle.state import CycleState
from descheduler.plans.measurements import LoadMeasurements
from descheduler.plans.requests import PlanRequest
from policies.eviction.context import EvictionContext
from policies.eviction.forecast import forecast_cluster
from policies.eviction.rules.analysis import build_candidate, with_pod_use
from policies.eviction.swaps import Swap, find_swaps, stuck_proposals
from policies.plans.purposes.swap import SwapPods
from policies.values.evictions import Candidate, Outcome, Refusal
from policies.values.pods import Pod
from sources.signals.reader import Inventory, SignalReader


def search(
    outcomes: Sequence[Outcome],
    state: CycleState,
    context: EvictionContext,
    *,
    open_reader: Callable[[Inventory], SignalReader],
) -> tuple[Swap, ...]:
    """Return the swaps for the nodes that have no single move. Only the use of possible partners is queried."""
    stuck, analysis = stuck_proposals(outcomes, state.policy, now=context.now), state.analysis
    if not stuck or analysis is None:
        return ()

    def measure(pods: Collection[Pod]) -> Mapping[str, Candidate]:
        signals, reader = (
            state.policy.signals,
            open_reader(Inventory(nodes=state.cluster.nodes, pods={*map(str, pods)})),
        )
        additive = (name for name, one in signals.resources.items() if one.additive and signals.measure_pods(name))
        measured = with_pod_use(analysis, {name: reader.pods(name, state.cluster.now) for name in additive})
        return {pod.uid: build_candidate(measured, pod, rule="", reason="", slack=None) for pod in pods}

    victims = (outcome.victim for outcome in outcomes if outcome.victim is not None)
    context = replace(context, victims=tuple(victim for victim in victims if not victim.candidate.hypothetical))
    return find_swaps(stuck, forecast_cluster(context, state.standings, state.troubled), measure)


def mention(swaps: Sequence[Swap], outcomes: tuple[Outcome, ...]) -> tuple[Outcome, ...]:
    """Return the outcomes, in which the refusal of a pod that is to be swapped says so."""
    notes = {one.leaving.pod.uid: f"a swap with {one.partner.pod} on {one.partner.node} is planned" for one in swaps}

    def noted(candidate: Candidate, refusal: Refusal) -> tuple[Candidate, Refusal]:
        note = notes.get(candidate.pod.uid)
        return candidate, refusal if note is None else replace(refusal, message=f"{note}; alone, {refusal.message}")

    return tuple(replace(one, refused=tuple(starmap(noted, one.refused))) for one in outcomes) if swaps else outcomes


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

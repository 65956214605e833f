"""Builds the solver's consolidation problem from a survey of the cluster."""

import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from fractions import Fraction
from typing import Final

import numpy as np

from descheduler.consolidation.load import AT_THE_PEAK
from descheduler.consolidation.placement import PlacementGuards
from descheduler.consolidation.survey import Survey
from descheduler.plans.problem import constraints
from descheduler.plans.problem.builder import item_of
from descheduler.plans.problem.items import Amounts, ProblemLayout, ResourceDemand, grown_resources, replacement_amounts
from descheduler.plans.problem.objective_limits import ServiceLimits
from descheduler.solver.consolidation.problem import ConsolidationProblem, Margin
from descheduler.solver.problem import Problem, Site
from policies.eviction.verdict.intents import CONSOLIDATE, Intent
from policies.eviction.verdict.nodes import allowed_nodes
from policies.feasibility.occupancy import Mask
from policies.values.node_sizes import weight_in_cores
from policies.values.resources import CPU, MEMORY, NOTHING

_PRICE_STEPS: Final = 10_000  # the weight of the dearest node
# Shares of a node below services' limits. Given moves need less, or noise would stop them halfway.
_SEARCH_MARGIN: Final = 0.05
_CHECK_MARGIN: Final = 0.02


@dataclass(frozen=True, slots=True, kw_only=True)
class PosedConsolidation:
    """A consolidation problem with the pods and nodes behind its numbers. A weight of 1 is worth `unit_price`.

    `requested` has the request that each of the solver's resources counts, or None for a load at the peak. `confined`
    is that of `PlacementGuards`. `limits` are not part of the problem until `within` applies them.
    """

    survey: Survey
    layout: ProblemLayout
    problem: ConsolidationProblem
    unit_price: float
    zone_anchors: frozenset[str] = frozenset()
    requested: tuple[str | None, ...] = ()
    confined: Mapping[str, Sequence[tuple[str, Mask]]] = field(default_factory=dict)
    limits: ServiceLimits | None = None

    def within(self, limits: ServiceLimits | None) -> PosedConsolidation:
        """Return the problem under services' limits."""
        if limits is None:
            return self
        problem = replace(self.problem, problem=limits.applied_to(self.problem.problem))
        return replace(self, problem=problem, limits=limits)

    @property
    def peaks(self) -> list[int]:
        """The indices of the solver's resources that are loads at the peak."""
        return [at for at, name in enumerate(self.requested) if name is None]


def intent_of(survey: Survey) -> Intent:
    return replace(CONSOLIDATE, needs_signals=survey.load.in_force)


def pose(survey: Survey, *, zones: bool = True) -> PosedConsolidation:
    """Return the problem of emptying the nodes for which the survey has found no reason to stay.

    The constraints for `zones` pick replicas in advance, so moves that are given need `why_fewer_zones` instead.
    """
    question = survey.question
    settings = survey.context.policy.plan.consolidation
    layout = ProblemLayout.of(survey.context, survey.partition())
    guards = PlacementGuards(layout, closed=question.must_empty)
    if zones:
        guards.keep_zones(survey.stays)
    problem, requested = _placement_problem(survey, layout, guards)
    prices = {
        row: settings.price_of(node.labels) if settings.prices else weight_in_cores(node)
        for row, node in enumerate(layout.rows.nodes)
        if node.name not in survey.stays
    }
    unit = max(settings.prices.values()) / _PRICE_STEPS if settings.prices else math.gcd(*map(int, prices.values()))
    consolidation = ConsolidationProblem(
        problem=problem,
        weights={row: max(1, round(price / unit)) for row, price in prices.items()},
        closed=frozenset(row for row in prices if layout.rows.nodes[row].name in question.must_empty),
        margins=tuple(_margins(survey, problem)),
        max_nodes=question.most_nodes,
        all_or_nothing=frozenset(layout.occupancy.row_of(pod) for pod in layout.pods if pod.uid in survey.by_drain),
    )
    return PosedConsolidation(
        survey=survey,
        layout=layout,
        problem=consolidation,
        unit_price=unit if settings.prices else 1.0,
        zone_anchors=frozenset(guards.zone_anchors),
        requested=requested,
        confined=guards.confined,
        limits=ServiceLimits.of(
            problem,
            layout,
            resource=CPU + AT_THE_PEAK,
            measured=layout.rows.row.keys() - survey.load.unmeasured,
            margin=_SEARCH_MARGIN if zones else _CHECK_MARGIN,
        ),
    )


def _placement_problem(
    survey: Survey, layout: ProblemLayout, guards: PlacementGuards
) -> tuple[Problem, tuple[str | None, ...]]:
    demand = ResourceDemand.of(layout)
    allowed = allowed_nodes(intent_of(survey), layout.forecast)
    # A node that is closed to all accepts no pod. As a constraint of each pod, it would look as if they were pinned.
    closed = ~allowed(None)
    eligible = constraints.eligibility(layout, demand, within=guards.within, allowed=lambda pod: allowed(pod) | closed)
    peaks = survey.load.amounts(layout, survey.coming)
    amounts = demand.amounts.plus(peaks)
    requested = (*demand.amounts.resources, *(None for _ in peaks.resources), *grown_resources(layout))
    if layout.arriving:
        amounts = amounts.plus(replacement_amounts(layout))
    tiers = dict.fromkeys((pod.priority for pod in layout.pods), 0)
    problem = Problem(
        resources=amounts.resources,
        sites=tuple(_sites(survey, amounts, requested, ~closed)),
        items=tuple(
            item_of(pod, layout, requests=amounts.requests[at], eligible=eligible.of[at], priorities=tiers)
            for at, pod in enumerate(layout.pods)
        ),
        eligibility=eligible.sets,
        tiers=1,
        exclusives=constraints.host_port_constraints(layout),
        separations=(*constraints.anti_affinity_constraints(layout), *guards.separations),
        attractions=constraints.affinity_constraints(layout),
        spreads=(*constraints.spreads(layout), *guards.spreads),
    )
    return problem, requested


def _sites(survey: Survey, amounts: Amounts, requested: Sequence[str | None], allowed: Mask) -> Iterator[Site]:
    refusing = survey.refusing | survey.load.overloaded_by(survey.coming)
    for row, node in enumerate(survey.occupancy.rows.nodes):
        reserved = survey.reserved.get(node.name, NOTHING)
        yield Site(
            name=node.name,
            room=tuple(
                room - reserved[name] if name else room for name, room in zip(requested, amounts.room[row], strict=True)
            ),
            allocatable=amounts.allocatable[row],
            accepts=bool(survey.serving[row] and allowed[row]) and node.name not in refusing,
        )


def _margins(survey: Survey, problem: Problem) -> Iterator[Margin]:
    """Yield the margins of each pool, because room on nodes that a workload cannot use is no help to it."""
    share = Fraction(survey.context.policy.plan.consolidation.margin).limit_denominator(10_000)
    rows = survey.occupancy.rows.row
    if not share:
        return
    for pool in survey.pools:
        sites = tuple(np.flatnonzero(pool.nodes).tolist())
        for name in (CPU, MEMORY):
            credit = sum(requests[name] for node, requests in survey.for_rollouts.items() if pool.nodes[rows[node]])
            yield Margin(resource=problem.resources.index(name), share=share, sites=sites, credit=credit)

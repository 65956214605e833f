"""Finds out why a node's pods have no place, by trying to place them. It explains an answer, and never changes one.

To the solver, headroom, reserved room and nodes that are ruled out all look like a lack of room.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import chain
from typing import Final, NamedTuple

import numpy as np

from descheduler.consolidation.problem import PosedConsolidation, intent_of
from descheduler.consolidation.survey import Survey, pinned
from descheduler.plans.problem.constraints import schedulable_nodes
from descheduler.solver.arrays import Reals
from descheduler.solver.consolidation.cluster import covers
from descheduler.solver.consolidation.problem import Consolidation
from descheduler.solver.consolidation.ties import PodConstraints
from policies.consolidation.pins import pin_by
from policies.eviction.verdict.intents import NO_DESTINATION
from policies.eviction.verdict.nodes import closed_nodes
from policies.feasibility.occupancy import Mask
from policies.values.consolidation import Stay, StayReason
from policies.values.evictions import Refusal
from policies.values.formatting import format_share
from policies.values.resources import NOTHING, Resources

NO_PLAN: Final = Stay(reason=StayReason.NO_PLAN, message="the search found no way to empty it")
_MOST_PODS: Final = 3_000  # that are placed; of further nodes, only the pod that the solver names is looked at


class _Objection(NamedTuple):
    """Why a pod may not go to some `nodes`. The message follows "n1 has room, but".

    If it is about services' limits, the message names the service on each node.
    """

    reason: StayReason
    message: str | Sequence[str]
    nodes: Mask


def lacks_margin(survey: Survey) -> Stay:
    """Return the reason of a node without which too little would stay free."""
    margin = format_share(survey.context.policy.plan.consolidation.margin)
    rollout = ", or too little for a rollout's extra pod" if survey.for_rollouts else ""
    return Stay(reason=StayReason.MARGIN, message=f"without it, less than {margin} would stay free{rollout}")


def breaks_constraint(name: str) -> Stay:
    """Return the reason of a node that a constraint between pods needs."""
    return Stay(reason=StayReason.CONSTRAINT, message=f"emptying it would break a constraint: {name}")


def find_causes(posed: PosedConsolidation, found: Consolidation, nodes: Collection[int]) -> dict[int, Stay]:
    """Return why each of these nodes cannot be emptied after the moves that were found."""
    where = [site or 0 for site in found.assignment(posed.problem.problem)]
    residents: dict[int, list[int]] = defaultdict(list)
    for item, site in enumerate(where):
        residents[site].append(item)
    whole = {}
    left = _MOST_PODS
    for node in sorted(nodes, key=lambda node: (node not in posed.problem.closed, len(residents[node]), node)):
        if (left := left - len(residents[node])) >= 0:
            whole[node] = residents[node]
    trial = _Trial(posed, found, where, _ties_of({*chain.from_iterable(whole.values())}, posed, found))
    named = {node: obstacle.item for node, obstacle in found.obstacles.items()}
    return {
        node: trial.explain(node, whole[node]) if node in whole else trial.glance(node, named.get(node))
        for node in nodes
    }


def _ties_of(items: set[int], posed: PosedConsolidation, found: Consolidation) -> PodConstraints:
    """Return the constraints that concern some pods, as they stand after the moves."""
    problem = posed.problem.problem
    problem = replace(
        problem,
        spreads=tuple(
            spread for spread in problem.spreads if not items.isdisjoint(chain(spread.carriers, spread.counted))
        ),
        separations=tuple(
            separation
            for separation in problem.separations
            if not items.isdisjoint(chain(separation.carriers, separation.others))
        ),
    )
    home = [item.node or 0 for item in problem.items]
    ties = PodConstraints(problem, home)
    for move in found.moves:
        ties.change(move.item, home[move.item], move.site)
    for area in ties.areas:
        for node in found.nodes:
            area.count_node(node, -1)
    return ties


class _Trial:
    """Places one node's pods, largest first: by requests alone, and then under all that consolidation asks.

    Arrays of room have a row for each of the solver's resources, and a column for each node.
    """

    def __init__(
        self, posed: PosedConsolidation, found: Consolidation, where: Sequence[int], ties: PodConstraints
    ) -> None:
        self._posed = posed
        self._ties = ties
        self._pods = posed.layout.pods
        problem = posed.problem.problem
        self._schedulable = schedulable_nodes(posed.layout)
        self._intent = intent_of(posed.survey)
        self._remaining = ~np.isin(np.arange(len(problem.sites)), found.nodes)
        requests = np.fromiter(chain.from_iterable(item.requests for item in problem.items), np.float64)
        self._requests: Reals = requests.reshape(-1, len(problem.resources))
        self._capacity: Reals = np.array([site.allocatable for site in problem.sites], np.float64).T
        self._price: Reals = np.array([*map(bool, posed.requested)]) / self._capacity.mean(axis=1).clip(1)
        self._free: Reals = np.array([site.room for site in problem.sites], np.float64).T.copy()
        sites = np.array(where, np.int64)
        self._free -= np.array([np.bincount(sites, row, len(problem.sites)) for row in self._requests.T])
        self._reserves = [(reason, why, self._as_room(by_node)) for reason, why, by_node in _reserves(posed.survey)]
        # The room that kube-scheduler sees beyond the solver's.
        self._beyond: Reals = sum((room for *_, room in self._reserves), np.zeros_like(self._free))
        self._beyond[posed.peaks] = np.inf
        self._room: Reals = self._free + self._beyond
        self._refusals = [objection for objection in _refusals(posed.survey) if objection.nodes.any()]

    def _as_room(self, by_node: Mapping[str, Resources]) -> Reals:
        room = np.zeros_like(self._free)
        rows = self._posed.layout.rows.row
        for node in by_node.keys() & rows.keys():
            room[:, rows[node]] = [by_node[node][name] if name else 0 for name in self._posed.requested]
        return room

    def glance(self, node: int, item: int | None) -> Stay:
        """Return what keeps one pod on its node, and quickly if the cluster is simply full."""
        if item is None:
            return NO_PLAN
        if (self._remaining & covers(self._room, self._requests[item])).any():
            return self.explain(node, [item])
        return Stay(reason=StayReason.NO_ROOM, message=f"the remaining nodes have no room for {self._pods[item]}")

    def explain(self, node: int, items: Sequence[int]) -> Stay:
        """Return what keeps these pods on their node."""
        items = sorted(items, key=lambda item: -float(self._price @ self._requests[item]))
        suited = {item: self._schedulable(self._pods[item]).copy() for item in items}
        for item, nodes in suited.items():
            pod = self._pods[item]
            nodes[node] = False
            if not nodes.any() and self._posed.layout.occupancy.row_of(pod) == node:
                return pinned([pin_by(pod, Refusal(NO_DESTINATION, f"the constraints of {pod} allow no other node"))])
            nodes[~self._remaining] = False
        placed: dict[int, int] = {}
        stay = self._by_requests(suited) or self._by_all(node, suited, placed)
        for item, site in placed.items():
            self._ties.change(item, site, node)
        return stay

    def _tightest(self, nodes: Mask, free: Reals) -> int:
        return int(np.where(nodes, self._price @ free, np.inf).argmin())

    def _by_requests(self, suited: Mapping[int, Mask]) -> Stay | None:
        free = self._free.copy()
        for item, nodes in suited.items():
            pod = self._pods[item]
            request = self._requests[item]
            if not nodes.any():
                return Stay(reason=StayReason.CONSTRAINT, message=f"it is the last node that {pod} may run on")
            if not (fitting := nodes & covers(free + self._beyond, request)).any():
                which = "" if nodes.sum() + 1 == self._remaining.sum() else f" that suit {pod}"
                alone = not (nodes & covers(self._room, request)).any()
                what = ("it" if which else str(pod)) if alone else "all of this node's pods"
                return Stay(reason=StayReason.NO_ROOM, message=f"the remaining nodes{which} have no room for {what}")
            free[:, self._tightest(fitting, free)] -= request
        return None

    def _by_all(self, node: int, suited: Mapping[int, Mask], placed: dict[int, int]) -> Stay:
        """Note each pod that finds a node in `placed`, and return what stops the first that finds none."""
        free = self._free.copy()
        detour = NO_PLAN
        for item, nodes in suited.items():
            if not (fitting := nodes & covers(free + self._beyond, self._requests[item])).any():
                return detour  # an earlier pod was kept off its best node, and took this one's room
            objections = [*self._objections(item, node, free)]
            counts = sum((objection.nodes for objection in objections), np.zeros(len(nodes), np.int64))
            site = self._tightest(fitting & (counts == counts[fitting].min()), free)
            if counts[site]:
                return self._describe(item, site, objections)
            if detour is NO_PLAN and counts[best := self._tightest(fitting, free)]:
                detour = self._describe(item, best, objections)
            free[:, site] -= self._requests[item]
            self._ties.change(item, node, site)
            placed[item] = site
        return self._check_end(node, placed, free)

    def _objections(self, item: int, node: int, free: Reals) -> Iterator[_Objection]:
        posed = self._posed
        pod = self._pods[item]
        request = self._requests[item]
        for tie in self._ties.of.get(item, ()):
            allowed = np.ones_like(self._remaining)
            tie.narrow(item, node, allowed)
            yield _Objection(StayReason.CONSTRAINT, f"that would break {tie.name}", ~allowed)
        for why, allowed in posed.confined.get(pod.uid, ()):
            yield _Objection(StayReason.CONSTRAINT, why, ~allowed)
        # A node that refuses pods is often closed for the same cause, which is named once.
        unnamed = np.ones_like(self._remaining)
        closed = closed_nodes(pod, self._intent, posed.layout.forecast)
        ruled_out = (
            _Objection(StayReason.CONSTRAINT, f"it is ruled out: {closure.reason}", closure.rows) for closure in closed
        )
        for objection in (*self._refusals, *ruled_out, *self._too_busy(item, free)):
            if (nodes := objection.nodes & unnamed).any():
                yield objection._replace(nodes=nodes)
                unnamed &= ~nodes
        for reason, why, reserved in self._reserves:
            yield _Objection(reason, why, ((reserved > 0) & (free < request[:, None])).any(axis=0))

    def _too_busy(self, item: int, free: Reals) -> Iterator[_Objection]:
        posed = self._posed
        request = self._requests[item]
        limits = self._posed.limits
        if limits is not None:
            use = request[limits.resource]
            left = free[limits.resource]
            kept = limits.ceilings < limits.common
            yield _Objection(StayReason.HEADROOM, limits.limited_by, (kept & (left < use)) | limits.exceeded)
            if item in limits.brought:
                limit, name = limits.brought[item]
                placed = self._free[limits.resource] - left
                yield _Objection(StayReason.HEADROOM, self._intolerable(name), limits.too_busy(limit, use + placed))
        yield _lacks_headroom(posed.survey, ~covers(free[posed.peaks], request[posed.peaks]))

    def _intolerable(self, service: str) -> str:
        limit = self._posed.survey.context.tolerances.own_limit(service)
        return f"its load at the peak would be too much for {service}, which tolerates {limit:.0%} CPU"

    def _describe(self, item: int, site: int, objections: Sequence[_Objection]) -> Stay:
        found = [objection for objection in objections if objection.nodes[site]]
        messages = (
            objection.message if isinstance(objection.message, str) else self._intolerable(objection.message[site])
            for objection in found
        )
        name = self._posed.layout.rows.nodes[site].name
        why = ", and ".join(dict.fromkeys(messages))
        return Stay(reason=found[0].reason, message=f"{name} has room for {self._pods[item]}, but {why}")

    def _check_end(self, node: int, placed: Collection[int], free: Reals) -> Stay:
        """Return what would not hold without the node, although each pod has found a place."""
        for area in self._ties.areas:
            area.count_node(node, -1)
        broken = next((tie for item in placed for tie in self._ties.of.get(item, ()) if not tie.holds()), None)
        for area in self._ties.areas:
            area.count_node(node, 1)
        if broken is not None:
            return breaks_constraint(broken.name)
        for margin in self._posed.problem.margins:
            sites = np.array(margin.sites, np.int64)
            sites = sites[self._remaining[sites]]
            kept = float(margin.share) * self._capacity[margin.resource]
            before = (self._free[margin.resource] - kept)[sites].sum()
            if (free[margin.resource] - kept)[sites[sites != node]].sum() < min(before, -margin.credit):
                return lacks_margin(self._posed.survey)
        return NO_PLAN


def _lacks_headroom(survey: Survey, nodes: Mask) -> _Objection:
    most = format_share(1 - survey.context.policy.buoyancy.filter_below)
    why = f"its load at the peak would be above {most} (buoyancy.filterBelow)"
    return _Objection(StayReason.HEADROOM, why, nodes)


def _refusals(survey: Survey) -> Iterator[_Objection]:
    """Yield the nodes that the survey lets no pod go to."""
    named = survey.occupancy.rows.named
    going = survey.question.must_empty | survey.question.avoid
    yield _Objection(StayReason.CONSTRAINT, "it is to be emptied too", named(going))
    yield _Objection(StayReason.CONSTRAINT, "a lowNodeUtilization rule evens it out", named(survey.refusing - going))
    yield _Objection(StayReason.CONSTRAINT, "it is left out or out of service", named(survey.out_of_service))
    yield _lacks_headroom(survey, named(survey.load.overloaded | survey.load.overloaded_by(survey.coming)))
    yield _Objection(StayReason.CONSTRAINT, "an autoscaler wants to remove it", ~survey.serving)
    yield _Objection(StayReason.HEADROOM, "its load is not measured", named(survey.load.unmeasured))


def _reserves(survey: Survey) -> Iterator[tuple[StayReason, str, Mapping[str, Resources]]]:
    """Yield each kind of room that no move may take, by node."""
    coming: dict[str, Resources] = {}
    for pod in survey.coming:
        coming[pod.node or ""] = coming.get(pod.node or "", NOTHING) + pod.requests
    if coming:
        yield StayReason.NEEDED, "that is kept for a pod that needs a node", coming
    if survey.reserved:
        kept = {node: room - survey.for_rollouts.get(node, NOTHING) for node, room in survey.reserved.items()}
        yield StayReason.KEPT_ROOM, "that is kept for larger pods (plan.keepRoom)", kept
        why = "that is kept for a rollout's extra pod, unless plan.consolidation.margin is 0"
        yield StayReason.MARGIN, why, survey.for_rollouts

"""The rule that evens out requests: it moves the fewest pods from nodes above a target to underused nodes.

No move takes a node above a target, and moves do not change the targets, so every move lowers the total excess. The
nodes that consolidation packs take no pod, and count neither as underused nor in the average.
"""

from collections.abc import Iterable, Iterator, Sequence
from functools import partial
from typing import Final

import numpy as np

from policies.eviction.forecast import ClusterForecast
from policies.eviction.packed_nodes import packed_nodes
from policies.eviction.verdict.intents import NO_USEFUL_MOVE
from policies.feasibility import preferences
from policies.feasibility.node_filters import RejectedNodes
from policies.feasibility.occupancy import Amounts, Mask, Occupancy
from policies.model.policy import move_cost
from policies.model.rules.soft import LowNodeUtilizationRule
from policies.rules.balance.destinations import gain_in_evenness, may_propose, optional_candidate
from policies.rules.base import Rule, RuleInput
from policies.values.evictions import Candidate, Proposal, Refusal, Scope
from policies.values.formatting import format_count, format_share
from policies.values.pods import Pod

_TROUBLE: Final = "requests"
_ROUNDING: Final = 1e-6  # so that 29% of 100 is 29, not 28


class _Levels:
    """The requests and targets of all nodes. Arrays have a row for each resource and a column for each node."""

    def __init__(self, settings: LowNodeUtilizationRule, occupancy: Occupancy, packed: Iterable[str]) -> None:
        names = tuple(settings.thresholds)
        usable = ~occupancy.rows.named((*occupancy.view.unusable, *occupancy.view.closed, *packed))
        allocatable = np.array([occupancy.allocatable(name) for name in names])
        requested = allocatable - [occupancy.free(name) for name in names]
        for pod in preferences.bound_pods(occupancy):
            if pod.terminating or pod.detached is not None:
                requested[:, occupancy.row_of(pod)] -= [pod.requests[name] for name in names]
        low = np.array([[settings.thresholds[name]] for name in names])
        high = np.array([[settings.target_thresholds[name]] for name in names])
        if settings.use_deviation_thresholds:
            # Weighted by capacity, unlike a mean of the nodes' shares, which would change with every move.
            average = (requested[:, usable].sum(axis=1) / np.maximum(allocatable[:, usable].sum(axis=1), 1))[:, None]
            low = np.maximum(average - low, 0.0)
            high = np.minimum(average + high, 1.0)
        self.resources = names
        self.allocatable: Amounts = allocatable
        self.requested: Amounts = requested
        self.target: Amounts = np.floor(high * allocatable + _ROUNDING).astype(np.int64)
        self.underused: Mask = usable & (requested <= low * allocatable + _ROUNDING).all(axis=0)
        self.overused: Mask = usable & ((requested > self.target) & (allocatable > 0)).any(axis=0)

    def takers(self, pod: Pod, occupancy: Occupancy) -> Mask:
        """Return the nodes that would stay within their targets with this pod."""
        within = np.ones(len(self.underused), np.bool_)
        for at, name in enumerate(self.resources):
            if pod.requests[name]:
                within &= self.allocatable[at] - occupancy.free(name) + pod.requests[name] <= self.target[at]
        return within

    def useless(self, candidate: Candidate, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
        """Yield the nodes to which a move would not even out requests."""
        yield RejectedNodes("not underused", ~self.underused)
        replacement = forecast.replacements.of(candidate.pod)
        yield RejectedNodes("that would exceed a target", ~self.takers(replacement, forecast.occupancy))

    def is_needed(self, candidate: Candidate, forecast: ClusterForecast) -> bool:
        """Return whether the pod requests a resource that is still above its target after the other moves."""
        occupancy = forecast.occupancy
        pod = candidate.pod
        if candidate.node not in forecast.giving and not forecast.departing:
            return True  # nothing leaves the node, so the proposal stands
        staying = [*filter(forecast.stays, occupancy.on(candidate.node))]
        row = occupancy.row_of(pod)
        return any(
            pod.requests[name] and sum(neighbour.requests[name] for neighbour in staying) > self.target[at, row]
            for at, name in enumerate(self.resources)
        )

    def describe(self, row: int) -> str:
        """Describe the resources that are above their targets on a node."""
        amounts = zip(
            self.resources, self.requested[:, row], self.target[:, row], self.allocatable[:, row], strict=True
        )
        return ", ".join(
            f"{format_share(requested / whole)} of {name} (target {format_share(target / whole)})"
            for name, requested, target, whole in amounts
            if requested > target and whole
        )


def build(settings: LowNodeUtilizationRule) -> Rule:
    return Rule(propose=partial(_propose, settings), needs_signals=False, rations=True)


def _propose(settings: LowNodeUtilizationRule, given: RuleInput) -> Iterator[Proposal]:
    """Yield a proposal for each move that a node above a target needs, starting with the fullest node."""
    occupancy = given.occupancy
    levels = _Levels(settings, occupancy, packed_nodes(given.context))
    underused = int(np.count_nonzero(levels.underused))
    if underused <= settings.number_of_nodes:
        return
    rows = np.flatnonzero(levels.overused)
    known = dict[object, bool]()
    excess = ((levels.requested - levels.target) / np.maximum(levels.allocatable, 1)).max(axis=0)

    def has_taker(pod: Pod) -> bool:
        key = id(pod.constraints), pod.requests
        if key not in known:
            able = levels.underused & preferences.allowed_nodes(pod, occupancy)
            known[key] = bool(
                able.any() and (able & levels.takers(pod, occupancy) & preferences.with_room(pod, occupancy)).any()
            )
        return known[key]

    for row in rows[np.argsort(-excess[rows], kind="stable")].tolist():
        node = occupancy.rows.nodes[row].name
        pods = [
            pod
            for pod in occupancy.on(node)
            if given.serves(pod.namespace) and has_taker(pod) and may_propose(pod, given)
        ]
        proposals = tuple(_moves_off(row, pods, levels, given))
        yield from proposals
        if not proposals and not given.only_unlisted:
            takers = format_count(underused, "underused node")
            message = (
                f"pods on {node} request {levels.describe(row)}, but none that would help can move to the {takers}"
            )
            yield Proposal(rule="", trouble=_TROUBLE, node=node, refusal=Refusal(NO_USEFUL_MOVE, message, Scope.NODE))


def _moves_off(row: int, pods: Sequence[Pod], levels: _Levels, given: RuleInput) -> Iterator[Proposal]:
    """Yield the moves that bring a node down to its targets, each with every pod that would help, best first.

    The best pod removes the most excess. Among equals it has the lowest priority, the lowest cost and the least size.
    """
    if not pods:
        return
    node = given.occupancy.rows.nodes[row].name
    whole = np.maximum(levels.allocatable[:, row], 1)
    excess = (levels.requested - levels.target)[:, row]
    reason = f"pods on {node} request {levels.describe(row)}"
    gain = gain_in_evenness(levels.useless, levels.is_needed)
    sizes = np.array([[pod.requests[name] for name in levels.resources] for pod in pods])
    shares = (sizes / whole).sum(axis=1).tolist()
    ties = [(pod.priority, move_cost(pod, given.policy), shares[at], pod.name) for at, pod in enumerate(pods)]
    candidates = [optional_candidate(pod, reason, given, gain=gain) for pod in pods]
    left = list(range(len(pods)))
    for _ in range(max(1, given.policy.eviction.victims_per_node)):
        relief = (np.minimum(sizes, np.maximum(excess, 0)) / whole).sum(axis=1).tolist()
        left = [at for _, _, at in sorted((-relief[at], ties[at], at) for at in left if relief[at] > 0)]
        if not left:
            return
        yield Proposal(rule="", trouble=_TROUBLE, node=node, candidates=tuple(candidates[at] for at in left))
        excess = excess - sizes[left.pop(0)]

"""Finds the placements that cost a workload a node, a zone or a preference, and checks the reason for each."""

from collections import Counter
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass
from typing import Final

from evaluation.spread.decisions import Move, Placement
from evaluation.spread.scenes import meets_preference, zone_of


@dataclass(frozen=True, slots=True, kw_only=True)
class Loss:
    """A placement that was worse than without Bayplan. It `is_justified` if a node at risk made it necessary."""

    text: str
    is_justified: bool


def _pods_lost_with_a_node(placement: Placement, node: str) -> int:
    return max(Counter([*placement.siblings, node]).values())


def _pods_lost_with_a_zone(placement: Placement, node: str) -> int:
    return max(Counter(map(zone_of, [*placement.siblings, node])).values())


def _preferences_missed(placement: Placement, node: str) -> int:
    return int(meets_preference(placement.workload, node) is False)


# What a workload can give up, and how much of it a node would cost.
_COSTS: Final[dict[str, Callable[[Placement, str], int]]] = {
    "a node": _pods_lost_with_a_node,
    "a zone": _pods_lost_with_a_zone,
    "its preference": _preferences_missed,
}


def find_losses(placements: Sequence[Placement], moves: Sequence[Move]) -> Iterator[Loss]:
    """Yield a loss for each thing that a placement gave up."""
    move_by_replacement = {move.replacement: move for move in moves}
    for placement in placements:
        move = move_by_replacement.get(placement.pod)
        yield from _losses_of_new_pod(placement) if move is None else _losses_of_move(placement, move)


def _losses_of_new_pod(placement: Placement) -> Iterator[Loss]:
    """Compare a pod's node with those that kube-scheduler would choose alone."""
    stock_nodes = _best_nodes(placement, among=placement.stock_scores)
    avoidable = _given_up(placement, instead_of=_best_safe_nodes(placement))
    for what in _given_up(placement, instead_of=stock_nodes):
        text = f"{_describe(placement, what)}; kube-scheduler alone would choose {stock_nodes[0]}"
        if placement.at_risk.isdisjoint(stock_nodes):
            yield Loss(text=f"{text}, which is not at risk", is_justified=False)
        elif what in avoidable:
            yield Loss(text=f"{text}, which is at risk, but a safe node would have kept {what}", is_justified=False)
        else:
            yield Loss(text=f"{text}, which is at risk", is_justified=True)


def _losses_of_move(placement: Placement, move: Move) -> Iterator[Loss]:
    """Compare a replacement's node with the one where its predecessor would have stayed without Bayplan."""
    avoidable = _given_up(
        placement, instead_of=_best_safe_nodes(placement, without={move.source, *placement.unmeasured})
    )
    for what in _given_up(placement, instead_of=[move.source]):
        text = f"{_describe(placement, what)}; {move.rule} moved it off {move.source}"
        if not move.has_risk:
            yield Loss(text=f"{text}, which is not at risk", is_justified=False)
        elif what in avoidable:
            yield Loss(text=f"{text}, which is at risk, but a safe node would have kept {what}", is_justified=False)
        else:
            yield Loss(text=f"{text}, which is at risk", is_justified=True)


def _best_nodes(placement: Placement, *, among: Collection[str]) -> list[str]:
    """Return the nodes that tie for kube-scheduler's highest score."""
    scores = placement.stock_scores
    highest = max(scores[node] for node in among)
    return sorted(node for node in among if scores[node] == highest)


def _best_safe_nodes(placement: Placement, *, without: Collection[str] = ()) -> list[str]:
    """Return what kube-scheduler would choose among the safe nodes and the pod's own."""
    safe_nodes = placement.stock_scores.keys() - placement.at_risk - {*without}
    return _best_nodes(placement, among=safe_nodes | {placement.node})


def _given_up(placement: Placement, *, instead_of: Sequence[str]) -> list[str]:
    """Return in what the pod's node is worse than all of these. kube-scheduler may take any node of a tie."""
    return [
        what
        for what, cost in _COSTS.items()
        if all(cost(placement, placement.node) > cost(placement, node) for node in instead_of)
    ]


def _describe(placement: Placement, what: str) -> str:
    return f"at {placement.second:.0f} s, {placement.workload.name} gave up {what} with a pod on {placement.node}"

"""The input and the answer of a consolidation, as plain integers. See docs/design/plans.md.

A node is emptied whole, and any other may give up three pods. Once the nodes are gone, margins, `minDomains` and
today's affinity matches must be kept, and no skew may exceed both `maxSkew` and today's.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from fractions import Fraction
from typing import NamedTuple

from descheduler.solver.problem import Problem


@dataclass(frozen=True, slots=True, kw_only=True)
class Margin:
    """Spare capacity: on those of `sites` that remain, `share` of a resource's total allocatable stays unrequested.

    `credit` counts as unrequested in addition. A margin that is too small today must not shrink further.
    """

    resource: int
    share: Fraction
    sites: tuple[int, ...]
    credit: int = 0


@dataclass(frozen=True, slots=True, kw_only=True)
class ConsolidationProblem:
    """A cluster of running pods, and the nodes that may be emptied.

    `weights` has what emptying is worth (1 or more) for each site that may be emptied. The fixed pods of such a site,
    such as those of DaemonSets, disappear with it. `closed` sites are among them: they receive no pods, and emptying
    them comes before any weight. At most `max_nodes` sites are emptied, and every other site gives up at most
    `max_departures` pods, or none if it is in `all_or_nothing`.
    """

    problem: Problem
    weights: Mapping[int, int]
    closed: frozenset[int] = frozenset()
    margins: tuple[Margin, ...] = ()
    max_nodes: int | None = None
    max_departures: int = 3
    all_or_nothing: frozenset[int] = frozenset()

    def most_departures(self, site: int) -> int:
        """Return how many pods a site may give up if it stays."""
        return 0 if site in self.all_or_nothing else self.max_departures


class Move(NamedTuple):
    """The move of `item` to `site`. It helps to empty the site `serves`, by leaving it or by making room."""

    item: int
    site: int
    serves: int


class ObstacleKind(StrEnum):
    """Why a node that may be emptied stays."""

    NO_DESTINATION = "no-destination"  # no other node is eligible for one of its pods and large enough
    BUDGET = "budget"
    MARGIN = "margin"
    MAX_NODES = "max-nodes"
    CONSTRAINT = "constraint"  # a host port, affinity, anti-affinity or topology spread
    NO_ROOM = "no-room"


class Obstacle(NamedTuple):
    """Why a node stays. `item` is the pod concerned, and `name` the budget, constraint or resource, if there is one."""

    kind: ObstacleKind
    item: int | None = None
    name: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Consolidation:
    """The nodes to empty, cheapest first after the closed ones, and the moves in an order that works step by step.

    `weight` is the weight of `nodes`, and `cost` that of the moved pods. No plan that empties as many closed nodes
    exceeds `nodes_bound` or `weight_bound`, and none of them with this weight or more costs under `cost_bound`.
    `proven` means that no plan is better. `obstacles` covers the other sites that may be emptied. If `troubles` has
    error messages, the solve failed: nothing is emptied, and the bounds mean nothing.
    """

    nodes: tuple[int, ...] = ()
    moves: tuple[Move, ...] = ()
    weight: int = 0
    cost: int = 0
    nodes_bound: int = 0
    weight_bound: int = 0
    cost_bound: int = 0
    proven: bool = False
    obstacles: Mapping[int, Obstacle] = field(default_factory=dict)
    timings: Mapping[str, float] = field(default_factory=dict)
    troubles: tuple[str, ...] = ()

    def assignment(self, problem: Problem) -> tuple[int | None, ...]:
        """Return each item's site after all moves."""
        moved = {move.item: move.site for move in self.moves}
        return tuple(moved.get(index, item.node) for index, item in enumerate(problem.items))

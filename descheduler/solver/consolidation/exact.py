"""The CP-SAT model of a small consolidation: the placement model, plus a variable for each node that may be emptied.

It describes only the cluster after the plan, so its answers may have no order of moves.
"""

import math
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from typing import Final, NamedTuple

import numpy as np

from descheduler.solver.arrays import Ints, assign_within_classes, classify
from descheduler.solver.consolidation.cluster import Cluster, MarginRoom
from descheduler.solver.consolidation.packing import Score
from descheduler.solver.consolidation.programs import SmallSolver
from descheduler.solver.consolidation.ties import SpreadArea
from descheduler.solver.cpsat.model import Model
from descheduler.solver.cpsat.variables import MOST, PreparedProblem, Sum, full_subproblem
from descheduler.solver.problem import Spread

_MAX_CELLS: Final = 600  # pairs of a class of pods and a node
_TOO_LARGE: Final = 2**58


class ExactResult(NamedTuple):
    """What the model found: the emptied `nodes` and the `places` of moved pods, if they beat the plan so far.

    `score` is that of the better of the two. Each part of `bound` holds for the model's plans that are as good as
    `score` in the earlier parts.
    """

    nodes: list[int] | None
    places: list[tuple[int, int]]
    score: Score
    bound: Score


class ExactModel:
    """The model, which minimises the negated parts of a plan's score in turn.

    Its bounds hold for all plans only if it is a `relaxation`: it is stricter about spread and affinity than the steps
    of a plan are.
    """

    def __init__(self, cluster: Cluster, prepared: PreparedProblem, areas: Iterable[SpreadArea]) -> None:
        self._cluster = cluster
        self._prepared = prepared
        self._model = Model(full_subproblem(prepared, prepared.tables.origin), evict_for_count=False, exact=True)
        self._builder = self._model.builder
        self._layout = self._model.layout
        self._emptied = dict(
            zip(cluster.candidates.tolist(), self._builder.variables([1] * len(cluster.candidates)), strict=True)
        )
        self._builder.at_most(self._model.unplaced[0], 0)
        for node in range(cluster.nodes):
            self._add_node(node)
        problem = prepared.problem
        self.relaxation = cluster.tables.exact and not problem.attractions and all(map(_is_cap, problem.spreads))
        for margin in cluster.margins:
            self._add_margin(margin)
        for area in areas:
            self._add_min_domains(area)
        if cluster.consolidation.max_nodes is not None:
            self._builder.at_most(self._over_nodes([1] * cluster.nodes), cluster.consolidation.max_nodes)
        closed = self._over_nodes(-1 * cluster.closed)
        weight = self._over_nodes(-cluster.weight)
        self._terms = (closed, weight, self._model.weights[0])
        self._limits = [self._builder.at_most(term, MOST + term.constant) for term in self._terms]

    def improve(self, known: Score, limit: Score, solve: SmallSolver) -> ExactResult:
        """Search for a plan that beats the `known` score, part by part. No plan beats `limit`."""
        score = list(known)
        bound = list(limit)
        values = None
        for part, term in enumerate(self._terms):
            if score[part] < bound[part]:
                self._require(part, score[part] + 1)
                found, least = solve(self._builder, term)
                bound[part] = min(bound[part], max(score[part], -least))
                if found is not None:
                    values = found
                    score = [-term.value(found) for term in self._terms]
                    bound[-1] = bound[-1] if part else 0  # a plan with more closed nodes may weigh and cost less
            self._require(part, score[part])
        if values is None:
            return ExactResult(None, [], known, Score(*bound))
        tables = self._prepared.tables
        where = assign_within_classes(tables, self._prepared.classes, self._model.plan(values))
        moved = np.flatnonzero(where != tables.origin)
        nodes = [node for node, variable in self._emptied.items() if values[variable]]
        places = list(zip(moved.tolist(), where[moved].tolist(), strict=True))
        return ExactResult(nodes, places, Score(*score), Score(*bound))

    def _require(self, part: int, least: int) -> None:
        self._builder.limit(self._limits[part], -least - self._terms[part].constant)

    def _over_nodes(self, amounts: Iterable[int] | Ints) -> Sum:
        """Return the sum of these amounts over the emptied nodes."""
        whole_amounts = [int(amount) for amount in amounts]
        return Sum(list(self._emptied.values()), [whole_amounts[node] for node in self._emptied])

    def _add_node(self, node: int) -> None:
        """Require that a node is either emptied whole or gives up only a few pods."""
        frame = self._layout.frame
        layout = self._layout
        builder = self._builder
        cluster = self._cluster
        cells = np.flatnonzero(frame.site == node)
        pods = len(cluster.residents[node])
        most = cluster.consolidation.most_departures(node)
        staying = Sum()
        staying.extend((layout.stay[cell] for cell in cells.tolist() if layout.stay[cell] >= 0), -1)
        if (emptied := self._emptied.get(node)) is not None:
            staying.add(emptied, min(0, most - pods))
            for cell in cells.tolist():
                builder.at_most(Sum([layout.put[cell], emptied], [1, int(frame.most[cell])]), int(frame.most[cell]))
            # These rows are implied, but let the linear relaxation see that a node's room goes with it.
            requests = cluster.tables.requests[frame.sample[frame.kind[cells]]]
            for amounts, room in zip(requests.T.tolist(), cluster.tables.room[node].tolist(), strict=True):
                self._add_reduced(
                    Sum([*(layout.put[cell] for cell in cells.tolist()), emptied], [*amounts, room]), room
                )
        builder.at_most(staying, most - pods)

    def _add_margin(self, margin: MarginRoom) -> None:
        frame = self._layout.frame
        used = self._over_nodes(margin.room)
        for cell in np.flatnonzero(margin.inside[frame.site]).tolist():
            request = margin.request[int(frame.sample[frame.kind[cell]])]
            used.add(self._layout.put[cell], request)
            used.constant -= request * int(frame.present[cell])
        self._add_reduced(used, margin.spare)

    def _add_min_domains(self, area: SpreadArea) -> None:
        gone = Sum()
        if area.needed:
            for domain in sorted(area.today):
                nodes = [node for node, node_domain in enumerate(area.of) if node_domain == domain]
                if nodes and all(node in self._emptied for node in nodes):
                    gone.add(self._builder.variable(1))
                    self._builder.any_of([gone.variables[-1], *(-1 - self._emptied[node] for node in nodes)])
        self._builder.at_most(gone, len(area.today) - area.needed)

    def _add_reduced(self, total: Sum, most: int) -> None:
        """Add `total <= most` in the largest unit that is exact, unless its sum would not fit into 64 bits."""
        unit = math.gcd(*total.coefficients) or 1
        coefficients = [coefficient // unit for coefficient in total.coefficients]
        most = (most - total.constant) // unit
        if max(abs(most), len(self._cluster.home) * sum(map(abs, coefficients))) < _TOO_LARGE:
            self._builder.at_most(Sum(total.variables, coefficients), most)


def exact_models(cluster: Cluster, areas: Sequence[SpreadArea]) -> Iterator[ExactModel]:
    """Yield the models of a small problem: one without the constraints that it would overstate, then one with them."""
    if len(cluster.samples) * cluster.nodes > _MAX_CELLS:
        return
    whole = cluster.problem
    relaxed = replace(whole, attractions=(), spreads=tuple(filter(_is_cap, whole.spreads)))
    tables = replace(cluster.tables, masks=cluster.masks, tier=np.zeros_like(cluster.tables.tier), tiers=1)
    classes = classify(whole, tables)
    if len(classes) * cluster.nodes <= _MAX_CELLS:
        for problem in (whole,) if relaxed == whole else (relaxed, whole):
            yield ExactModel(cluster, PreparedProblem(problem, tables, classes), areas)


def _is_cap(spread: Spread) -> bool:
    """Whether a spread constraint only limits its own pods in each domain, whatever the order of their moves."""
    return len(set(spread.least_over)) < spread.min_domains and set(spread.counted) <= set(spread.carriers)

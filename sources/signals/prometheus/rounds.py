"""The answers to one batch of queries, as a table or an error for each."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Final

import numpy as np

from policies.model.kubelet import IO
from policies.values.signals import Floats, Grid
from sources.prometheus.responses import Series
from sources.runtime import COLLECTOR
from sources.signals import queries
from sources.signals.grids import Ages, ResolvedNames, SampleTable, ages_of, grid_of, tabulate
from sources.signals.prometheus.resolvers import NameResolvers
from sources.signals.queries import QueryFailure
from sources.signals.reader import NO_SERIES, Inventory

NODE_FIELDS: Final = ("node", "available", "cache", "pressure", "age")
TRACES: Final = ".traces.pod"
_IO_QUERIES: Final = (f"{IO}.node", f"{IO}.age")
_OF_PODS: Final = ("pod", "pod_age", "workload")


@dataclass(frozen=True, slots=True, kw_only=True)
class QueryRound:
    """The results of one batch of queries: a table or an error for each query name.

    `carried` has the queries whose newest values are from an earlier read: its age, and the objects read since.
    The queries in `incomplete` have both a table and an error, because the part for some nodes failed.
    """

    texts: dict[str, str]
    tables: dict[str, SampleTable]
    errors: dict[str, str]
    times: Floats
    carried: dict[str, tuple[float, Collection[str]]] = field(default_factory=dict)
    incomplete: set[str] = field(default_factory=set)

    def add_answers(self, answers: Mapping[str, Sequence[Series] | QueryFailure], resolver: NameResolvers) -> None:
        """Make a table or an error of each query's answer."""
        resolved = ResolvedNames()
        for name, answer in answers.items():
            series = answer.answered if isinstance(answer, QueryFailure) else answer
            if isinstance(answer, QueryFailure):
                self.errors[name] = answer.words
                # A missing node is merely unmeasured. But a missing pod would make its node's other pods look guilty.
                if not (series and _is_of_nodes(name)):
                    continue
                self.incomplete.add(name)
            with COLLECTOR.paused():
                table = tabulate(series, resolver.of(name), self.times, resolved=resolved, merge=resolver.merges(name))
            if table.trouble is None and not table.objects and _expected(name, resolver.inventory):
                self.errors.setdefault(name, NO_SERIES)
            self.tables[name] = ages_of(table, self.times) if queries.is_age(name) else table

    def add(self, other: QueryRound) -> None:
        """Add the results of other queries at the same times."""
        self.texts.update(other.texts)
        self.tables.update(other.tables)
        self.errors.update(other.errors)
        self.incomplete.update(other.incomplete)

    def fail(self, names: Iterable[str], error: str) -> None:
        """Replace some queries' results by an error."""
        for name in names:
            self.tables.pop(name, None)
            self.errors[name] = error
            self.incomplete.discard(name)

    def fail_for(self, objects: Collection[str], name: str, error: str) -> None:
        """Note that a second query for some objects failed. They become unmeasured, and the others keep their rows."""
        table = self.tables[name]
        self.tables[name] = table.only(set(table.objects).difference(objects))
        self.errors[name] = error
        self.incomplete.discard(name)

    def has_failed(self, name: str) -> bool:
        """Return whether a query got no whole answer. One without series is a fault of the set-up, and no failure."""
        return self.errors.get(name, NO_SERIES) != NO_SERIES

    def unread(self, resource: str, nodes: Collection[str]) -> set[str]:
        """Return those of some nodes that a failed query for a resource has left unmeasured."""
        names = (f"{resource}.{field}" for field in NODE_FIELDS)
        failed = [self.tables.get(name) for name in names if self.has_failed(name) and not queries.is_optional(name)]
        return {node for table in failed for node in set(nodes).difference(table.objects if table else ())}

    def only_complete(self) -> QueryRound:
        """Return the results without the tables that lack a part."""
        tables = {name: table for name, table in self.tables.items() if name not in self.incomplete}
        return replace(self, tables=tables, incomplete=set())

    def failed_io_queries(self) -> list[str]:
        """Return the queries for IO that got no answer while other resources were read."""
        has_others = any(_is_of_nodes(name) and name not in _IO_QUERIES for name in self.tables)
        return [name for name in _IO_QUERIES if has_others and self.has_failed(name)]

    def grid(self, name: str, *, stale_after: float) -> Grid:
        age = queries.age_name(name, self.texts)
        ages = None
        if age is not None:
            ages = Ages(table=self.tables.get(age), stale_after=stale_after)
        if name not in self.tables:
            # A failed query with an age query stays verified: its nodes count as uncovered, as with stale values.
            return Grid.empty(len(self.times), verified=ages is not None)
        grid = grid_of(self.tables[name], ages)
        return _carried(grid, *self.carried[name]) if name in self.carried else grid


def _carried(grid: Grid, seconds: float, exempt: Collection[str]) -> Grid:
    """Return a grid whose newest values were read some seconds ago. They stay as fresh as they were then."""
    carried = np.full((len(grid.objects), 1), seconds)
    carried[[grid.row[name] for name in exempt if name in grid.row]] = 0.0
    grid.ages[:, -1:] += carried
    return replace(grid, carried=carried)


def _is_of_nodes(name: str) -> bool:
    return not name.startswith("slo/") and name.rpartition(".")[2] in NODE_FIELDS


def _expected(name: str, inventory: Inventory) -> bool:
    """Return whether a query should return series.

    An objective query may return none if the service is idle, and so may a query for pods that have left their nodes,
    or for moments before Prometheus started. Page cache is optional. If the inventory does not list pods, they are
    assumed to exist whenever nodes do.
    """
    if name.startswith("slo/") or name.endswith(TRACES) or queries.is_history(name) or queries.is_optional(name):
        return False
    of_pods = name.rpartition(".")[2] in _OF_PODS and inventory.pods is not None
    return bool(inventory.nodes) and (not of_pods or bool(inventory.pods))

"""Arrays with an element for each node. Unlike a snapshot's, they follow single changes without being rebuilt."""

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Hashable, Iterable, Mapping
from dataclasses import dataclass, field
from functools import lru_cache
from itertools import chain, repeat
from typing import Final

import numpy as np
from numpy.typing import NDArray

from policies.feasibility.occupancy import Counts, Mask
from policies.values.cluster import Node, Taint
from policies.values.index import labels_key
from policies.values.pods import Pod, PodTerm
from policies.values.resources import NodeSelectorTerm, Operator, Requirement

_MOST_COLUMNS: Final = 128
_MOST_GROUPS: Final = 500  # matching more would slow the filter down
_ABSENT: Final = Node(name="", ready=False)
_NAME: Final = ""  # the key for a node's name, which no label has


@dataclass(slots=True, eq=False)
class _Group:
    """Pods of one namespace with equal labels, counted by row."""

    namespace: str
    labels: Mapping[str, str]
    rows: Counter[int] = field(default_factory=Counter)


class NodeColumns:
    """Nodes and their pods, by row. Row 0 stands for any unknown node. Not thread-safe.

    Rows are not used again, so the owner builds a new instance once this one `is_full`.
    """

    def __init__(self, nodes: Mapping[str, Node], pods: Collection[Pod]) -> None:
        spare = 100 + len(nodes) // 4 + len({pod.node for pod in pods} - nodes.keys())  # pods can outlast their node
        self.nodes = [_ABSENT, *nodes.values(), *repeat(_ABSENT, spare)]
        self.row = {name: row for row, name in enumerate(nodes, 1)}
        self.requested = defaultdict[str, NDArray[np.float64]](lambda: np.zeros(len(self.nodes)))
        self._columns: dict[Hashable, tuple[Callable[[Node], int], Counts]] = {}
        self._values: dict[str, dict[str | None, int]] = {}
        self._pods: dict[str, Pod] = {}
        self._groups: dict[object, _Group] = {}
        self._tagged: dict[Hashable, set[_Group]] = {}
        for pod in pods:
            self.set_pod(pod.uid, pod)

    @property
    def is_full(self) -> bool:
        return len(self.row) + 1 == len(self.nodes)

    def _row_for(self, name: str) -> int:
        return self.row.get(name) or (0 if self.is_full else self.row.setdefault(name, len(self.row) + 1))

    def set_node(self, name: str, node: Node | None) -> None:
        """Add, change or remove a node."""
        if row := self._row_for(name):
            self.nodes[row] = node or _ABSENT
            for value_of, column in self._columns.values():
                column[row] = value_of(self.nodes[row])

    def set_pod(self, uid: str, pod: Pod | None) -> None:
        """Add, change or remove a pod that has a node."""
        old = self._pods.pop(uid, None)
        if pod is not None:
            self._pods[uid] = pod
            if old is not None and (old.node, old.labels, old.requests) == (pod.node, pod.labels, pod.requests):
                return
            self._count(pod, 1)
        if old is not None:
            self._count(old, -1)

    def _count(self, pod: Pod, sign: int) -> None:
        row = self._row_for(pod.node or "")
        key = labels_key(pod)
        for resource, amount in pod.requests.amounts.items():
            self.requested[resource][row] += sign * amount
        if (group := self._groups.get(key)) is None:
            group = self._groups[key] = _Group(pod.namespace, pod.labels)
            for tag in (None, pod.namespace, *pod.labels.items()):
                self._tagged.setdefault(tag, set()).add(group)
        group.rows[row] += sign
        if not group.rows[row]:
            del group.rows[row]
        if not group.rows:
            del self._groups[key]
            for tag in (None, pod.namespace, *pod.labels.items()):
                self._tagged[tag].remove(group)
                if not self._tagged[tag]:
                    del self._tagged[tag]

    def column(self, key: Hashable, value_of: Callable[[Node], int]) -> Counts:
        """Return a value for each node, which is kept up to date under `key`. The result must not be changed."""
        found = self._columns.pop(key, None) or (value_of, np.fromiter(map(value_of, self.nodes), np.int64))
        self._columns[key] = found
        if len(self._columns) > _MOST_COLUMNS:
            del self._columns[next(iter(self._columns))]
        return found[1]

    def by_taints(self, key: Hashable, value_of: Callable[[tuple[Taint, ...]], int]) -> Counts:
        """Return a column that depends only on taints, which most nodes have in common."""
        cached: Callable[[tuple[Taint, ...]], int] = value_of if key in self._columns else lru_cache(value_of)
        return self.column(key, lambda node: cached(node.taints))

    def allocatable(self, resource: str) -> Counts:
        return self.column(("allocatable", resource), lambda node: node.allocatable[resource])

    def domains(self, key: str) -> Counts:
        """Return a number for each node's value of a label, or 0 if it has none."""
        values = self._values.setdefault(key, {None: 0})
        return self.column(
            key, lambda node: values.setdefault(node.name if key == _NAME else node.labels.get(key), len(values))
        )

    def count_domains(self, key: str) -> int:
        """Return how many values a label has had."""
        self.domains(key)
        return len(self._values[key]) - 1

    def named(self, names: Iterable[str]) -> Mask:
        mask = np.zeros(len(self.nodes), np.bool_)
        mask[np.fromiter(map(self.row.get, names, repeat(0)), np.intp)] = True
        return mask

    def meeting(self, term: NodeSelectorTerm) -> Mask:
        mask = np.full(len(self.nodes), bool(term.expressions or term.fields))
        for requirement in term.expressions:
            mask &= self._meeting(requirement.key, requirement)
        for requirement in term.fields:
            mask &= self._meeting(_NAME, requirement)
        return mask

    def _meeting(self, key: str, requirement: Requirement) -> Mask:
        if requirement.operator not in {Operator.IN, Operator.NOT_IN}:
            return self.column(requirement, lambda node: requirement.matches(node.labels)) > 0
        domains = self.domains(key)
        values = self._values[key]
        listed = np.zeros(len(values), np.bool_)
        listed[[values[value] for value in requirement.values if value in values]] = True
        return listed[domains] if requirement.operator is Operator.IN else ~listed[domains]

    def matching(self, term: PodTerm) -> list[Counter[int]]:
        """Return counts by row of the pods that a term matches, or none if the search would be slow.

        The labels of namespaces are unknown here, so a selector of namespaces selects all.
        """
        if (selector := term.selector) is None:
            return []
        anywhere = term.namespace_selector is not None
        ways: list[Iterable[Hashable]] = [[None] if anywhere else term.namespaces]
        ways += (
            zip(repeat(requirement.key), {*requirement.values})
            for requirement in selector.requirements
            if requirement.operator is Operator.IN
        )
        found = ([self._tagged.get(tag, ()) for tag in tags] for tags in ways)
        shortest = min(found, key=lambda sets: sum(map(len, sets)))
        if sum(map(len, shortest)) > _MOST_GROUPS:
            return []
        groups = (group for group in chain.from_iterable(shortest) if anywhere or group.namespace in term.namespaces)
        return [group.rows for group in groups if selector.matches(group.labels)]

    def in_domain(self, term: PodTerm, *, on: Mask | bool = True) -> Counts:
        """Count the pods that a term matches in each node's domain, if they are `on` these nodes."""
        domains = self.domains(term.topology_key)
        counts = np.bincount(domains, self._total(self.matching(term)) * on).astype(np.int64)
        counts[0] = 0
        return counts[domains]

    def siblings(self, pod: Pod) -> Counts:
        """Count the pods on each node that have the namespace and labels of this one."""
        group = self._groups.get(labels_key(pod))
        return self._total([group.rows] if group else [])

    def _total(self, counts: list[Counter[int]]) -> Counts:
        rows = np.fromiter(chain.from_iterable(counts), np.intp)
        pods = np.fromiter(chain.from_iterable(count.values() for count in counts), np.float64)
        return np.bincount(rows, pods, len(self.nodes)).astype(np.int64)

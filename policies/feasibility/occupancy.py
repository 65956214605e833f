"""What occupies each node: pods, their requests and their attached volumes, indexed for the filters."""

from collections import defaultdict
from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Mapping
from copy import copy
from dataclasses import dataclass, replace
from functools import cached_property, partial
from itertools import chain, filterfalse, repeat, starmap
from operator import attrgetter, is_
from typing import Any, Final, NamedTuple, cast

import numpy as np
from numpy.typing import NDArray

from policies.feasibility.attachments import AttachedVolumes, attached_volumes
from policies.values.cluster import NAMESPACES, Cluster, Node, Taint
from policies.values.grouping import group_by
from policies.values.index import ClusterIndex, PodGroup, labels_key
from policies.values.indexer import changed_keys, derive
from policies.values.pods import Pod, PodTerm
from policies.values.resources import Label, LabelSelector, Operator

type Mask = NDArray[np.bool_]
type Codes = NDArray[np.intp]
Counts = NDArray[np.int64]
Amounts = NDArray[np.int64]
type _LabelGroup = list[Pod]  # pods of one namespace with equal labels: a term matches all of them or none


_LARGEST_AMOUNT: Final = 2**62
_MOST_MEMOS: Final = 512


class NodeRows:
    """The nodes sorted by name, as rows of arrays, so that filters can work on boolean masks instead of looping.

    Snapshots and threads share an instance until a node changes.
    """

    def __init__(self, nodes: Mapping[str, Node]) -> None:
        self.nodes = tuple(nodes[name] for name in sorted(nodes))
        self.row = {node.name: row for row, node in enumerate(self.nodes)}
        self._codes: dict[str, Codes] = {}
        self._memos: dict[Hashable, Any] = {}
        self._totals: tuple[Mapping[str, Mapping[str, int]], Mapping[str, Amounts]] = {}, {}

    def memo[Item](self, key: Hashable, compute: Callable[[], Item]) -> Item:
        """Return a value that depends only on the nodes and on `key`. It must not be changed."""
        if (found := self._memos.get(key)) is None:
            if len(self._memos) >= _MOST_MEMOS:
                self._memos = {}
            found = self._memos[key] = compute()
        return cast("Item", found)

    def last[Item](self, key: Hashable, inputs: tuple[object, ...], compute: Callable[[], Item]) -> Item:
        """Like `memo`, for a value that also depends on `inputs`. It is kept only while they are the same objects."""
        known = self._memos.get(key)
        if known is None or not all(map(is_, known[0], inputs, strict=False)):
            known = self._memos[key] = inputs, compute()
        return cast("Item", known[1])

    def places_in(self, table: Mapping[str, int]) -> Codes:
        """Return each node's row in another table, or -1."""
        return np.fromiter(map(table.get, self.row, repeat(-1)), np.intp, len(self.row))

    def totals(self, by_node: Mapping[str, Mapping[str, int]]) -> Mapping[str, Amounts]:
        """Return amounts by node as an array for each resource. Only rows that differ from the last call are filled."""
        before, known = self._totals
        totals = defaultdict[str, Amounts](lambda: np.zeros(len(self.nodes), np.int64))
        totals.update({resource: amounts.copy() for resource, amounts in known.items()})
        for node in chain(changed_keys(by_node, before), filterfalse(by_node.__contains__, before)):
            if (row := self.row.get(node)) is not None:
                for resource, amount in {**dict.fromkeys(before.get(node, ()), 0), **by_node.get(node, {})}.items():
                    totals[resource][row] = min(amount, _LARGEST_AMOUNT)
        self._totals = by_node, dict(totals)
        return dict(totals)

    def in_order(self, groups: Iterable[PodGroup]) -> list[list[Pod]]:
        """Return each group's pods on these nodes, by node. The groups are in the order of their first pods."""
        by_node = attrgetter("node")
        known = (sorted([pod for pod in group.pods.values() if pod.node in self.row], key=by_node) for group in groups)
        return sorted(filter(None, known), key=lambda pods: by_node(pods[0]))

    @cached_property
    def tainted(self) -> Mapping[Taint, Mask]:
        """The mask of the nodes with each taint, by key, value and effect."""
        taints = {taint for node in self.nodes for taint in node.taints}
        ordered = sorted(taints, key=lambda taint: (taint.key, taint.value, taint.effect))
        return {taint: self.where(partial(_has_taint, taint=taint)) for taint in ordered}

    def where(self, test: Callable[[Node], object]) -> Mask:
        return np.fromiter((bool(test(node)) for node in self.nodes), dtype=np.bool_, count=len(self.nodes))

    def named(self, names: Iterable[str]) -> Mask:
        """Return the mask of the named nodes; unknown names are ignored."""
        mask = np.zeros(len(self.nodes), np.bool_)
        mask[[self.row[name] for name in names if name in self.row]] = True
        return mask

    def codes(self, key: str) -> Codes:
        """Return a number identifying each node's domain for a topology key, or -1 if the node lacks the label."""
        if key not in self._codes:
            numbers: dict[str, int] = {}
            values = (node.labels.get(key) for node in self.nodes)
            codes = [-1 if value is None else numbers.setdefault(value, len(numbers)) for value in values]
            self._codes[key] = np.array(codes, np.intp)
        return self._codes[key]

    def sharing_domain(self, key: str, rows: Iterable[int]) -> Mask:
        """Return a mask of the nodes that share a topology domain with any of the given nodes."""
        codes = self.codes(key)
        # The extra last element absorbs the code -1 (no domain) and is cleared afterwards.
        hit = np.zeros(len(self.nodes) + 1, np.bool_)
        hit[codes[np.fromiter(rows, np.intp)]] = True
        hit[-1] = False
        return hit[codes]


def _has_taint(node: Node, taint: Taint) -> bool:
    return taint in node.taints


def term_matches_pod(term: PodTerm, pod: Pod, cluster: Cluster, *, unknown: bool) -> bool:
    """Return whether an affinity or anti-affinity term matches a pod by namespace and labels.

    `unknown` is returned if the result depends on namespace labels that could not be read.
    """
    if term.selector is None or not term.selector.matches(pod.labels):
        return False
    if pod.namespace in term.namespaces:
        return True
    if term.namespace_selector is None:
        return False
    if not term.namespace_selector.requirements:
        return True
    labels = cluster.namespace_labels.get(pod.namespace)
    if labels is None or NAMESPACES in cluster.unreadable:
        return unknown
    return term.namespace_selector.matches(labels)


@dataclass(frozen=True, slots=True)
class AntiAffinityGroup:
    """A required anti-affinity term and the pods that carry it."""

    term: PodTerm
    pods: list[Pod]


_NO_TERMS: Final[Mapping[PodTerm, AntiAffinityGroup]] = {}


class PodIndex:
    """Bound pods and their anti-affinity terms, indexed by label so that a lookup need not test every pod."""

    def __init__(self, cluster: Cluster, pods: Iterable[Pod]) -> None:
        self._cluster = cluster
        self._groups: dict[object, _LabelGroup] = {}
        self._by_label: dict[Label, list[_LabelGroup]] = {}
        self._by_namespace: dict[str, list[_LabelGroup]] = {}
        self._matches: dict[PodTerm, tuple[Pod, ...]] = {}
        self._anti_affinity: dict[Label | None, dict[PodTerm, AntiAffinityGroup]] = {}
        self._unindexed = list(pods)  # until a term is looked up; most pods have none
        for term, members in _anti_affinity_terms(self._unindexed):
            self._index_term(term, members)

    def add(self, pod: Pod) -> None:
        self._unindexed.append(pod)
        self._matches.clear()
        for term in pod.constraints.anti_affinity:
            self._index_term(term, [pod])

    def remove(self, pod: Pod) -> None:
        self._index_pods()
        _drop(pod, self._groups[labels_key(pod)])
        self._matches.clear()
        for term in pod.constraints.anti_affinity:
            for label in _needed_labels(term.selector) or (None,):
                _drop(pod, self._anti_affinity[label][term].pods)

    def matching(self, term: PodTerm, *, assume_unknown: bool = False) -> tuple[Pod, ...]:
        """Return the pods that a term matches.

        With `assume_unknown`, a namespace whose labels are unknown matches any namespace selector, which is the safe
        assumption for anti-affinity.
        """
        if assume_unknown and term.namespace_selector is not None:
            return self._search(term, unknown=True)
        if term not in self._matches:
            self._matches[term] = self._search(term, unknown=False)
        return self._matches[term]

    def opposing(self, pod: Pod) -> Iterator[AntiAffinityGroup]:
        """Yield the indexed anti-affinity terms that match this pod, or may match it."""
        for label in (None, *pod.labels.items()):
            for opposition in self._oppositions(label):
                if opposition.pods and term_matches_pod(opposition.term, pod, self._cluster, unknown=True):
                    yield opposition

    def _oppositions(self, label: Label | None) -> Iterable[AntiAffinityGroup]:
        return self._anti_affinity.get(label, _NO_TERMS).values()

    def _index_pods(self) -> None:
        for pod in self._unindexed:
            key = labels_key(pod)
            group = self._groups.get(key)
            if group is None:
                group = self._groups[key] = []
                self._by_namespace.setdefault(pod.namespace, []).append(group)
                for label in pod.labels.items():
                    self._by_label.setdefault(label, []).append(group)
            group.append(pod)
        self._unindexed.clear()

    def _index_term(self, term: PodTerm, pods: Iterable[Pod]) -> None:
        for label in _needed_labels(term.selector) or (None,):
            self._anti_affinity.setdefault(label, {}).setdefault(term, AntiAffinityGroup(term, [])).pods.extend(pods)

    def _search(self, term: PodTerm, *, unknown: bool) -> tuple[Pod, ...]:
        self._index_pods()
        shortest = min(self._shortlists(term), key=lambda lists: sum(map(len, lists)))
        candidates = (group for groups in shortest for group in groups if group)
        matched = (group for group in candidates if term_matches_pod(term, group[0], self._cluster, unknown=unknown))
        return tuple(pod for group in matched for pod in group)

    def _shortlists(self, term: PodTerm) -> Iterator[list[Collection[_LabelGroup]]]:
        """Yield several sets of groups, each of which includes all that a term matches.

        A label such as `component=server` can be on most pods, and `app=web` in every namespace.
        """
        if term.selector:
            for requirement in term.selector.requirements:
                if requirement.operator is Operator.IN:
                    values = dict.fromkeys(requirement.values)
                    yield [self._by_label.get((requirement.key, value), ()) for value in values]
        if term.namespace_selector is None:
            yield [self._by_namespace.get(namespace, ()) for namespace in sorted(term.namespaces)]
        yield [self._groups.values()]


class _SnapshotIndex(PodIndex):
    """Looks up a snapshot's pods in the groups that it has taken over, and indexes only the planned ones itself."""

    def __init__(self, view: ClusterIndex, rows: NodeRows, planned: Iterable[Pod]) -> None:
        super().__init__(view.cluster, planned)
        self._view = view
        self._rows = rows
        self._opposed: dict[Label | None, dict[PodTerm, list[Pod]]] = {}
        self._found: dict[tuple[PodTerm, bool], tuple[Pod, ...]] = {}

    def _oppositions(self, label: Label | None) -> Iterable[AntiAffinityGroup]:
        if label not in self._opposed:
            self._opposed[label] = {}
            for pods in self._rows.in_order(self._view.may_oppose(label)):
                for term in pods[0].constraints.anti_affinity:
                    if label in (_needed_labels(term.selector) or (None,)):
                        self._opposed[label].setdefault(term, []).extend(pods)
        found = dict(self._opposed[label])
        for planned in super()._oppositions(label):
            found[planned.term] = [*found.get(planned.term, ()), *planned.pods]
        return starmap(AntiAffinityGroup, found.items())

    def _search(self, term: PodTerm, *, unknown: bool) -> tuple[Pod, ...]:
        if (found := self._found.get((term, unknown))) is None:
            groups = shortlist(term, self._view)
            matched = (
                group for group in groups if term_matches_pod(term, group.example, self._cluster, unknown=unknown)
            )
            found = self._found[term, unknown] = tuple(chain.from_iterable(self._rows.in_order(matched)))
        return found + super()._search(term, unknown=unknown) if self._groups or self._unindexed else found


def shortlist(term: PodTerm, view: ClusterIndex) -> Iterable[PodGroup]:
    """Return few groups of pods with equal labels, among which are all that a term matches."""
    index = view.by_labels
    required = term.selector.requirements if term.selector else ()
    ways: list[Collection[Hashable]] = [
        [(requirement.key, value) for value in requirement.values]
        for requirement in required
        if requirement.operator is Operator.IN
    ]
    if term.namespace_selector is None:
        ways.append(sorted(term.namespaces))
    if not ways:
        return index.groups.values()
    return index.tagged(min(ways, key=lambda tags: sum([len(index.keys_by_tag.get(tag, ())) for tag in tags])))


def _drop(pod: Pod, pods: list[Pod]) -> None:
    del pods[next(place for place, listed in enumerate(pods) if listed.uid == pod.uid)]


def _needed_labels(selector: LabelSelector | None) -> tuple[Label, ...]:
    return () if selector is None else selector.needed()


def _anti_affinity_terms(pods: Iterable[Pod]) -> Iterator[tuple[PodTerm, tuple[Pod, ...]]]:
    """Yield each pod template's anti-affinity terms once, together with the pods that share them."""
    repelling = (pod for pod in pods if pod.constraints.anti_affinity)
    for members in group_by(repelling, lambda pod: id(pod.constraints)).values():
        for term in members[0].constraints.anti_affinity:
            yield term, members


class _StayingPods(NamedTuple):
    """The UIDs and node rows of those `matches` that stayed while so many pods were `leaving`."""

    matches: tuple[Pod, ...]
    leaving: int
    uids: NDArray[np.object_]
    rows: NDArray[np.intp]


class Occupancy:
    """The pods and free resources of each node, planned moves included; computed lazily.

    A mutable working copy for one decision. `place` takes resources and nothing frees them: a victim holds its
    resources until it is gone. If they counted as free earlier, the next pod could be evicted for room that does not
    exist.
    """

    def __init__(self, view: ClusterIndex, *, ignored: frozenset[str] = frozenset()) -> None:
        self.view = view
        self.ignored = ignored  # resources that the fit check leaves out
        self.rows = derive(view.cluster.nodes, NodeRows)
        self._planned: dict[str, list[Pod]] = {}
        self._leaving: set[str] = set()
        self._free: dict[str, Amounts] = {}
        self._sums: dict[Hashable, tuple[Callable[[Pod], int], Amounts]] = {}
        self._masks: dict[Hashable, Mask] = {}
        self._staying: dict[PodTerm, _StayingPods] = {}

    @property
    def cluster(self) -> Cluster:
        return self.view.cluster

    def place(self, pod: Pod, node: str) -> None:
        """Reserve room on a node for the expected replacement of a pod."""
        coming = replace(pod, uid=f"{pod.uid}+", node=node, terminating=False)
        self._planned.setdefault(node, []).append(coming)
        for resource, left in self._free.items():
            left[self.rows.row[node]] -= coming.requests[resource]
        for amount_of, sums in self._sums.values():
            sums[self.rows.row[node]] += amount_of(coming)
        if "crowd" in self.__dict__:
            self.crowd.add(coming)
        if "attached" in self.__dict__:
            self.attached.add_alike(self.rows.row[node], coming)

    def vacated_by(self, pods: Iterable[Pod]) -> Occupancy:
        """Return a read-only copy in which the resources requested by these bound pods are free.

        The pods still count for everything else, such as affinity and host ports.
        """
        used = {resource: amounts.copy() for resource, amounts in self._used.items()}
        for pod in pods:
            if pod.node in self.rows.row:
                for resource, amount in pod.requests.amounts.items():
                    used[resource][self.row_of(pod)] -= amount
        vacated = copy(self)
        vacated.__dict__ |= {"_used": used, "_free": {}}
        return vacated

    def without(self, uids: Collection[str]) -> Occupancy:
        """Return a read-only view in which these pods are leaving too. It is valid until this occupancy changes."""
        if not uids:
            return self
        view = copy(self)
        view.__dict__ |= {
            "_leaving": self._leaving.union(uids),
            "crowd": self.crowd,
            "_used": self._used,
            "_staying": {},
        }
        return view

    def leave(self, pod: Pod) -> None:
        """Mark a pod as leaving. It keeps its resources, but no longer counts for pod affinity or spread."""
        self._leaving.add(pod.uid)

    @property
    def leaving(self) -> frozenset[str]:
        """The UIDs of the pods that are marked as leaving."""
        return frozenset(self._leaving)

    def stays(self, pod: Pod) -> bool:
        return not pod.terminating and pod.uid not in self._leaving

    def staying_rows(self, term: PodTerm, *, besides: Pod) -> NDArray[np.intp]:
        """Return the node's row for each other pod that matches a term and stays. Replicas share the search."""
        matches = self.crowd.matching(term)
        found = self._staying.get(term)
        if found is None or found.matches is not matches or found.leaving != len(self._leaving):
            pods = [*filter(self.stays, matches)]
            uids = np.array([pod.uid for pod in pods], object)
            rows = np.fromiter(map(self.row_of, pods), np.intp)
            found = self._staying[term] = _StayingPods(matches, len(self._leaving), uids, rows)
        return found.rows[np.flatnonzero(found.uids != besides.uid)]

    def on(self, node: str) -> Iterator[Pod]:
        """Return the pods that take room on a node, the planned ones included."""
        yield from self.view.pods_on.get(node, ())
        yield from self._planned.get(node, ())

    def planned_pods(self) -> Iterator[Pod]:
        """Yield the expected replacements for which `place` has reserved room."""
        return (pod for pods in self._planned.values() for pod in pods)

    def row_of(self, pod: Pod) -> int:
        return self.rows.row[pod.node or ""]

    @cached_property
    def crowd(self) -> PodIndex:
        """The index of all pods on known nodes."""
        planned = (pod for pod in self.planned_pods() if pod.node in self.rows.row)
        return _SnapshotIndex(self.view, self.rows, planned)

    @property
    def is_untouched(self) -> bool:
        return not (self._planned or self._leaving)

    @cached_property
    def attached(self) -> AttachedVolumes:
        """The volumes attached to each node, those of planned pods included."""
        attached = AttachedVolumes(self.rows.nodes, self.cluster)
        for row, node in enumerate(self.rows.nodes):
            for pod in self.view.pods_on.get(node.name, ()):
                attached.add(row, pod)
            for pod in self._planned.get(node.name, ()):
                attached.add_alike(row, pod)
        for name, volume in attached_volumes(self.cluster):
            if name in self.rows.row:
                attached.add_lingering(self.rows.row[name], volume)
        return attached

    def allocatable(self, resource: str) -> Amounts:
        """Return each node's allocatable amount of a resource. The result must not be changed."""
        amounts = (node.allocatable[resource] for node in self.rows.nodes)
        return self.rows.memo(("allocatable", resource), lambda: np.fromiter(amounts, np.int64))

    def free(self, resource: str) -> Amounts:
        """Return each node's unrequested amount of a resource, which is negative if the node is overcommitted."""
        if resource not in self._free:
            room = self.allocatable(resource)
            self._free[resource] = room - np.array(self._used.get(resource, 0), np.int64) - self.planned(resource)
        return self._free[resource]

    def planned(self, resource: str) -> Amounts:
        """Return how much of a resource planned moves take on each node."""
        return self.planned_sum(resource, lambda pod: pod.requests[resource])

    def planned_sum(self, key: Hashable, amount_of: Callable[[Pod], int]) -> Amounts:
        """Return the sum of an amount over the planned pods of each node. It is kept up to date under `key`."""
        if key not in self._sums:
            sums = np.zeros(len(self.rows.nodes), np.int64)
            for node in self._planned.keys() & self.rows.row.keys():
                sums[self.rows.row[node]] = sum(map(amount_of, self._planned[node]))
            self._sums[key] = amount_of, sums
        return self._sums[key][1].copy()

    @cached_property
    def _used(self) -> Mapping[str, Amounts]:
        """The total requests on each node, by resource."""
        return self.rows.totals(self.view.requested_on)

    def mask(self, key: Hashable, make: Callable[[], Mask]) -> Mask:
        """Return a node mask, cached under `key`. The mask must not depend on pods."""
        if key not in self._masks:
            self._masks[key] = make()
        return self._masks[key]

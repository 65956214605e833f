"""Decides whether a pod is within a rule's own scope."""

import math
from collections.abc import Callable, Iterator

from policies.model.rules.base import OwnerKinds, RuleNamespaces, RuleScope
from policies.scope import SYSTEM_CRITICAL, SYSTEM_PRIORITY
from policies.values.cluster import NAMESPACES
from policies.values.index import ClusterIndex
from policies.values.pods import Pod

type _Test = Callable[[Pod], object]


class CompiledRuleScope:
    """A rule's scope, prepared for matching the pods of one snapshot. Unset fields cost nothing."""

    def __init__(self, scope: RuleScope, view: ClusterIndex) -> None:
        self._scope = scope
        self._view = view
        self._tests = (*self._selectors(), *self._protections())

    @staticmethod
    def of(scope: RuleScope, view: ClusterIndex) -> CompiledRuleScope:

        def build() -> CompiledRuleScope:
            # With `view` itself, the two would refer to each other, and keep the snapshot until a garbage collection.
            return CompiledRuleScope(scope, ClusterIndex(view.cluster, ()))

        # The cached value keeps `scope` alive, so its id is not reused.
        return view.memo((CompiledRuleScope, id(scope)), build)

    def excluded_by(self, pod: Pod) -> str | None:
        """Return the field of the scope that excludes a pod, or None if the pod is in scope."""
        for field, test in self._tests:
            if not test(pod):
                return field
        return None

    def _selectors(self) -> Iterator[tuple[str, _Test]]:
        scope = self._scope
        nodes = self._view.cluster.nodes
        if scope.namespaces.include or scope.namespaces.exclude:
            yield "namespaces", lambda pod: _admits(scope.namespaces, {pod.namespace})
        if (by_namespace := scope.namespace_selector.compiled()).requirements:
            known = {} if NAMESPACES in self._view.cluster.unreadable else self._view.cluster.namespace_labels
            namespaces = {name for name, labels in known.items() if by_namespace.matches(labels)}
            yield "namespaceSelector", lambda pod: pod.namespace in namespaces
        if (by_pod := scope.pod_selector.compiled()).requirements:
            yield "podSelector", lambda pod: by_pod.matches(pod.labels)
        if (by_node := scope.node_selector.compiled()).requirements:
            names = {name for name, node in nodes.items() if by_node.matches(node.labels)}
            yield "nodeSelector", lambda pod: pod.node in names
        if scope.owner_kinds.include or scope.owner_kinds.exclude:
            yield "ownerKinds", lambda pod: _admits(scope.owner_kinds, self._owner_kinds(pod))

    def _protections(self) -> Iterator[tuple[str, _Test]]:
        scope = self._scope
        view = self._view
        if (below := scope.priority_below) is not None:
            threshold = below if isinstance(below, int) else self._priority_of(below)
            yield "priorityBelow", lambda pod: pod.priority < threshold
        if scope.min_replicas > 1:
            yield "minReplicas", lambda pod: self._count_replicas(pod) >= scope.min_replicas
        if scope.min_pod_age:
            latest = view.cluster.now - scope.min_pod_age
            yield "minPodAge", lambda pod: pod.started_at is not None and pod.started_at <= latest
        if scope.only_with_pdb:
            yield "onlyWithPdb", view.pdbs_of

    def _owner_kinds(self, pod: Pod) -> set[str]:
        owners = (pod.owner, self._view.cluster.workload_of.get(pod.uid))
        return {owner.kind.partition(".")[0] for owner in owners if owner is not None}

    def _count_replicas(self, pod: Pod) -> int:
        """Count the workload's live pods. A surge's replacement and its detached pod count as one."""
        ref = self._view.cluster.workload_of.get(pod.uid)
        if ref is None:
            return 1
        return self._view.memo(
            ("replicas", ref),
            lambda: sum(not sibling.terminating and sibling.detached is None for sibling in self._view.pods_in(ref)),
        )

    def _priority_of(self, priority_class: str) -> float:
        """Return a PriorityClass's value as its pods show it, which needs no permission to read the class."""
        if priority_class in SYSTEM_CRITICAL:
            return SYSTEM_PRIORITY
        pods = self._view.cluster.pods.values()
        return min((pod.priority for pod in pods if pod.priority_class == priority_class), default=-math.inf)


def _admits(lists: RuleNamespaces | OwnerKinds, names: set[str]) -> bool:
    return names.isdisjoint(lists.exclude) and not (lists.include and names.isdisjoint(lists.include))

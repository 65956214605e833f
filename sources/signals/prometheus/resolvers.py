"""Chooses how the series of each query are matched to nodes, pods or workloads."""

from policies.model.policy import Policy
from sources.signals import queries
from sources.signals.grids import NameResolver, NamespacedResolver, NodeNameResolver
from sources.signals.reader import Inventory


class NameResolvers:
    """The name resolver for each query of one batch."""

    def __init__(self, policy: Policy, inventory: Inventory, *, nodes: NodeNameResolver | None = None) -> None:
        signals = policy.signals
        self.inventory = inventory
        self._nodes = nodes or NodeNameResolver(inventory.nodes, signals.node_label)
        self._pods = NamespacedResolver(
            "pod", inventory.pods, namespaces=signals.namespace_label, names=signals.pod_label
        )
        self._workloads = NamespacedResolver(
            "workload", None, namespaces=signals.namespace_label, names=signals.workload_label
        )
        summed = (name for name, signal in signals.resources.items() if signal.node_per == "allocatable")
        self._summed = {f"{name}.{field}" for name in summed for field in ("node", "cache", "age")}
        self._by_workload = {queries.slo_name(slo.name) for slo in policy.slos if slo.per == "workload"}

    def merges(self, name: str) -> bool:
        """Return whether a query may have several series for one node, as sums over pods do if cAdvisor runs twice."""
        return name in self._summed

    def of(self, name: str) -> NameResolver:
        if name.startswith("slo/"):
            return self._workloads if name.removesuffix(".age") in self._by_workload else self._pods
        field = name.rpartition(".")[2]
        if field in {"workload", "history"}:
            return self._workloads
        return self._pods if field in {"pod", "pod_age"} else self._nodes

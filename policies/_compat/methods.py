"""Released methods that Bayplan itself no longer uses. They are added to their classes as these are loaded."""

# ruff: noqa: ANN401  # the types are of higher layers, which this one must not import

import importlib
import warnings
from collections import Counter
from dataclasses import replace
from types import ModuleType
from typing import Any


def add_retired_methods(module: ModuleType) -> None:
    """Adapt the classes of a module that has just been loaded."""
    if module.__name__ == "policies.eviction.known_load":
        module.KnownLoad.context = _context
    elif module.__name__ == "policies.eviction.context":
        module.EvictionContext.crowded_nodes = _crowded_nodes
    elif module.__name__ == "descheduler.moves.surge.runner":
        module.SurgeRunner.inform = _inform
    elif module.__name__ == "sources.signals.slo.latency_queries":
        module.PodMetric.last_bound = _last_bound


def _context(self: Any, cluster: Any, ledger: Any, policy: Any, *, own_namespace: str, observing: bool) -> Any:
    warnings.warn("KnownLoad.context is now policies.eviction.context.live_context", DeprecationWarning, stacklevel=2)
    build = importlib.import_module("policies.eviction.context").preview_context
    return build(cluster, policy, own_namespace=own_namespace, observing=observing, records=ledger.records, load=self)


def _crowded_nodes(self: Any, candidate: Any) -> list[str]:
    message = "EvictionContext.crowded_nodes is now policies.eviction.spreading.spread_of"
    warnings.warn(message, DeprecationWarning, stacklevel=2)
    replicas = Counter(pod.node or "" for pod in self.siblings(candidate))
    return [node for node, count in replicas.items() if count > replicas[candidate.node]]


def _inform(self: Any, context: Any) -> Any:
    warnings.warn("SurgeRunner.inform is now the argument `lookups` of live_context", DeprecationWarning, stacklevel=2)
    return replace(context, surge_obstacle=self.obstacle, autoscaler_of=self.find_autoscaler)


def _last_bound(self: Any, pods: Any) -> str:
    warnings.warn("PodMetric.last_bound is now PodMetric.buckets, with all bounds", DeprecationWarning, stacklevel=2)
    count = f"count by ({self._by}, le)"
    above_all = self._select("{}", pods, 'le="+Inf"')
    every_bucket = self._select("{}", pods)
    return f"histogram_quantile(0.5, {count} ({above_all}) or 0 * {count} ({every_bucket}))"

"""Counts how much of a rolling eviction limit each workload, namespace or node has used.

The caller decides which records to count (see `EvictionContext.counts`).
"""

from collections.abc import Iterable
from typing import TypeAlias

from policies.model.eviction import Limit
from policies.values.cluster import WorkloadRef
from policies.values.evictions import EvictionRecord

LimitKey: TypeAlias = WorkloadRef | str | None
"""What a limit is counted by: a workload, the name of a namespace or node, or None for the cluster."""


def limit_key(limit: Limit, *, workload: WorkloadRef | None, namespace: str, node: str) -> LimitKey:
    """Return the key under which a limit counts an eviction."""
    match limit.scope:
        case "workload":
            return workload
        case "namespace":
            return namespace
        case "node":
            return node
    return None


def limit_usage(limit: Limit, records: Iterable[EvictionRecord], *, now: float) -> dict[LimitKey, list[float]]:
    """Return the times of the records in a limit's window, grouped by `limit_key`.

    A record exactly one window old is excluded; one dated in the future (clock skew) is included.
    """
    usage: dict[LimitKey, list[float]] = {}
    for record in records:
        if record.at > now - limit.window:
            key = limit_key(limit, workload=record.workload, namespace=record.namespace, node=record.node)
            usage.setdefault(key, []).append(record.at)
    return usage


def frees_at(limit: Limit, times: Iterable[float]) -> float | None:
    """Return the time at which an exhausted limit will allow the next eviction.

    Return None if the limit is not exhausted, or if it allows no evictions at all.
    """
    used = sorted(times)
    return used[-limit.max] + limit.window if 0 < limit.max <= len(used) else None

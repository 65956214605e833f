"""Decides which nodes Bayplan ignores.

These nodes are not scored, are never the source or destination of a move, and do not count in percentages of nodes.
Only `signals.minCoverage` may count those that are left out for their kind.
"""

from collections.abc import Container, Mapping
from typing import Final

import numpy as np

from policies.model.policy import Policy
from policies.values.cluster import Node
from policies.values.signals import Freshness, SignalHistory

EXCLUDED: Final = "matches scope.excludeNodes"
_FARGATE: Final = "eks.amazonaws.com/compute-type", "fargate"
_VIRTUAL: Final = "type", "virtual-kubelet"
_WINDOWS: Final = "kubernetes.io/os", "windows"
_VIRTUAL_TAINT: Final = "virtual-kubelet.io/provider"
KIND_MARKS: Final = frozenset({*_FARGATE, *_VIRTUAL, *_WINDOWS, _VIRTUAL_TAINT})


def unmeasurable_kind(node: Node) -> str | None:
    """Return "Fargate", "virtual-kubelet" or "Windows" for a node of that kind, otherwise None.

    The usual metrics exporters cannot run on these nodes.
    """
    labels = node.labels.items()
    if _FARGATE in labels:
        return "Fargate"
    if _VIRTUAL in labels or (node.taints and any(one.key == _VIRTUAL_TAINT for one in node.taints)):
        return "virtual-kubelet"
    return "Windows" if _WINDOWS in labels else None


def excluded_nodes(nodes: Mapping[str, Node], policy: Policy) -> dict[str, str]:
    """Return the nodes that the policy leaves out by selector, each with the reason."""
    selectors = [one.compiled() for one in policy.scope.exclude_nodes]
    return {name: EXCLUDED for one in selectors for name, node in nodes.items() if one.matches(node.labels)}


def left_out_nodes(nodes: Mapping[str, Node], policy: Policy, *, measured: Container[str] = ()) -> dict[str, str]:
    """Return the nodes that Bayplan ignores, each with the reason.

    These are the nodes that the policy excludes, and Fargate, virtual-kubelet or Windows nodes that are not in
    `measured`. Nodes of those three kinds are not ignored if the policy defines no resource signals. Nor are they
    ignored if that would leave no Ready node, because this indicates a metrics outage, which must stay visible.
    """
    excluded = excluded_nodes(nodes, policy)
    if not policy.signals.resources:
        return excluded
    unmeasured = {
        name: f"{kind} node without series"
        for name, node in nodes.items()
        if (kind := unmeasurable_kind(node)) and name not in measured
    }
    left_out = unmeasured | excluded
    return left_out if any(node.ready and name not in left_out for name, node in nodes.items()) else excluded


def nodes_with_series(history: SignalHistory) -> frozenset[str]:
    """Return the nodes that have a value, even a stale one, for every resource in the latest evaluation.

    A resource with no value on any node is ignored: its query has failed, which says nothing about the nodes.
    """
    found = []
    for readings in history.resources.values():
        grid = readings.node
        present = np.flatnonzero((grid.states[:, -1:] != Freshness.MISSING).any(axis=1)).tolist()
        if present:
            found.append(frozenset(map(grid.objects.__getitem__, present)))
    return frozenset.intersection(*found) if found else frozenset()

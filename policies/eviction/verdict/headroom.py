"""Whether a node keeps its headroom with a pod. Rules, swaps, plans, consolidation and the extender all ask here."""

import math
from collections.abc import Mapping
from typing import TypeVar

import numpy as np

from policies.model.policy import Policy
from policies.scoring.resource_scores import Flags, below, capacity
from policies.values.cluster import Node
from policies.values.evictions import EvictionRecord
from policies.values.resources import MEMORY
from policies.values.signals import Floats

_Score = TypeVar("_Score", float, Floats)


def spare_load(score: _Score, policy: Policy) -> _Score:
    """Return the share of a resource that a node can still take at this score. A solver packs by it."""
    return 1.0 - policy.buoyancy.filter_below - score


def lacks_headroom(
    scores: Mapping[str, Floats | float],
    added: Mapping[str, Floats | float],
    policy: Policy,
    *,
    freed: Mapping[str, float] | None = None,
    only_rising: bool = False,
) -> Flags:
    """Return whether a node, or each of many, would be left without its headroom. A score of NaN refuses nothing.

    `freed` is the load of pods that make way, but may still run when the new one starts: the node's memory must hold
    them all. With `only_rising`, a resource may stay above the limit if the exchange does not raise it.
    """
    lacking = np.asarray(a=False)
    for name, score in scores.items():
        more, less = added.get(name, 0.0), freed.get(name, 0.0) if freed else 0.0
        short = below(spare_load(np.asarray(score + more - less), policy), 0.0)
        lacking = lacking | (short & (more > less) if only_rising else short)
        if name == MEMORY and less:
            lacking = lacking | (score + more > 1.0)
    return lacking


def load_moved_to(target: Node, record: EvictionRecord, nodes: Mapping[str, Node]) -> dict[str, float]:
    """Return the measured load of an evicted pod as shares of another node."""
    source, shares = nodes.get(record.node, target), {}
    for name, score in record.pod_scores.items():
        ratio = capacity(source.allocatable, name) / capacity(target.allocatable, name)
        shares[name] = score * ratio if math.isfinite(ratio) else score
    return shares

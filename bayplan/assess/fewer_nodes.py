"""Which nodes could be emptied, at the highest use that each has had."""

import math
import threading
from typing import Final

import numpy as np

from bayplan.options import DEFAULT_NAMESPACE
from descheduler.consolidation.dry_run import consolidate_snapshot
from policies.model.policy import Policy
from policies.values.cluster import Cluster
from policies.values.consolidation import Consolidation
from policies.values.resources import CPU
from policies.values.signals import Confidence, NodeStanding
from sources.signals.past_use import NodeUse
from sources.snapshots.snapshot import Snapshot

_TIME_LIMIT: Final = 2.0  # seconds; `plan solve --consolidate` searches for longer


def find_fewer_nodes(
    cluster: Cluster, policy: Policy, use: NodeUse | None, *, namespace: str = DEFAULT_NAMESPACE, enrolled: bool = True
) -> Consolidation:
    """Return the nodes that could go; with `enrolled`, as if all namespaces were. Without `use`, requests count."""
    snapshot = Snapshot(cluster=cluster, standings={} if use is None else peak_standings(use, policy))
    hurried = policy.model_copy(update={"plan": policy.plan.model_copy(update={"time_limit": _TIME_LIMIT})})
    return consolidate_snapshot(snapshot, hurried, own_namespace=namespace, stop=threading.Event(), enrolled=enrolled)


def peak_standings(use: NodeUse, policy: Policy) -> dict[str, NodeStanding]:
    """Score each measured node by its highest use that lasted for two samples, or by its only sample."""
    peaks = {}
    for resource, shares in use.shares.items():
        lasting = np.fmin(shares[:-1], shares[1:]) if len(shares) > 1 else shares
        signal = policy.signals.resources.get(resource)
        full = signal.full if signal is not None and signal.additive else 1.0  # else its score is no share of use
        peaks[resource] = (np.fmax.reduce(lasting, axis=0) / full).tolist()
    standings = {}
    for at, node in enumerate(use.nodes):
        scores = {resource: peak[at] for resource, peak in peaks.items() if not math.isnan(peak[at])}
        if CPU in scores:
            standings[node] = NodeStanding(node=node, confidence=Confidence.FULL, scores=scores)
    return standings

"""The load that follows a moved pod, until its replacement's own samples show it.

A replacement may take minutes to start, and its workload's mean says nothing about a replica that was busier.
"""

import math
from collections.abc import Iterable, Mapping

import numpy as np

from policies.eviction.rules.analysis import SignalAnalysis
from policies.eviction.verdict.headroom import load_moved_to
from policies.values.evictions import Candidate, EvictionRecord
from policies.values.pods import Pod
from policies.values.signals import Floats


def find_arrivals(records: Iterable[EvictionRecord], seen: SignalAnalysis) -> list[Pod]:
    """Return the bound replacements of measured pods that have not had their load for a whole window."""
    cluster, signals, found = seen.cluster, seen.policy.signals, []
    since = cluster.now - max((one.rate_window for one in signals.resources.values()), default=0.0) - signals.step
    for record in records:
        pod = cluster.pods.get(record.verification.replacement_uid or "")
        if pod is None or pod.node not in seen.saturation.row or pod.ended or pod.terminating or not record.counts:
            continue
        started_at = min(record.verification.ready_at or math.inf, record.at + seen.policy.eviction.landing_timeout)
        if max(record.at, started_at) > since and record.pod_scores and pod.node != record.node:
            found.append(pod)
    return found


def load_to_come(records: Iterable[EvictionRecord], measured: Mapping[str, Candidate], seen: SignalAnalysis) -> Floats:
    """Return by how much the `measured` replacements fall short of their predecessors, by resource and node."""
    saturation, nodes = seen.saturation, seen.cluster.nodes
    loads = np.zeros((len(saturation.resources), len(saturation.nodes)))
    for record in records:
        if (new := measured.get(record.verification.replacement_uid or "")) is None or not record.counts:
            continue
        for name, had in load_moved_to(nodes[new.node], record, nodes).items():
            if name in saturation.resources and seen.policy.signals.resources[name].additive:
                at = saturation.resources.index(name), saturation.row[new.node]
                loads[at] += max(0.0, had - new.pod_scores.get(name, 0.0))
    return loads

"""The load that follows a moved pod, until its replacement's own samples show it.

A replacement may take minutes to start, and its workload's mean says nothing about a replica that was busier.
"""

import math
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from itertools import compress
from typing import Final

import numpy as np

from policies.buoyancy.headroom import load_moved_to
from policies.eviction.slow_starts import starts_slowly, wait_for_replacement
from policies.rules.analysis import SignalAnalysis
from policies.scope import sick_nodes
from policies.values.evictions import Candidate, EvictionRecord, Urgency
from policies.values.pods import Pod
from policies.values.records import as_records, is_surging, replacement_uid
from policies.values.resources import MEMORY
from policies.values.signals import Floats

_CLEARLY: Final = 0.05  # of a node; more than the noise in two scores


def find_arrivals(records: Iterable[EvictionRecord], seen: SignalAnalysis) -> list[Pod]:
    """Return the bound replacements of measured pods that have not had their load for a whole window."""
    cluster = seen.cluster
    since = _sampled_since(seen)
    timeout = seen.policy.eviction.landing_timeout
    found = []
    for record in as_records(records).recent(after=since - timeout, besides=starts_slowly):
        pod = cluster.pods.get(record.verification.replacement_uid or "")
        if pod is None or pod.node not in seen.saturation.row or pod.ended or pod.terminating or not record.counts:
            continue
        wait = wait_for_replacement(record, cluster, timeout)
        started_at = min(record.verification.ready_at or math.inf, record.at + wait)
        if max(record.at, started_at) > since and record.pod_scores and pod.node != record.node:
            found.append(pod)
    return found


def load_to_come(records: Iterable[EvictionRecord], measured: Mapping[str, Candidate], seen: SignalAnalysis) -> Floats:
    """Return by how much the `measured` replacements fall short of their predecessors, by resource and node."""
    saturation = seen.saturation
    nodes = seen.cluster.nodes
    loads = np.zeros((len(saturation.resources), len(saturation.nodes)))
    origins = as_records(records).grouped(replacement_uid)
    moves = ((record, new) for uid, new in measured.items() for record in origins.get(uid, ()) if record.counts)
    for record, new in moves:
        for name, had in load_moved_to(nodes[new.node], record, nodes).items():
            if name in saturation.resources and seen.policy.signals.resources[name].additive:
                at = saturation.resources.index(name), saturation.row[new.node]
                loads[at] += max(0.0, had - new.pod_scores.get(name, 0.0))
    return loads


def overloading_surges(
    records: Sequence[EvictionRecord],
    seen: SignalAnalysis,
    measure: Callable[[Collection[Pod]], Mapping[str, Candidate]],
) -> dict[str, str]:
    """Return, by the old pod's UID, why finishing a surge would be worse than undoing it.

    That is so if the pod's load matters, and its destination would both need relief and be clearly busier than its
    healthy source is now.
    """
    since = _sampled_since(seen)
    pods = seen.cluster.pods
    giving = {record.node for record in records if record.counts and record.left_by > since}  # their samples overstate
    open_surges = as_records(records).where(is_surging)
    compared = (record for record in open_surges if not record.is_correction)
    surges = (record for record in compared if record.verification.node not in giving)
    pairs = ((record, pods.get(record.verification.replacement_uid or "")) for record in surges)
    doubtful = [(record, new) for record, new in pairs if new and _why_worse(record, new, {}, seen)]
    measured = measure([new for _, new in doubtful])
    found = (
        (record, _why_worse(record, new, own, seen))
        for record, new in doubtful
        if (own := measured[new.uid].pod_scores)
    )
    return {record.pod_uid: why for record, why in found if why}


def _why_worse(record: EvictionRecord, new: Pod, own: Mapping[str, float], seen: SignalAnalysis) -> str | None:
    """Compare the two nodes, with the old pod's load in place of the replacement's `own`."""
    saturation = seen.saturation
    nodes = seen.cluster.nodes
    policy = seen.policy
    if new.node is None or not saturation.resources or not {new.node, record.node} <= saturation.row.keys():
        return None
    if sick_nodes({record.node: nodes[record.node]}, policy):
        return None
    at_source = saturation.scores[:, saturation.row[record.node], -1]
    source = np.fmax.reduce(at_source)
    known = {*compress(saturation.resources, np.isfinite(at_source).tolist())}
    # A lack of CPU only slows a pod, whereas a lack of memory ends it.
    names = (MEMORY,) if policy.urgency_of(record.rule) is Urgency.MEMORY else own or saturation.resources
    for name, had in load_moved_to(nodes[new.node], record, nodes).items():
        if name in names and name in known and policy.signals.resources[name].additive:
            at = (saturation.resources.index(name), saturation.row[new.node], -1)
            has = own.get(name, 0.0)
            starting_up = has > had + _CLEARLY  # which may be what causes the pressure
            score = saturation.scores[at] - starting_up * saturation.pressure[at] - has + had
            if had > _CLEARLY and score > 1.0 - policy.buoyancy.deschedule_below and score > source + _CLEARLY:
                return f"{new.node} would reach {score:.0%} of its {name} with the pod's load"
    return None


def _sampled_since(seen: SignalAnalysis) -> float:
    """Return the earliest time that the newest values still reflect."""
    signals = seen.policy.signals
    longest_window = max((signal.rate_window for signal in signals.resources.values()), default=0.0)
    return seen.cluster.now - longest_window - signals.step

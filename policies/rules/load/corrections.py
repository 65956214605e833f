"""Proposes the pods that a move for CPU load has left worse off, under the rule that moved them.

Such a pod moves on to a node with room for what it had. If there is none, or if it is worse off there too, it goes
back. That only restores what the cluster would be without Bayplan, so its first node need not have headroom. It must
only get more there than it does now.

The safety checks and rate limits apply as to any move, except for the cool-down of a pod that has just moved.
"""

from collections.abc import Iterator
from dataclasses import replace

from policies.buoyancy.headroom import load_moved_to
from policies.eviction.benefit import OBSERVE_FOR
from policies.eviction.cpu_outcome import cores_after, describe_outcome, is_still_lacking, left_pod_worse_off
from policies.rules.analysis import SignalAnalysis, build_candidate
from policies.rules.base import RuleInput
from policies.rules.load.cpu_gains import node_cpu
from policies.rules.load.throttling import full_cores
from policies.values.evictions import Candidate, EvictionRecord, Proposal
from policies.values.pods import Pod
from policies.values.resources import CPU


def propose(given: RuleInput, rule: str) -> Iterator[Proposal]:
    """Yield a proposal for each pod that a move by this rule was found to harm, while that finding holds."""
    analysis = given.signals
    for record in given.context.view.records.where(left_pod_worse_off):
        pod = given.cluster.pods.get(record.verification.replacement_uid or "")
        if record.rule != rule or pod is None or pod.ended or pod.terminating or pod.detached is not None:
            continue
        is_scored = pod.node in analysis.saturation.row and CPU in analysis.policy.signals.resources
        if is_scored and _still_holds(analysis, record):
            candidate = _candidate(analysis, pod, record)
            yield Proposal(rule=rule, trouble=f"CPU of {pod}", workload=candidate.workload, candidates=(candidate,))


def _still_holds(analysis: SignalAnalysis, record: EvictionRecord) -> bool:
    """Return whether a finding is recent, or its node still seems to deliver no more than it did then."""
    benefit = record.verification.benefit
    if benefit is None:
        return False
    if analysis.cluster.now - benefit.at < OBSERVE_FOR:
        return True
    node = node_cpu(analysis, record.verification.node or "", {})
    return node is not None and is_still_lacking(record, node)


def _candidate(analysis: SignalAnalysis, pod: Pod, record: EvictionRecord) -> Candidate:
    """Return the pod with the load that it had before, which it will have again on a working node."""
    node = analysis.cluster.nodes[pod.node or ""]
    signals = analysis.policy.signals.resources
    had = load_moved_to(node, record, analysis.cluster.nodes)
    scores = {name: score for name, score in had.items() if name in signals and signals[name].additive}
    scores[CPU] = (record.had_cores or 0.0) / full_cores(analysis, node.name)
    reason = f"after its move off {record.node}, {describe_outcome(record)}"
    candidate = build_candidate(analysis, pod, rule=record.rule, reason=reason, slack=None)
    return replace(candidate, scores=scores).noting(
        pod_scores=scores, had_cores=record.had_cores, got_cores=cores_after(record), is_correction=True
    )

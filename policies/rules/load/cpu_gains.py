"""Decides whose move off a node with a busy CPU would help a pod that waits. It proposes nothing itself.

A pod that waits may move. Its neighbours may move only if that lets it wait less, which is not known of a pod that
takes whatever is free. Each candidate notes what the pods get, so that `eviction/cpu_outcome.py` can judge its move.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Final

import numpy as np

from policies.buoyancy.cpu_waits import NodeCpu, PodCpu
from policies.buoyancy.expected_overload import SMALL_SHARE
from policies.buoyancy.saturation import capacity
from policies.eviction.benefit import OBSERVE_FOR
from policies.eviction.cpu_outcome import helped_nobody
from policies.eviction.verdict.moved_in_vain import MOVED_IN_VAIN
from policies.rules.analysis import SignalAnalysis
from policies.rules.load.throttling import cpu_anchors, full_cores, measures_cores, pressure_of
from policies.values.evictions import Candidate, Refusal, Scope
from policies.values.formatting import format_duration, format_number
from policies.values.pods import Pod
from policies.values.resources import CPU

NOBODY_WAITS: Final = "nobody-waits"
"""The pod gets all the CPU that it wants, and no pod that waits would gain from its move.

What to do: If the pod that takes the free CPU must be faster, raise its request.
"""


def is_judged_by_waits(analysis: SignalAnalysis) -> bool:
    """Return whether a move for CPU must help a pod that waits. The paper's moves need not."""
    return analysis.policy.eviction.net_gain != "off" and measures_cores(analysis)


def node_cpu(analysis: SignalAnalysis, node: str, scores: Mapping[str, float]) -> NodeCpu | None:
    """Return a node's CPU, given its pods' scores by `namespace/name`; None if the node is not measured."""
    score = analysis.contention.scores_on(node).get(CPU)
    if score is None:
        return None
    measured = (pod for pod in analysis.bound_pods.on(node) if str(pod) in scores)
    pods = [PodCpu(pod, cores_of(analysis, pod, scores), pressure_of(analysis, pod)) for pod in measured]
    anchors = cpu_anchors(analysis)
    use = anchors.zero + (score - analysis.contention.pressure_on(node, CPU)[0]) * anchors.span
    return NodeCpu(cores=capacity(analysis.cluster.nodes[node].allocatable, CPU), use=use, pods=pods)


def cores_of(analysis: SignalAnalysis, pod: Pod, scores: Mapping[str, float]) -> float:
    return scores[str(pod)] * full_cores(analysis, pod.node or "")


def cpu_waits_on(analysis: SignalAnalysis, node: str) -> float | None:
    """Return a node's CPU pressure at any usage, or None if it is not known."""
    waits = analysis.saturation.cpu_waits.item(analysis.saturation.row[node])
    return None if np.isnan(waits) else waits


def with_gains(analysis: SignalAnalysis, node: str, candidates: Sequence[Candidate]) -> tuple[Candidate, ...]:
    """Return a node's candidates with what its pods get, and with an objection where a move would help nobody."""
    cpu = node_cpu(analysis, node, analysis.pod_scores[CPU])
    if cpu is None:
        return tuple(candidates)
    waiting = [own for own in cpu.pods if cpu.waits(own)]
    may_move = {own.pod.uid for own in (cpu.pods if cpu.gains_from_neighbours(waiting) else waiting)}
    objection = Refusal(NOBODY_WAITS, _describe_no_gain(node, waiting))
    cores = {own.pod.uid: own.cores for own in cpu.pods}
    return tuple(
        replace(candidate, objection=None if candidate.pod.uid in may_move else objection).noting(
            had_cores=cores[candidate.pod.uid],
            others_got=cpu.got_besides(candidate.pod.uid),
            cpu_waits=cpu_waits_on(analysis, node),
        )
        for candidate in candidates
    )


def _describe_no_gain(node: str, waiting: Sequence[PodCpu]) -> str:
    if not waiting:
        return f"no pod on {node} waits for a CPU, except at its own limit"
    largest = max(waiting, key=lambda own: (own.cores, own.pod.uid))
    request = largest.pod.requests[CPU]
    return (
        f"it gets the CPU that it wants; {largest.pod} takes what is free on {node} "
        f"(it uses {format_number(round(largest.cores, 2))} and requests "
        f"{format_number(request / 1000) if request else 'none'}), and gives way to it"
    )


def check_last_move_helped(analysis: SignalAnalysis, node: str) -> Refusal | None:
    """Refuse for an hour after a move off a node has helped nobody, unless its pods have become clearly busier."""
    now = analysis.cluster.now
    if analysis.evictions.last_by_node.get(node, -np.inf) <= now - OBSERVE_FOR:
        return None
    moves = (move for move in analysis.evictions.origins.values() if move.node == node and move.others_got is not None)
    last = max(moves, key=lambda move: move.at, default=None)
    if last is None or not helped_nobody(last) or (left := last.at + OBSERVE_FOR - now) <= 0:
        return None
    cpu = node_cpu(analysis, node, analysis.pod_scores[CPU])
    if cpu is not None and cpu.got_besides(last.pod_uid) >= (last.others_got or 0.0) + SMALL_SHARE * cpu.cores:
        return None
    message = (
        f"no pod got more CPU after {last.namespace}/{last.pod} was moved off {node}; "
        f"the next try is in {format_duration(left)}, or when its pods get busier"
    )
    return Refusal(MOVED_IN_VAIN, message, Scope.NODE)

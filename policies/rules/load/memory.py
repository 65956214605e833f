"""The memory rule: move a pod before its node's kubelet evicts one, or the kernel kills one.

It ranks pods as the buoyancy rule does, but acts sooner. A pod that leaks is named and stays: it would fill any other
node too, and the kubelet evicts the pod that is furthest above its request. Nor does page cache move a pod.

The kubelet evicts when the pods' working set exceeds the allocatable memory, or when the machine has less than its hard
threshold available. The preset measures both, and counts the nearer one. Swap, hugepages and the kubelet's soft
thresholds are ignored, and no move can outrun a sudden allocation. Only single moves for load leave room for pods that
still grow; plans do not.

Only this rule discounts page cache, so a node that is full of cache still takes no new pods. The kubelets cannot tell
cache from tmpfs and shared memory. With them as the source, a node that those fill is not relieved either.

The kubelet counts the kernel's own memory as available. A node that reserves nothing for the system can hang before its
kubelet evicts a pod, so a leak that stays there takes its neighbours with it.
"""

import math
from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from typing import Final

from policies.buoyancy.departed_load import has_left
from policies.buoyancy.memory_growth import GROWTH_SPAN, MOVE_TAKES, PodMemory, bytes_at_limit, grows_steadily
from policies.buoyancy.saturation import above, below
from policies.model.policy import memory_rules
from policies.model.rules.memory import MemoryRule
from policies.rules.analysis import SignalAnalysis, short_of_memory
from policies.rules.base import Rule, RuleInput
from policies.rules.load import overloaded_nodes
from policies.values.evictions import Proposal, Refusal, Scope
from policies.values.formatting import format_duration, format_quantity, format_share
from policies.values.pods import Pod
from policies.values.resources import MEMORY

LEAK: Final = "memory-leak"
"""The pod leaks memory, and would do the same on another node.

What to do: Give it a memory limit.
"""
PAGE_CACHE: Final = "page-cache"
"""The node's shortage of memory is, or may be, only page cache. With metrics-server, Bayplan infers that when the usage
returns after a move.

What to do: Give the large pod a memory limit, which also bounds its cache.
"""
_NOTABLE_RISE: Final = 0.001
_REFILLS_WITHIN: Final = 86_400.0  # seconds for which a move in vain stops the next
_SAME_LEVEL: Final = 0.01  # of a node's score; arbitrary, and small so that a doubt ends in a move
_MAY_BE_CACHE: Final = "that looks like page cache, which metrics-server counts as used"


def build(settings: MemoryRule) -> Rule:
    """Return the rule for these settings."""
    return Rule(propose=partial(_propose, settings))


def running_out(analysis: SignalAnalysis) -> set[str]:
    """Return the nodes whose shortage of memory is not just page cache. Only their pods show a leak."""
    short = short_of_memory(analysis.contention, analysis.policy)
    return {node for node in short if _page_cache(analysis, node) is None}


def _propose(settings: MemoryRule, given: RuleInput) -> Iterator[Proposal]:
    analysis = given.signals
    nodes = short_of_memory(analysis.contention, analysis.policy, after=settings.after)
    # The fullest node is closest to the kubelet's eviction, and gets the limits first.
    for node in sorted(nodes.keys() - analysis.passed_over, key=lambda node: (-nodes[node], node)):
        yield from _of_node(analysis, node, expected=nodes[node], after=settings.after)


def _of_node(analysis: SignalAnalysis, node: str, *, expected: float, after: float) -> Iterator[Proposal]:
    known = analysis.memory.pods
    if (cached := _page_cache(analysis, node)) is not None:
        yield Proposal(rule="", trouble=f"memory of {node}", node=node, refusal=cached)
        return
    leaking = [pod for pod in analysis.bound_pods.on(node) if pod.uid in known and known[pod.uid].leaked]
    for pod in leaking:
        refusal = Refusal(LEAK, _describe_leak(pod, known[pod.uid]))
        workload = analysis.bound_pods.workload(pod)
        yield Proposal(rule="", trouble=f"memory of {pod}", node=node, workload=workload, refusal=refusal)
    leaked = sum(known[pod.uid].leaked for pod in leaking) / bytes_at_limit(node, analysis.cluster, analysis.policy)
    score = analysis.contention.scores_on(node)[MEMORY]
    if leaking and not below(1.0 - expected + leaked, analysis.policy.buoyancy.deschedule_below):
        return  # moving its neighbours would only make room for the leak
    caching: list[Pod] = []
    if analysis.policy.signals.source == "metrics-server" and _is_level(analysis, node, rise=expected - score):
        if (refilled := _refilled(analysis, node)) is not None:
            yield Proposal(rule="", trouble=f"memory of {node}", node=node, refusal=refilled)
            return
        caching = [*_filled_next_node(analysis, node)]
    for pod in caching:
        refusal = Refusal(PAGE_CACHE, f"{pod} was moved for memory and has grown to fill {node} too; {_MAY_BE_CACHE}")
        workload = analysis.bound_pods.workload(pod)
        yield Proposal(rule="", trouble=f"memory of {pod}", node=node, workload=workload, refusal=refusal)
    signal = analysis.policy.signals.resources[MEMORY]
    rise = (expected - score) * signal.full * 60 / MOVE_TAKES
    exhausted = (1.0 - signal.zero) / (signal.full - signal.zero)
    lasts = max(0.0, exhausted - score) * MOVE_TAKES / (expected - score) if rise >= _NOTABLE_RISE else None
    if rise >= _NOTABLE_RISE:
        since = f"and rising by {format_share(rise)} a minute"
    else:
        since = f"and has been too full for {format_duration(after)}"
    proposal = overloaded_nodes.relieve(analysis, node, MEMORY, since=since, rise=expected - score)
    uids = {pod.uid for pod in (*leaking, *caching)}
    candidates = (
        replace(candidate, memory_lasts=lasts) for candidate in proposal.candidates if candidate.pod.uid not in uids
    )
    yield from overloaded_nodes.without_slow_followers(
        analysis, replace(proposal, candidates=tuple(candidates)), MEMORY
    )


def _page_cache(analysis: SignalAnalysis, node: str) -> Refusal | None:
    """Refuse if the node would take new pods but for its page cache, which a moved pod would only build up again."""
    if analysis.page_cache is None or (cached := analysis.page_cache.newest(node)) is None:
        if (failure := analysis.page_cache_failure) is not None:
            return Refusal(PAGE_CACHE, f"the page cache of {node} could not be read: {failure}", Scope.NODE)
        return None
    share = cached / bytes_at_limit(node, analysis.cluster, analysis.policy)
    headroom = 1.0 - analysis.contention.scores_on(node)[MEMORY] + share
    if not above(headroom, analysis.policy.buoyancy.filter_below):
        return None
    message = f"{format_quantity(MEMORY, round(cached))} of the working set of {node} is page cache, " + (
        "or shared memory: the kubelet does not say which"
        if analysis.policy.signals.source == "kubelet"
        else "which the kernel frees when pods need the memory"
    )
    return Refusal(PAGE_CACHE, message, Scope.NODE)


def _is_level(analysis: SignalAnalysis, node: str, *, rise: float) -> bool:
    """Return whether a node's memory has stopped rising. Until then, page cache cannot be told from a shortage."""
    saturation = analysis.contention.saturation
    past = saturation.scores[saturation.resources.index(MEMORY), [saturation.row[node]]]
    return rise <= _SAME_LEVEL and not grows_steadily(past, saturation.times).any()


def _measured(analysis: SignalAnalysis, node: str) -> list[tuple[Pod, PodMemory]]:
    known = analysis.memory.pods
    return [(pod, known[pod.uid]) for pod in analysis.bound_pods.on(node) if pod.uid in known]


def _refilled(analysis: SignalAnalysis, node: str) -> Refusal | None:
    """Refuse if a node's own pods have brought it back to where it was before its last move, as page cache would."""
    since = analysis.cluster.now - _REFILLS_WITHIN
    rules = memory_rules(analysis.policy)
    moves = (record for record in analysis.evictions.origins.values() if record.node == node and record.rule in rules)
    last = max(moves, key=lambda record: record.at, default=None)
    if last is None or last.at <= since or not has_left(last, analysis.cluster):
        return None
    arrived = sum(memory.size for pod, memory in _measured(analysis, node) if (pod.bound_at or 0.0) > last.at)
    change = analysis.contention.scores_on(node)[MEMORY] - last.node_scores.get(MEMORY, math.inf)
    still_free = arrived / bytes_at_limit(node, analysis.cluster, analysis.policy) - change
    if abs(change) > _SAME_LEVEL or still_free >= last.pod_scores.get(MEMORY, 0.0) / 2:
        return None
    message = f"the pods of {node} have filled the memory that {last.namespace}/{last.pod} freed, and no more"
    return Refusal(PAGE_CACHE, f"{message}; {_MAY_BE_CACHE}", Scope.NODE)


def _filled_next_node(analysis: SignalAnalysis, node: str) -> Iterator[Pod]:
    """Yield the pods that were moved here for memory, and without whose growth the node would take new pods."""
    headroom = 1.0 - analysis.contention.scores_on(node)[MEMORY]
    limit = bytes_at_limit(node, analysis.cluster, analysis.policy)
    for pod, memory in _measured(analysis, node):
        grown = memory.size - memory.replaced if memory.moved_for_memory and memory.replaced else 0.0
        if grown > 0 and not memory.leaked and above(headroom + grown / limit, analysis.policy.buoyancy.filter_below):
            yield pod


def _describe_leak(pod: Pod, memory: PodMemory) -> str:
    def size(amount: float) -> str:
        return format_quantity(MEMORY, round(amount))

    others = [f"it requests {size(memory.requested)}"]
    if memory.siblings is not None:
        others.append(f"its siblings use {size(memory.siblings)}")
    if memory.moved_for_memory and memory.replaced is not None:
        others.append(f"its predecessor was moved at {size(memory.replaced)}")
    return (
        f"{pod} seems to leak memory: it has grown steadily for {format_duration(GROWTH_SPAN)} or more, to "
        f"{size(memory.size)} ({', '.join(others)}); it would fill any node, so fix it or give it a memory limit"
    )

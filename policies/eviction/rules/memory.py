"""The memory rule: move a pod before its node's kubelet evicts one, or the kernel kills one.

It ranks pods as the buoyancy rule does, but acts sooner. A pod that leaks is named and stays: it would fill any other
node too, and the kubelet evicts the pod that is furthest above its request. Nor does page cache move a pod.
"""

import math
from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from typing import Final

from policies.eviction.memory import GROWTH_SPAN, MOVE_TAKES, PodMemory, bytes_at_limit
from policies.eviction.rules import buoyancy
from policies.eviction.rules.analysis import SignalAnalysis, short_of_memory
from policies.eviction.rules.departures import has_left
from policies.eviction.rules.rule import Rule, RuleInput
from policies.model.policy import memory_rules
from policies.model.rules.memory import MemoryRule
from policies.scoring.resource_scores import above, below
from policies.values.evictions import Proposal, Refusal, Scope
from policies.values.formatting import format_duration, format_quantity, format_share
from policies.values.pods import Pod
from policies.values.resources import MEMORY

LEAK: Final = "memory-leak"
PAGE_CACHE: Final = "page-cache"
_NOTABLE_RISE: Final = 0.001
_REFILLS_WITHIN: Final = 86_400.0  # seconds for which a move in vain stops the next


def build(settings: MemoryRule) -> Rule:
    """Return the rule for these settings."""
    return Rule(propose=partial(_propose, settings))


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
    if analysis.policy.signals.keeps_usage and (sign := _sign_of_cache(analysis, node)):
        refusal = Refusal(PAGE_CACHE, f"{sign}, as page cache does; metrics-server cannot tell if it is", Scope.NODE)
        yield Proposal(rule="", trouble=f"memory of {node}", node=node, refusal=refusal)
        return
    signal = analysis.policy.signals.resources[MEMORY]
    rise = (expected - score) * signal.full * 60 / MOVE_TAKES
    exhausted = (1.0 - signal.zero) / (signal.full - signal.zero)
    lasts = max(0.0, exhausted - score) * MOVE_TAKES / (expected - score) if rise >= _NOTABLE_RISE else None
    since = f"and rising by {format_share(rise)} a minute" if rise >= _NOTABLE_RISE else f"for {format_duration(after)}"
    proposal = buoyancy.relieve(analysis, node, MEMORY, since=since, rise=expected - score)
    uids = {pod.uid for pod in leaking}
    candidates = (replace(one, memory_lasts=lasts) for one in proposal.candidates if one.pod.uid not in uids)
    yield from buoyancy.without_slow_followers(analysis, replace(proposal, candidates=tuple(candidates)), MEMORY)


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


def _sign_of_cache(analysis: SignalAnalysis, node: str) -> str | None:
    """Say how a move for memory has shown that some pod takes whatever is free; None if none has."""
    policy, known = analysis.policy, analysis.memory.pods
    limit, score = bytes_at_limit(node, analysis.cluster, policy), analysis.contention.scores_on(node)[MEMORY]
    pods = [(pod, known[pod.uid]) for pod in analysis.bound_pods.on(node) if pod.uid in known]
    for pod, memory in pods:
        grown = memory.size - memory.replaced if memory.moved_for_memory and memory.replaced else 0.0
        if grown > 0 and above(1.0 - score + grown / limit, policy.buoyancy.filter_below):
            return f"{pod} was moved for memory and has grown to fill {node} too"
    since, rules = analysis.cluster.now - _REFILLS_WITHIN, memory_rules(policy)
    for record in analysis.evictions.origins.values():
        if record.node == node and record.rule in rules and record.at > since and has_left(record, analysis.cluster):
            arrived = sum(memory.size for pod, memory in pods if (pod.bound_at or 0.0) > record.at) / limit
            if score - arrived > record.node_scores.get(MEMORY, math.inf) - record.pod_scores.get(MEMORY, 0.0) / 2:
                return f"the pods of {node} have filled the memory that {record.namespace}/{record.pod} freed"
    return None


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

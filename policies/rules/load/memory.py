"""The memory rule: move a pod before its node's kubelet evicts one, or the kernel kills one.

It ranks pods as the buoyancy rule does, but acts sooner. A pod that leaks is named and stays: it would fill any other
node too, and the kubelet evicts the pod that is furthest above its request. Nor does page cache move a pod.

The kubelet evicts when the pods' working set exceeds the allocatable memory, or when the machine has less than its hard
threshold available. The preset measures both, and counts the nearer one. Swap, hugepages and the kubelet's soft
thresholds are ignored, and no move can outrun a sudden allocation. Only single moves for load leave room for pods that
still grow; plans do not.

The load leaves out page cache where that is measured. The kubelets cannot tell cache from tmpfs and shared memory, so
with them a node that those fill is not relieved. metrics-server cannot tell cache from anything, so with it only a
rising working set moves a pod.

The kubelet counts the kernel's own memory as available. A node that reserves nothing for the system can hang before its
kubelet evicts a pod, so a leak that stays there takes its neighbours with it.
"""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from typing import Final

from policies.buoyancy.memory_growth import GROWTH_SPAN, MOVE_TAKES, PodMemory, bytes_at_limit, grows_steadily
from policies.buoyancy.saturation import above, below
from policies.model.rules.memory import MemoryRule
from policies.rules.analysis import SignalAnalysis, short_of_memory
from policies.rules.base import Rule, RuleInput
from policies.rules.load import saturated_nodes
from policies.values.evictions import Proposal, Refusal, Scope
from policies.values.formatting import format_duration, format_quantity, format_share
from policies.values.pods import Pod
from policies.values.resources import MEMORY

LEAK: Final = "memory-leak"
"""The pod leaks memory, and would do the same on another node.

What to do: Give it a memory limit.
"""
PAGE_CACHE: Final = "page-cache"
"""The node's shortage of memory may be only page cache, which the source of metrics cannot tell apart.

What to do: Give the large pod a memory limit, which also bounds its cache.
"""
_NOTABLE_RISE: Final = 0.001
_SAME_LEVEL: Final = 0.01  # of a node's score; arbitrary


def build(settings: MemoryRule) -> Rule:
    return Rule(propose=partial(_propose, settings))


def running_out(analysis: SignalAnalysis) -> set[str]:
    """Return the nodes whose shortage of memory is not just page cache. Only their pods show a leak."""
    short = short_of_memory(analysis.contention, analysis.policy)
    return {node for node, expected in short.items() if _page_cache(analysis, node, expected=expected) is None}


def _propose(settings: MemoryRule, given: RuleInput) -> Iterator[Proposal]:
    analysis = given.signals
    nodes = short_of_memory(analysis.contention, analysis.policy, after=settings.after)
    # The fullest node is closest to the kubelet's eviction, and gets the limits first.
    for node in sorted(nodes.keys() - analysis.passed_over, key=lambda node: (-nodes[node], node)):
        yield from _of_node(analysis, node, expected=nodes[node], after=settings.after)


def _of_node(analysis: SignalAnalysis, node: str, *, expected: float, after: float) -> Iterator[Proposal]:
    known = analysis.memory.pods
    if (cached := _page_cache(analysis, node, expected=expected)) is not None:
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
    signal = analysis.policy.signals.resources[MEMORY]
    rise = (expected - score) * signal.full * 60 / MOVE_TAKES
    exhausted = (1.0 - signal.zero) / (signal.full - signal.zero)
    lasts = max(0.0, exhausted - score) * MOVE_TAKES / (expected - score) if rise >= _NOTABLE_RISE else None
    if rise >= _NOTABLE_RISE:
        since = f"and rising by {format_share(rise)} a minute"
    else:
        since = f"and has been too full for {format_duration(after)}"
    proposal = saturated_nodes.relieve(analysis, node, MEMORY, since=since, rise=expected - score)
    uids = {pod.uid for pod in leaking}
    candidates = (
        replace(candidate, memory_lasts=lasts) for candidate in proposal.candidates if candidate.pod.uid not in uids
    )
    yield from saturated_nodes.without_slow_followers(analysis, replace(proposal, candidates=tuple(candidates)), MEMORY)


def _page_cache(analysis: SignalAnalysis, node: str, *, expected: float) -> Refusal | None:
    """Refuse if the node would take new pods but for what may be page cache. A moved pod would build it up again."""
    saturation = analysis.contention.saturation
    doubt = saturation.doubt.item(saturation.resources.index(MEMORY), saturation.row[node])
    score = analysis.contention.scores_on(node)[MEMORY]
    if not doubt or not above(1.0 - score + doubt, analysis.policy.buoyancy.filter_below):
        return None
    if (failure := analysis.page_cache_failure) is not None:
        message = f"the page cache of {node} could not be read: {failure}"
    elif analysis.page_cache is not None and analysis.page_cache.newest(node) is not None:
        size = format_quantity(MEMORY, round(doubt * bytes_at_limit(node, analysis.cluster, analysis.policy)))
        message = f"{size} of the working set of {node} is page cache, or shared memory: the kubelet does not say which"
    elif _is_level(analysis, node, rise=expected - score):
        message = f"the working set of {node} is not rising, and may be page cache, which is not measured"
    else:
        return None
    return Refusal(PAGE_CACHE, message, Scope.NODE)


def _is_level(analysis: SignalAnalysis, node: str, *, rise: float) -> bool:
    """Return whether a node's memory has stopped rising. Until then, page cache cannot be told from a shortage."""
    saturation = analysis.contention.saturation
    past = saturation.scores[saturation.resources.index(MEMORY), [saturation.row[node]]]
    return rise <= _SAME_LEVEL and not grows_steadily(past, saturation.times).any()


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

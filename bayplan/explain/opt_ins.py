"""Names the annotations that a workload needs under the shipped preset, for a team that cannot read the policy."""

from collections.abc import Iterator, Sequence
from typing import Final

from policies.eviction.checks.evicts_first import EVICTS_FIRST
from policies.eviction.checks.node_traffic import NODE_TRAFFIC
from policies.eviction.checks.order import CHECK_NAMED, RefusalDuration
from policies.eviction.checks.storage import LOCAL_STATE, LOCAL_STORAGE
from policies.eviction.checks.surge import is_single_worker, name_opt_ins, why_no_surge
from policies.eviction.checks.versions import FLOATING_TAG
from policies.eviction.checks.work import check_work_in_progress
from policies.eviction.checks.work_in_progress import find_work_sign
from policies.eviction.checks.workers import why_no_server
from policies.eviction.context import EvictionContext, preview_context
from policies.eviction.verdict.surge_or_evict import find_protections
from policies.model.loading import load_preset
from policies.model.presets import DEFAULT_PRESET
from policies.rules.registry import typical_candidate
from policies.values.cluster import CLAIMS, SERVICES, Cluster
from policies.values.evictions import Candidate
from policies.values.pods import Pod

_BY_SPEC: Final = (LOCAL_STORAGE, LOCAL_STATE, NODE_TRAFFIC, FLOATING_TAG)


def describe_opt_ins(pods: Sequence[Pod], cluster: Cluster) -> Iterator[str]:
    """Yield what keeps these pods by default, each with the annotation that lifts it."""
    context = preview_context(cluster, load_preset(DEFAULT_PRESET).policy, observing=True)
    for pod in {pod.owner: pod for pod in pods if pod.node and pod.ready}.values():
        candidate = typical_candidate(pod, context)
        yield from (f"by default, it stays: {why.removeprefix(f'{pod}: ')}" for why in _why_kept(candidate, context))
        if SERVICES not in cluster.unreadable and check_work_in_progress(candidate, context):
            why = find_work_sign(pod, context) or why_no_server(pod, cluster)
            advice = f"to move it anyway, annotate it {name_opt_ins(candidate, context)}"
            yield f"by default, it stays while it is busy: {why}; {advice}"


def _why_kept(candidate: Candidate, context: EvictionContext) -> Iterator[str]:
    unreadable = context.cluster.unreadable
    workload = context.workload(candidate)
    can_spare_pod = workload is not None and (workload.wanted or 0) > context.policy.eviction.min_ready_replicas
    names = (*_BY_SPEC, EVICTS_FIRST) if can_spare_pod and CLAIMS not in unreadable else _BY_SPEC
    for protection in find_protections(candidate, context, (CHECK_NAMED[name] for name in names), surge_first=True):
        if protection.hold is RefusalDuration.LASTING:
            yield protection.refusal.message
    if SERVICES not in unreadable and is_single_worker(candidate, context):
        yield str(why_no_surge(candidate, context))

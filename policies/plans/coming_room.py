"""Pending pods that are about to get room without a plan, as in every rollout on a full cluster."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Final

import numpy as np

from policies.eviction.checks.max_in_flight import is_paced_plan
from policies.eviction.context import EvictionContext
from policies.feasibility.pod_filters import run_predicates
from policies.values.cluster import WorkloadRef
from policies.values.evictions import Refusal
from policies.values.plans import RULE
from policies.values.pods import Pod

_CHECK: Final = "room-coming"
"""Terminating pods or a rollout are about to free the capacity that the Pending pod needs.

What to do: Wait.
"""
# All arbitrary.
_SOON: Final = 60.0  # seconds; a plan takes longer
_STARTS_WITHIN: Final = 300.0
_REACTS_WITHIN: Final = 5.0
_MOST_PODS: Final = 100  # each is compared with every node


def left_to_coming_room(pending: Sequence[Pod], bound: Iterable[Pod], context: EvictionContext) -> dict[str, Refusal]:
    """Return why no pod should move for some of these pending pods yet, by UID."""
    if not pending or not is_paced_plan(context):
        return {}
    ending = [pod for pod in bound if pod.terminating]
    victims = {pod.uid: pod for pod in ending if _leaves_for_a_plan(pod, context)}
    found = dict(_after_ending_pods(pending[:_MOST_PODS], [*victims.values()], context))
    # Other room may always go to others, so only a new pod waits for it.
    new = [pod for pod in pending if context.now - pod.created_at < _SOON and pod.uid not in found][:_MOST_PODS]
    others = [pod for pod in ending if _ends_soon(pod, context.now) and pod.uid not in victims]
    found.update(_after_ending_pods(new, others, context))
    refs = context.cluster.workload_of
    rolling = {ref for ref in {refs.get(pod.uid) for pod in pending} if ref and _rollout_advances(ref, context)}
    for pod in pending:
        if refs.get(pod.uid) in rolling:
            found[pod.uid] = Refusal(_CHECK, f"{pod}: its rollout is advancing, and frees the room of older pods")
    return found


def _leaves_for_a_plan(pod: Pod, context: EvictionContext) -> bool:
    """Return whether a plan evicted a pod that is not stuck. Its room comes even if a restart has ended the plan."""
    evicted = any(record.rule == RULE and record.counts for record in context.view.pod_records(pod.uid))
    return evicted and context.now <= (pod.grace_ends_at or 0.0) + _SOON


def _ends_soon(pod: Pod, now: float) -> bool:
    return pod.terminating and pod.grace_ends_at is not None and abs(pod.grace_ends_at - now) <= _SOON


def _after_ending_pods(
    pending: Sequence[Pod], ending: Sequence[Pod], context: EvictionContext
) -> Iterator[tuple[str, Refusal]]:
    if not (pending and ending):
        return
    occupancy = context.new_occupancy().vacated_by(ending)
    freed = occupancy.rows.named([pod.node or "" for pod in ending])
    for pod in pending:
        if (fits := run_predicates(pod, occupancy, among=freed).open).any():
            node = occupancy.rows.nodes[int(np.argmax(fits))].name
            occupancy.place(pod, node)
            yield pod.uid, Refusal(_CHECK, f"{pod}: fits on {node} once the pods that are ending there have gone")


def _rollout_advances(ref: WorkloadRef, context: EvictionContext) -> bool:
    """Return whether an older revision's pod is ending, or is about to."""
    workload = context.cluster.workloads.get(ref)
    now = context.now
    pods = context.view.pods_in(ref)
    if workload is None or (strategy := workload.strategy) is None or not pods:
        return False
    newest = max(pods, key=lambda pod: pod.created_at).owner
    old = [pod for pod in pods if pod.node and pod.owner != newest]
    new = [pod for pod in pods if pod.owner == newest]
    begins = strategy.max_unavailable > 0 and all(now - pod.created_at < _REACTS_WITHIN for pod in new)
    starting = (
        now - (pod.ready_since or 0.0) < strategy.min_ready_seconds + _REACTS_WITHIN
        if pod.ready
        else now - (pod.bound_at or pod.created_at) < _STARTS_WITHIN
        for pod in new
        if pod.node and not pod.terminating
    )
    return bool(old) and (begins or any(starting) or any(_ends_soon(pod, now) for pod in old))

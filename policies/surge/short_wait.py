"""Decides whether a surge's old pod may go a few seconds after its replacement is Ready.

The price is that a replacement which fails before `eviction.readyFor` is over leaves its workload one pod short. So the
probe must show that the replacement serves, other replicas must keep serving, and the workload must have a good record.
Whatever is unknown means the full wait. Drains have their own rule, in `policies/drains/holds.py`.

The move stays in flight until `eviction.readyFor` is over, and is verified like a plain eviction.
"""

from typing import Final

from policies.eviction.checks.history import is_in_flight
from policies.eviction.checks.max_in_flight import is_paced
from policies.eviction.checks.workers import has_probe
from policies.eviction.context import EvictionContext
from policies.feasibility.node_filters import tolerated
from policies.model.eviction import DEFAULT_READY_FOR
from policies.values.evictions import Candidate, EvictionRecord, Landing
from policies.values.plans import RULE
from policies.values.pods import Pod
from policies.values.surges import NOT_STARTING

SHORT_WAIT: Final = 5.0  # seconds; arbitrary: time for the replacement's endpoint to reach the proxies


def can_spare_early(candidate: Candidate, context: EvictionContext) -> bool:
    """Return whether the policy and the workload's pods allow the short wait. `context` must be freshly read."""
    eviction = context.policy.eviction
    # Whoever has raised `readyFor` needs that time, for example to warm a cache.
    if not SHORT_WAIT < eviction.ready_for <= DEFAULT_READY_FOR:
        return False
    new = context.cluster.pods.get(candidate.replacement or "")
    if new is None or not _is_healthy(new) or not has_probe(new, context.cluster, everywhere=True):
        return False
    if _moves_in_waves(candidate, context):
        return False
    serving = sum(_keeps_serving(pod, context) for pod in context.siblings(candidate) if pod.uid != new.uid)
    # If the replacement fails, the workload keeps as many Ready pods as after a plain eviction.
    floor = context.policy.plan.eviction.min_ready_replicas if candidate.rule == RULE else eviction.min_ready_replicas
    return serving >= max(1, floor)


def has_good_record(record: EvictionRecord, context: EvictionContext) -> bool:
    """Return whether a surge is its workload's only move, and no earlier replacement has failed.

    `context` must have all records.
    """
    began = record.at if record.surge is None else record.surge.started_at
    others = (other for other in context.view.workload_records(record.workload) if other.name != record.name)
    return not any(_overlaps(other, began, context) or _went_badly(other, context) for other in others)


def has_flapped(record: EvictionRecord, context: EvictionContext) -> bool:
    """Return whether a surge's replacement has lost its readiness since the last step saw it Ready."""
    seen = record.verification
    new = context.cluster.pods.get(seen.replacement_uid or "")
    if new is None or seen.ready_at is None:
        return False
    return not new.ready or (new.ready_since or 0.0) > seen.ready_at


def _is_healthy(pod: Pod) -> bool:
    """Return whether a pod is Ready, and has never restarted."""
    return pod.ready and not pod.terminating and pod.health is None


def _moves_in_waves(candidate: Candidate, context: EvictionContext) -> bool:
    """Return whether a rule's next surges could join this one. They cannot once the old pod has gone."""
    workload = context.workload(candidate)
    return bool(workload and workload.strategy and workload.strategy.max_surge > 1) and is_paced(candidate, context)


def _keeps_serving(pod: Pod, context: EvictionContext) -> bool:
    """Return whether a pod is steadily Ready, and neither it nor its node is on its way out."""
    if not pod.ready or pod.ready_since is None or pod.terminating or pod.detached is not None:
        return False
    node = context.cluster.nodes.get(pod.node or "")
    if node is None or node.name in context.view.unusable:
        return False
    is_steady = context.now - pod.ready_since >= context.policy.eviction.ready_for
    return is_steady and tolerated(node.taints, pod.constraints.tolerations)  # a spot notice is a taint


def _overlaps(other: EvictionRecord, began: float, context: EvictionContext) -> bool:
    return is_in_flight(other, context) or (other.counts and other.at > began)


def _went_badly(record: EvictionRecord, context: EvictionContext) -> bool:
    """Return whether a move's replacement did not start, or has lost its readiness since."""
    seen = record.verification
    if seen.landing is Landing.TIMED_OUT or (record.surge is not None and record.surge.cause in NOT_STARTING):
        return True
    if not record.counts or seen.ready_at is None:
        return False
    # A surge's replacement was Ready before the eviction, so a later time is that of a recovery.
    if record.surge is not None and seen.ready_at > record.at:
        return True
    new = context.cluster.pods.get(seen.replacement_uid or "")
    if new is None or new.terminating:
        return False
    return not _is_healthy(new) or (new.ready_since or 0.0) > seen.ready_at

"""Decides whether a pod may surge.

A surge detaches the pod from its ReplicaSet, so that the replacement starts before the pod is evicted. A pod that
cannot surge is evicted in the ordinary way only if the checks allow that; see `evicts_first.py`.
"""

from collections.abc import Mapping
from typing import Final

from policies.eviction.checks.stateful import find_second_writer, is_single, opts_in
from policies.eviction.checks.surge_history import why_never_finished
from policies.eviction.checks.two_copies import Copies, check_copies, detached_labels, why_opted_out
from policies.eviction.checks.workers import why_worker_runs_alone
from policies.eviction.context import EvictionContext
from policies.values.cluster import Cluster, Workload
from policies.values.evictions import Candidate, ObstacleKind, Refusal, SurgeObstacle, Urgency
from policies.values.messages import PatchCause, cause_of, with_advice
from policies.values.pods import MOVE_FOR_LOAD, Pod, is_stateful
from policies.values.resources import LabelSelector
from policies.values.surges import SURGE

NO_SURGE: Final = "no-surge"


def check_no_surge(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Bayplan wanted to start the replacement first, but something now prevents that.

    What to do: Look the message up in [the list of obstacles](#why-a-replacement-cannot-start-first).

    This applies only to changes between the decision and the start. A pod already known to be unable to surge is judged
    as a plain eviction, and `evicts-first`, `ready-floor` or `pdb` then says why no surge was possible.
    """
    why = why_no_surge(candidate, context) if candidate.surge else None
    return None if why is None else Refusal(NO_SURGE, why)


def find_obstacle(candidate: Candidate, context: EvictionContext) -> SurgeObstacle | None:
    """Return what keeps a pod from surging, or None if the snapshot shows nothing. What passes by itself comes last."""
    if not context.policy.eviction.surge.enabled:
        return SurgeObstacle(ObstacleKind.UNSUITED, "eviction.surge.enabled is false")
    return check_copies(candidate, context, waived=Copies.GATEWAY_MISSES_ALL)  # its pods surge one at a time


def why_no_surge(candidate: Candidate, context: EvictionContext) -> str | None:
    obstacle = find_obstacle(candidate, context)
    return None if obstacle is None else obstacle.message


def is_single_worker(candidate: Candidate, context: EvictionContext) -> bool:
    """Return whether the first thing that keeps a pod from surging is that it is a single worker."""
    workload = context.workload(candidate)
    why = workload and why_worker_runs_alone(candidate.pod, workload, context)
    return bool(why) and why == why_no_surge(candidate, context)


def name_opt_ins(candidate: Candidate, context: EvictionContext) -> str:
    """Name the annotations with which a pod moves although a check asks for an opt-in."""
    second_copy = f' and {SURGE}: "true"' if is_single_worker(candidate, context) else ""
    return f'{MOVE_FOR_LOAD}: "true"{second_copy}'


def require_opt_in(check: str, why: str, remedy: str, candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Refuse under `onlySafeMoves`, unless the pod has opted in. `remedy` begins the advice."""
    pod = candidate.pod
    if not context.policy.eviction.only_safe_moves or opts_in(MOVE_FOR_LOAD, pod, context.workload(candidate)):
        return None
    return Refusal(check, with_advice(f"{pod}: {why}", f"{remedy} annotate it {name_opt_ins(candidate, context)}"))


def ask_for_obstacle(candidate: Candidate, context: EvictionContext) -> SurgeObstacle | None:
    """Return what keeps a pod from surging that only the API shows. No optional or safe move is worth a replica."""
    why = context.surge_obstacle(candidate.pod)
    if why is None and (context.policy.eviction.only_safe_moves or context.urgency(candidate) is Urgency.OPTIONAL):
        why = why_replica_is_added(candidate, context)
    if why is None:
        return None
    may_pass = cause_of(why) not in {None, PatchCause.WEBHOOK_DENIED}  # which is an answer, and no error
    return SurgeObstacle(ObstacleKind.BUSY if may_pass else ObstacleKind.UNSUITED, why)


def why_evict_instead(candidate: Candidate, context: EvictionContext) -> str | None:
    """Return why a pod that can surge is better evicted outright, where the checks allow that. This may ask the API."""
    workload = context.workload(candidate)
    may_give_up = not context.policy.eviction.only_safe_moves  # passing errors count there too
    why = why_never_finished(workload, context.view) if workload and may_give_up else None
    return why or why_replica_is_added(candidate, context)


def why_replica_is_added(candidate: Candidate, context: EvictionContext) -> str | None:
    """Name the autoscaler that would keep a replica for a surge's extra pod. This may ask the API."""
    workload = context.workload(candidate)
    autoscaler = None if workload is None else context.autoscaler_of(workload.ref)
    if workload is None or autoscaler is None or not autoscaler.keeps_extra_pod(workload.wanted or 0):
        return None
    return f"HorizontalPodAutoscaler {autoscaler.name} would count the extra pod's memory and add a replica for good"


def runs_alone(pod: Pod, workload: Workload, cluster: Cluster) -> bool:
    """Return whether a single replica shows, by its state or its settings, that a second copy would do harm."""
    strategy = workload.strategy
    forbidden = (strategy and (strategy.recreate or strategy.max_surge < 1)) or why_opted_out(pod, workload)
    has_state = is_stateful(pod) or pod.data_store or pod.disks or find_second_writer(pod, workload, cluster)
    return is_single(workload) and bool(forbidden or has_state)


def why_adopted(pod: Pod, selectors: Mapping[str, LabelSelector]) -> str | None:
    """Name the first controller that would adopt a detached pod, and then delete a pod as surplus."""
    detached = detached_labels(pod)
    adopters = (name for name, selector in selectors.items() if selector.matches(detached))
    return next((f"{name} would adopt the pod" for name in adopters), None)

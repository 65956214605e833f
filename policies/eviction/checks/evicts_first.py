"""Lets a Ready pod leave only by a surge, and lists the exceptions."""

from statistics import median_low
from typing import Final

from policies.eviction.checks.checkpoints import moves_as_job
from policies.eviction.checks.no_probe import ready_wait
from policies.eviction.checks.stateful import opts_in
from policies.eviction.checks.surge import ask_for_obstacle, find_obstacle
from policies.eviction.checks.work import describe_work_at_risk
from policies.eviction.context import EvictionContext
from policies.eviction.slow_starts import explained_start
from policies.values.evictions import Action, Candidate, ObstacleKind, Refusal
from policies.values.formatting import format_duration
from policies.values.pods import MOVE_FOR_LOAD, is_stateful
from policies.values.workload_kinds import DEPLOYMENT, traits_of

EVICTS_FIRST: Final = "evicts-first"


def check_evicts_first(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod would have to be evicted before its replacement runs.

    The message says why the replacement cannot start first. A pod that has just failed a probe is protected too, and so
    is one in which one container works while another crashes.

    What to do: Fix that cause. If the workload can spare a pod, annotate it with `bayplan.dev/move-for-load: "true"`.
    """
    pod = candidate.pod
    partly_ready = pod.health is not None and pod.health.partly_ready
    is_stuck = candidate.action is Action.RESTART and not pod.ready and not partly_ready
    if candidate.surge or is_stuck or not context.policy.eviction.only_safe_moves:
        return None
    if moves_as_job(pod, context) or _cannot_wait(candidate, context):
        return None
    if _has_opted_in(candidate, context) and not (pod.ready and _will_soon_surge(candidate, context)):
        return None
    loss = "a Ready pod" if pod.ready else "a ready container" if partly_ready else "a pod that may turn Ready"
    return Refusal(EVICTS_FIRST, f"{context.ref(candidate)} would lose {loss}")


def _has_opted_in(candidate: Candidate, context: EvictionContext) -> bool:
    if is_stateful(candidate.pod) and context.policy.eviction.stateful_sets_for_load == "always":
        return True
    return opts_in(MOVE_FOR_LOAD, candidate.pod, context.workload(candidate))


def _will_soon_surge(candidate: Candidate, context: EvictionContext) -> bool:
    """Return whether only something that passes, such as an error of the API, keeps a pod from surging."""
    obstacle = find_obstacle(candidate, context) or ask_for_obstacle(candidate, context)
    return obstacle is not None and obstacle.kind is ObstacleKind.BUSY


def _cannot_wait(candidate: Candidate, context: EvictionContext) -> bool:
    """Return whether a Deployment's pod must leave a node that would run out of memory during a surge."""
    if traits_of(context.ref(candidate)) is not DEPLOYMENT or why_surge_is_too_slow(candidate, context) is None:
        return False
    return describe_work_at_risk(candidate, context) is None  # a namespace's opt-in covers only surges


def why_surge_is_too_slow(candidate: Candidate, context: EvictionContext) -> str | None:
    """Return a message if the node would run out of memory during a surge, in which the old pod keeps its own."""
    if candidate.memory_lasts is None:
        return None
    pods = (candidate.pod, *context.siblings(candidate))
    policy = context.policy
    spans = (pod.ready_since - pod.bound_at for pod in pods if pod.ready and pod.ready_since and pod.bound_at)
    # A longer span means that the pod was unready again since its start.
    longest = policy.eviction.landing_timeout + explained_start(candidate.pod)
    starts = [max(0.0, span) for span in spans if span <= longest]
    wait = ready_wait(candidate.pod, context.workload(candidate), context)
    # A sample is up to a step old, and the surge may end a step late.
    takes = median_low(starts or [0.0]) + wait + 2 * policy.signals.step
    if takes < candidate.memory_lasts:
        return None
    return f"memory runs out in {format_duration(candidate.memory_lasts)}, and a surge takes {format_duration(takes)}"

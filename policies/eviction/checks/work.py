"""Protects build agents, queue workers and the like while they are busy. See docs/setup/which-pods-move.md."""

from typing import Final

from policies.eviction.checks.stateful import is_single, opts_in
from policies.eviction.checks.surge import name_opt_ins
from policies.eviction.checks.work_in_progress import describe_work, may_be_worker
from policies.eviction.context import EvictionContext
from policies.values.evictions import Candidate, Refusal, Urgency
from policies.values.messages import with_advice
from policies.values.pods import MOVE_FOR_LOAD

WORK_IN_PROGRESS: Final = "work-in-progress"


def check_work_in_progress(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod is a worker, and has not been measured to be idle.

    An unmeasured [worker](../setup/which-pods-move.md#busy-workers) never counts as idle, and neither does one with a
    GPU. A busy worker stays even if its node runs short of memory.

    What to do: If its tasks are safe to retry, annotate it with `bayplan.dev/move-for-load: "true"`.

    A surge does not help, because it ends the old pod too. Without `eviction.onlySafeMoves`, Services do not count, and
    a busy worker still moves to fix broken placement.
    """
    work = describe_work_at_risk(candidate, context)
    exempt = _namespace_opts_in if context.policy.eviction.only_safe_moves else is_repair
    if work is None or exempt(candidate, context):
        return None
    advice = f"to move it anyway, annotate it {name_opt_ins(candidate, context)}"
    return Refusal(WORK_IN_PROGRESS, with_advice(f"{candidate.pod}: {work}", advice))


def moves_only_while_idle(candidate: Candidate, context: EvictionContext) -> bool:
    """Return whether `onlySafeMoves` would keep a pod if it had a task."""
    if not (context.policy.eviction.only_safe_moves and may_be_worker(candidate.pod, context.cluster, context.policy)):
        return False
    return check_work_in_progress(candidate, context.with_recent_cpu({})) is not None


def _namespace_opts_in(candidate: Candidate, context: EvictionContext) -> bool:
    """Return whether a namespace lets a worker with several replicas move, and the worker's owner says nothing else."""
    pod = candidate.pod
    workload = context.workload(candidate)
    if workload is None or is_single(workload) or MOVE_FOR_LOAD in {*pod.annotations, *workload.annotations}:
        return False
    return context.cluster.namespace_annotations.get(pod.namespace, {}).get(MOVE_FOR_LOAD) == "true"


def describe_work_at_risk(candidate: Candidate, context: EvictionContext) -> str | None:
    """Describe the work that a move would destroy, unless the pod's owner has agreed to that."""
    work = describe_work(candidate.pod, context)
    return None if work is None or opts_in(MOVE_FOR_LOAD, candidate.pod, context.workload(candidate)) else work


def is_repair(candidate: Candidate, context: EvictionContext) -> bool:
    """Return whether the pod itself is in trouble, as on a failing node. A plan's other pods only make room for it."""
    rule = context.policy.rules.get(candidate.rule)
    return rule is not None and rule.urgency is Urgency.REPAIR

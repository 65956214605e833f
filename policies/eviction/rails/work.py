"""Protects build agents, queue workers and the like while they are busy. See docs/setup/which-pods-move.md."""

from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.rails.stateful import opts_in
from policies.eviction.rails.work_in_progress import can_be_seen_idle, describe_work
from policies.values.evictions import Candidate, Refusal, Urgency
from policies.values.pods import MOVE_FOR_LOAD

WORK_IN_PROGRESS: Final = "work-in-progress"


def check_work_in_progress(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """The pod looks like a queue worker or build agent, and has not been measured to be idle.

    Bayplan still moves it to fix broken placement, and restarts it if it is stuck.

    An unmeasured worker never counts as idle, and neither does a named worker with a GPU. A busy worker stays even if
    its node runs short of memory.

    What to do: Wait until it is idle. If its tasks are safe to retry, annotate it with
    `bayplan.dev/move-for-load: "true"`.

    It is not moved for load, memory or objectives, by optional rules, or by any plan, consolidation included. A surge
    does not help, because it ends the old pod too. An annotation on the pod takes precedence over the workload's.
    """
    work = describe_work_at_risk(candidate, context)
    if work is None or is_repair(candidate, context):
        return None
    return Refusal(WORK_IN_PROGRESS, f'{candidate.pod}: {work}; to move it anyway, annotate it {MOVE_FOR_LOAD}: "true"')


def describe_work_at_risk(candidate: Candidate, context: EvictionContext) -> str | None:
    """Describe the work that a move would destroy, unless the pod's owner has agreed to that."""
    work = describe_work(candidate.pod, context)
    return None if work is None or opts_in(MOVE_FOR_LOAD, candidate.pod, context.workload(candidate)) else work


def is_repair(candidate: Candidate, context: EvictionContext) -> bool:
    """Return whether the pod itself is in trouble, as on a failing node. A plan's other pods only make room for it."""
    rule = context.policy.rules.get(candidate.rule)
    return rule is not None and rule.urgency is Urgency.REPAIR


def never_seen_idle(candidate: Candidate, context: EvictionContext) -> bool:
    """Return whether waiting cannot lift the refusal."""
    return not can_be_seen_idle(candidate.pod, context)

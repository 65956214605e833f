"""Install a plan: make it the running one, take the slot and wait for the extender replicas to acknowledge it."""

from typing import Final

from descheduler.plans import end_reasons
from descheduler.plans.dependencies import PlanDependencies
from descheduler.plans.execution.guard import AbortWatcher, PlanGuard
from descheduler.plans.outcome import StopReason
from descheduler.plans.store import SlotTaken
from policies.values.plans import Plan
from sources.kube import api

ACKNOWLEDGED_WITHIN: Final = 5.0
_GATE_WITHIN: Final = 5.0
_SHOWN_WITHIN: Final = 8.0  # a replica is dead once its Lease is unchanged for 6 s
_ACKNOWLEDGEMENT_POLL: Final = 0.125
_INSTALL_TRIES: Final = 3
_INSTALL_RETRY_SECONDS: Final = 0.5
_INSTALL_POLL: Final = 0.25


def enter_gate(deps: PlanDependencies, name: str) -> bool:
    """Make a plan the running one, waiting up to 5 s if a cycle is claiming a move."""
    ends = deps.clock.monotonic() + _GATE_WITHIN
    while not deps.gate.enter(name):
        if deps.clock.monotonic() >= ends or deps.pause(_INSTALL_POLL):
            return False
    return True


def await_replica_liveness(deps: PlanDependencies) -> None:
    """Wait, for at most 8 s, until every extender replica is known to be either alive or dead."""
    ends = deps.clock.monotonic() + _SHOWN_WITHIN
    while deps.replicas.look() is None and deps.replicas.unsure() and deps.clock.monotonic() < ends:
        if deps.pause(_INSTALL_POLL):
            return


def install(guard: PlanGuard) -> StopReason | None:
    """Take the slot and wait for every live replica to acknowledge the plan; return the reason on failure."""
    return guard.check_process() or take_slot(guard.deps, guard.plan) or await_acknowledgement(guard)


def take_slot(deps: PlanDependencies, plan: Plan) -> StopReason | None:
    """Put a plan into the slot, retrying API errors; return the reason on failure."""
    for left in reversed(range(_INSTALL_TRIES)):
        try:
            deps.slot.take(plan)
        except SlotTaken as taken:
            return StopReason(word=end_reasons.SLOT, reason=str(taken))
        except api.ApiError as error:
            if not left or deps.pause(_INSTALL_RETRY_SECONDS):
                return StopReason(word=end_reasons.SLOT, reason=f"the slot could not be taken: {error}")
        else:
            break
    return None


def await_acknowledgement(guard: PlanGuard) -> StopReason | None:
    """Wait up to 5 s for every live replica to acknowledge the plan; return the reason on failure."""
    deps = guard.deps
    abort_watcher = AbortWatcher(guard)
    ends = deps.clock.monotonic() + ACKNOWLEDGED_WITHIN
    while True:
        lacking = deps.replicas.look() or deps.replicas.lacking(guard.plan.version)
        stop_reason = guard.check_process() or abort_watcher.poll()
        if stop_reason is not None or lacking is None:
            return stop_reason
        if deps.clock.monotonic() >= ends:
            late = f"not acknowledged within {ACKNOWLEDGED_WITHIN:.0f} s: {lacking}"
            return StopReason(word=end_reasons.NOT_ACKNOWLEDGED, reason=late)
        deps.pause(_ACKNOWLEDGEMENT_POLL)

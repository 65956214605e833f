"""Decides whether the descheduler is halted: it then starts nothing, and undoes what is under way.

Surges, plans and closed nodes all ask here, so that every way of stopping has the same effect (docs/operating.md).
"""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.rails.cluster import NO_EXTENDER, READABLE, UNUSABLE_NODES, is_paused
from policies.eviction.rails.failed_starts import PODS_NOT_STARTING
from policies.eviction.rails.order import CLUSTER_RAILS
from policies.model.policy import Policy
from policies.values.controls import Controls
from policies.values.evictions import Candidate, Refusal
from policies.values.pods import Pod
from policies.values.status import State

# Under these rails no surge can end well. The others let it finish, or wait until its own deadline.
_OUTAGES: Final = frozenset({PODS_NOT_STARTING, UNUSABLE_NODES})


@dataclass(frozen=True, slots=True)
class Halt:
    """Why the descheduler is halted, as the state that it reports and in words."""

    state: State
    message: str


def find_halt(policy: Policy, controls: Controls) -> Halt | None:
    """Return why every surge and plan must be undone and every closed node opened, or None."""
    return next(_halts(policy, controls), None)


def find_standstill(controls: Controls) -> Halt | None:
    """Return a lasting stop under which no plan goes on and no node is emptied, although a rule's surge may finish."""
    # A replica that serves any scheduler can still follow plans.
    stop = next((one for one in controls.lasting_stops if one.rail != NO_EXTENDER or not controls.schedulers), None)
    return None if stop is None else Halt(State.BLIND if stop.rail == READABLE else State.STOPPED, str(stop))


def _halts(policy: Policy, controls: Controls) -> Iterator[Halt]:
    if is_paused(policy, controls):
        yield Halt(State.PAUSED, str(controls.pause or "eviction.paused is set in the policy"))
    if controls.rejection is not None:
        yield Halt(State.POLICY_REJECTED, f"the newest policy was rejected: {controls.rejection}")
    if policy.eviction.mode == "observe":
        yield Halt(State.OBSERVING, "eviction.mode is observe")
    yield from (Halt(State.STOPPED, str(stop)) for stop in controls.lasting_stops if stop.rail in _OUTAGES)


def cluster_halts(context: EvictionContext) -> Iterator[Refusal]:
    """Check the cluster-wide rails with a dummy pod that has only a scheduler name."""
    for scheduler in context.policy.scope.scheduler_names:
        pod = Pod(namespace="", name="", uid="", scheduler_name=scheduler)
        candidate = Candidate(pod=pod, node="", rule="", reason="", needs_extender=context.policy.needs_extender)
        yield from filter(None, (rail.check(candidate, context) for rail in CLUSTER_RAILS))

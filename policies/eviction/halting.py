"""Decides whether the descheduler is halted: it then starts nothing, and undoes what is under way.

Surges, plans and closed nodes all ask here, so that every way of stopping has the same effect.
"""

from collections.abc import Iterator
from dataclasses import dataclass

from policies.eviction.checks.cluster import NO_EXTENDER, is_paused
from policies.eviction.checks.order import Trait, checks_with, state_under
from policies.model.policy import Policy
from policies.values.controls import Controls
from policies.values.status import State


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
    stop = next((stop for stop in controls.lasting_stops if stop.check != NO_EXTENDER or not controls.schedulers), None)
    return None if stop is None else Halt(state_under(stop), str(stop))


def _halts(policy: Policy, controls: Controls) -> Iterator[Halt]:
    if is_paused(policy, controls):
        yield Halt(State.PAUSED, str(controls.pause or "eviction.paused is set in the policy"))
    if controls.rejection is not None:
        yield Halt(State.POLICY_REJECTED, f"the newest policy was rejected: {controls.rejection}")
    if not policy.acts:
        yield Halt(State.OBSERVING, policy.why_observing())
    outages = (stop for stop in controls.lasting_stops if stop.check in checks_with(Trait.OUTAGE))
    yield from (Halt(State.STOPPED, str(stop)) for stop in outages)

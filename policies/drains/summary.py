"""Describes held evictions as JSON, which `bayplan status`, `bayplan explain` and the page share."""

import math
from collections import Counter
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any, Final

from policies.drains.deadlines import deadline_of
from policies.model.drains import Drains
from policies.values.drains import EvictionHold, HoldPhase, PassCause
from policies.values.formatting import format_count, format_duration
from policies.values.handover import format_time
from policies.values.messages import WaitCause, cause_of

_MOST_ENDED: Final = 20
_OUTCOMES: Final[Mapping[str, str]] = {
    "replaced": "replaced first",
    PassCause.OBSERVING: "only observed",
    PassCause.HALTED: "let through by a stop",
    PassCause.DEADLINE: "timed out",
    PassCause.CANNOT_SURGE: "could not surge",
    PassCause.NOT_NEEDED: "needed no surge",
    PassCause.STRANDED: "left early for a workload that needed the node back",
}


def describe_holds(
    holds: Collection[EvictionHold], settings: Drains | None, *, now: float, halted: bool = False
) -> dict[str, Any]:
    """Return the open holds by node, the last ended ones, and the totals of all ended ones.

    `settings` is None if the policy is unknown. While `halted`, every eviction passes, whatever its hold still says.
    """
    opened = sorted((hold for hold in holds if not hold.ended), key=_worst_first)
    ended = sorted((hold for hold in holds if hold.ended), key=lambda hold: -hold.changed_at)
    return {
        "open": [_describe(hold) | _progress(hold, settings, now=now, halted=halted) for hold in opened],
        "last": [_describe(hold) | {"outcome": hold.outcome, "gapSeconds": hold.gap} for hold in ended[:_MOST_ENDED]],
        "ended": _sum_up(ended, settings or Drains(), now=now) if ended else None,
    }


def _worst_first(hold: EvictionHold) -> tuple[str, bool, bool, float, str]:
    why = cause_of(hold.message)
    return hold.node, why is not WaitCause.NOT_SCHEDULED, why is not WaitCause.NOT_READY, hold.requested_at, str(hold)


def _describe(hold: EvictionHold) -> dict[str, Any]:
    return {
        "pod": str(hold),
        "node": hold.node,
        "workload": hold.workload and str(hold.workload),
        "caller": hold.caller,
        "drainer": hold.drainer,
        "requestedAt": format_time(hold.requested_at),
        "phase": hold.phase,
        "replacement": hold.replacement,
        "message": hold.message or "the descheduler has not taken it up yet",
    }


def _progress(hold: EvictionHold, settings: Drains | None, *, now: float, halted: bool) -> dict[str, Any]:
    deadline = hold.deadline if settings is None else deadline_of(hold, settings)
    left = max(0, math.ceil(deadline - now)) if deadline else None
    waits = (hold.holding and hold.phase is not HoldPhase.LANDED) or hold.phase is HoldPhase.GIVING_BACK
    held = waits and not halted and left != 0
    if hold.phase is HoldPhase.GIVING_BACK:
        state = "being undone"
    elif held:
        state = "held" if left is None else f"held, {format_duration(left)} left"
    else:
        state = "evicted, no Ready pod yet" if hold.phase is HoldPhase.EVICTED else "may go"
    return {"held": held, "secondsLeft": left if held else None, "state": state}


def _sum_up(ended: Sequence[EvictionHold], settings: Drains, *, now: float) -> dict[str, Any]:
    avoidable = [hold.gap for hold in ended if hold.gap and was_avoidable(hold, settings)]
    others = [hold.gap for hold in ended if hold.gap and not was_avoidable(hold, settings)]
    since = min(hold.requested_at for hold in ended)
    totals = {
        "since": format_time(since),
        "outcomes": dict(Counter(str(hold.outcome) for hold in ended).most_common()),
        "gaps": {"count": len(others), "seconds": round(sum(others), 1)},
        "avoidableGaps": {"count": len(avoidable), "seconds": round(sum(avoidable), 1)},
        "unmeasured": sum(hold.phase is HoldPhase.DONE and hold.gap is None for hold in ended),
    }
    return totals | {"message": "; ".join(_in_words(totals, age=max(0, round(now - since))))}


def was_avoidable(hold: EvictionHold, settings: Drains) -> bool:
    """Return whether an eviction that was only observed had its replacement Ready within the deadline."""
    return hold.observed and (hold.gap or 0.0) <= deadline_of(hold, settings) - hold.requested_at


def _in_words(totals: dict[str, Any], *, age: float) -> Iterator[str]:
    def downtime(key: str) -> str:
        periods = format_count(totals[key]["count"], "period")
        return f"{periods} of downtime ({format_duration(totals[key]['seconds'])} in all)"

    outcomes = ", ".join(f"{count} {_OUTCOMES.get(name, name)}" for name, count in totals["outcomes"].items())
    yield f"{outcomes} in the past {format_duration(age)}"
    if totals["gaps"]["count"]:
        yield downtime("gaps")
    if totals["avoidableGaps"]["count"]:
        yield f"enforcing would have saved {downtime('avoidableGaps')}"
    if totals["unmeasured"]:
        yield f"{totals['unmeasured']} not seen Ready again"
    elif not totals["gaps"]["count"] and not totals["avoidableGaps"]["count"]:
        yield "none of these had downtime"

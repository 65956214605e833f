"""Says how a service stands against its objective, and what is known of its limit. No decision reads this."""

from collections.abc import Sequence
from enum import StrEnum
from typing import Final

from policies.values.formatting import format_count, format_share
from policies.values.load_evidence import is_load_shown, is_no_node_quiet_enough
from policies.values.tolerances import CurvePoint, Service

_HIGH_USE: Final = 0.995  # rounds to 100%


class ServiceState(StrEnum):
    """A service's state, the most pressing first."""

    MISSED = "missed"
    """At least one replica misses the objective.

    What to do: Run `bayplan explain workload` to see what Bayplan does about it.
    """
    DISABLED = "disabled"
    """Bayplan cannot use the objective (Event `ObjectiveIgnored`). For example, it cannot be parsed, or its namespace
    is not in `objectives.namespaces`.

    What to do: Correct what the message names.
    """
    UNMEASURED = "unmeasured"
    """No replica has a usable measurement (Event `ObjectiveNotMeasured`). The histogram may be missing or stale, the
    requests too few, the series shared with another pod, or the objective may lie between two bucket bounds.

    What to do: Run `bayplan doctor`, which names the histograms that it finds.
    """
    MET = "met"
    """Every measured replica meets the objective.

    What to do: No action is needed.
    """


def state_of(service: Service) -> ServiceState:
    """Return a service's state. One replica that misses the objective is enough."""
    if service.measured:
        return ServiceState.MISSED if service.missing else ServiceState.MET
    return ServiceState.DISABLED if service.problem else ServiceState.UNMEASURED


def describe_service(service: Service) -> str:
    """Describe the slowest replica and the limit: `p99 410 ms against 250; no limit is known yet`."""
    if state_of(service) is ServiceState.DISABLED:
        return service.problem
    reading = service.worst if service.measured else f"no replica is measured for {service.objective}"
    return "; ".join(filter(None, (reading, _limit(service), service.problem)))


def _limit(service: Service) -> str:
    if service.tolerates is None:
        is_hopeless = service.missing and is_no_node_quiet_enough(service.curve)
        return "no node is quiet enough" if is_hopeless else "no limit is known yet"
    if service.tolerates >= _HIGH_USE:
        return "a busy node is not known to slow it"
    below = f"on nodes below {format_share(service.tolerates)} CPU"
    if is_load_shown(service.curve):
        return f"this service does well {below}"
    # A very large report leaves the samples out, so nothing can be said about them.
    return f"this service is taken to do well {below}" + (", which is a guess so far" if service.curve else "")


def describe_evidence(service: Service) -> str:
    """Describe a limit's evidence: `met at 40% to 65% CPU (31 samples), missed at 85% CPU (4 samples)`."""
    met = [point for point in service.curve if point.log_ratio <= 0]
    missed = [point for point in service.curve if point.log_ratio > 0]
    sides = [f"{verb} at {_span(points)}" for verb, points in (("met", met), ("missed", missed)) if points]
    if not sides or not service.tolerates or is_load_shown(service.curve):
        return ", ".join(sides)
    doubt = "the limit is extrapolated" if len(sides) == 1 else "the difference may be noise"
    return f"{', '.join(sides)}; {doubt}"


def _span(points: Sequence[CurvePoint]) -> str:
    ends = dict.fromkeys(format_share(point.use) for point in (min(points), max(points)))
    samples = max(1, round(sum(point.weight for point in points)))
    return f"{' to '.join(ends)} CPU ({format_count(samples, 'sample')})"

"""Says an assessment in words, the most important first. The terminal and the HTML report share them."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from itertools import zip_longest
from typing import Final

from bayplan.assess.assessment import PRESET, Assessment
from bayplan.assess.gain import Gain
from bayplan.assess.overload import Cause, Overload
from bayplan.assess.pods import Hold, PodTrouble
from policies.values.formatting import format_count, format_duration, format_number, format_quantity, format_share
from policies.values.resources import CPU

_WORTHWHILE: Final = 0.9  # of the overload may remain for the estimate to count as a gain


@dataclass(frozen=True, slots=True)
class Section:
    """A sentence that answers one question, and the details under it."""

    headline: str
    details: Sequence[str] = ()


def describe_source(assessment: Assessment) -> str:
    """Say what was looked at, and where use came from."""
    size = f"{format_count(len(assessment.use.nodes), 'node')} and {format_count(assessment.pods, 'pod')}"
    if assessment.basis == "prometheus":
        return f"{size}. Use: {format_duration(assessment.seconds)} from Prometheus at {assessment.prometheus_url}"
    if assessment.basis == "metrics-server":
        return f"{size}. Use: only the present, from metrics-server. For past days, pass --prometheus-url"
    return f"{size}. Use is not known, so requests are shown. To measure it, pass --prometheus-url"


def sections(assessment: Assessment) -> list[Section]:
    """Return what there is to say, with all details."""
    mobility = assessment.mobility
    movable = f"{mobility.movable:,} of {format_count(mobility.pods, 'pod')} may move under the preset {PRESET}"
    return [
        _overloads(assessment),
        *_pods(assessment),
        Section(_gain(assessment)),
        Section(f"{movable}, DaemonSets aside", [*map(_hold, mobility.holds)]),
        *([Section("Not known", assessment.unknown)] if assessment.unknown else []),
    ]


def moment(seconds: float) -> str:
    """Write a time as `Tue 12 Jan 14:30`, in UTC."""
    return datetime.fromtimestamp(seconds, UTC).strftime("%a %d %b %H:%M")


def _overloads(assessment: Assessment) -> Section:
    if not assessment.knows_nodes:
        return Section("Whether nodes are overloaded is not known")
    count = len({one.node for one in assessment.overloads})
    nodes = format_count(count, "node") if count else "No node"
    is_, was = ("is", "was") if count <= 1 else ("are", "were")
    headline = {
        "prometheus": f"{nodes} {was} overloaded (above 90% for 10 minutes or more)",
        "metrics-server": f"{nodes} {is_} overloaded now (above 90%)",
        "requests": f"{nodes} {is_} more than 90% requested",
    }[assessment.basis]
    return Section(headline, [_overload(one, measured=assessment.basis != "requests") for one in assessment.overloads])


def _overload(overload: Overload, *, measured: bool) -> str:
    resource = "CPU" if overload.resource == CPU else overload.resource
    peak = format_share(overload.peak)
    amount = f"at {peak}" if overload.seconds is None else f"for {format_duration(overload.seconds)}, up to {peak}"
    causes = "; ".join(_cause(one, overload.resource, measured=measured) for one in overload.causes[:2])
    return f"{overload.node}: {resource} {amount}" + (f". {causes}" if causes else "")


def _cause(cause: Cause, resource: str, *, measured: bool) -> str:
    def amount(value: float) -> str:
        return f"{format_number(value)} cores" if resource == CPU else format_quantity(resource, round(value))

    if not measured:
        return f"{cause.workload} requests {amount(cause.use)}"
    requests = (
        "now gone" if cause.requests is None else f"requests {amount(cause.requests) if cause.requests else 'none'}"
    )
    return f"{cause.workload} uses {amount(cause.use)} ({requests})"


def _pods(assessment: Assessment) -> Iterator[Section]:
    found = (
        (assessment.misplaced, "breaks a placement constraint", "break a placement constraint"),
        (assessment.stuck, "is stuck", "are stuck"),
        (assessment.waiting, "waits although the cluster has room", "wait although the cluster has room"),
    )
    for pods, one, several in found:
        if pods:
            yield Section(f"{format_count(len(pods), 'pod')} {one if len(pods) == 1 else several}", _troubles(pods))
    if not any(pods for pods, *_ in found):
        yield Section("No pod is misplaced, stuck or waiting for room" if assessment.knows_nodes else "No pod is stuck")


def _troubles(pods: Sequence[PodTrouble]) -> list[str]:
    """List pods so that the first few show every kind of trouble."""
    kinds = sorted({one.kind for one in pods})
    by_kind = (sorted(f"{one.pod}: {one.reason}" for one in pods if one.kind == kind) for kind in kinds)
    return [line for turn in zip_longest(*by_kind) for line in turn if line is not None]


def _gain(assessment: Assessment) -> str:
    if assessment.basis == "requests" or not assessment.knows_nodes:
        return "The gain of moves for load cannot be estimated without measured use"
    if not assessment.overloads:
        return "There is nothing to gain from moves for load"
    if assessment.gain is None:
        cpu = any(one.resource == CPU for one in assessment.overloads)
        return f"The gain cannot be estimated {'without the use of the pods' if cpu else 'for memory'}"
    return _estimate(assessment.gain, recorded=assessment.basis == "prometheus")


def _estimate(gain: Gain, *, recorded: bool) -> str:
    length = format_duration(gain.end - gain.start)
    when = f"the worst {length} (from {moment(gain.start)} UTC)" if recorded else f"{length} of the present use"
    if gain.overload_with > _WORTHWHILE * gain.overload_without:
        why = "the whole cluster is full, so add capacity" if gain.cluster_full else "no allowed move helps"
        return f"Estimate for {when}: there is nothing to gain; {why}"
    before, after = (format_number(one / 3600) for one in (gain.overload_without, gain.overload_with))
    moves = format_count(gain.moves, "move")
    return f"Estimate for {when}: {moves} would cut CPU overload from {before} to {after} node-hours"


def _hold(hold: Hold) -> str:
    return f"{hold.pods:,} held by {hold.rail}, such as {hold.example}" + (f": {hold.remedy}" if hold.remedy else "")

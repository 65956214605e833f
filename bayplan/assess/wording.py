"""Says an assessment in words, the most important first. The terminal and the HTML report share them."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from itertools import zip_longest
from typing import Final

from bayplan.assess.assessment import Assessment
from bayplan.assess.drains import DrainOutlook
from bayplan.assess.gain import Gain
from bayplan.assess.health import NOT_READY, Health
from bayplan.assess.mobility import ProtectedPods, Release
from bayplan.assess.objectives import ServiceRow
from bayplan.assess.pods import PodTrouble
from bayplan.assess.summary import describe_basis, why_gain_is_open
from bayplan.assess.workloads import WorkloadRow
from bayplan.fewer_nodes.wording import describe_gain, headline, pins_by_check
from bayplan.gathering.overload import Cause, Overload
from policies.drains.preview import Outcome
from policies.eviction.checks.cluster import READABLE
from policies.totals.wording import in_hours
from policies.values.consolidation import Consolidation, PinGain, StayReason
from policies.values.formatting import (
    format_count,
    format_duration,
    format_number,
    format_quantity,
    format_share,
    name_some,
)
from policies.values.pods import NO_EVICT, Phase
from policies.values.resources import CPU
from policies.values.surges import SURGE

_STATES: Final = {
    Phase.PENDING.value: ("is Pending", "are Pending"),
    Phase.FAILED.value: ("has failed", "have failed"),
    NOT_READY: ("is not Ready", "are not Ready"),
}

NEXT_STEPS: Final = "To install Bayplan"


@dataclass(frozen=True, slots=True)
class Detail:
    """A line about a node, a pod or some pods, in which `text` follows `subject`. The notes go below it.

    `kept_pods` is how many pods the line accounts for, in the list of what keeps pods in place.
    """

    subject: str
    text: str
    notes: Sequence[str] = ()
    kept_pods: int = 0


@dataclass(frozen=True, slots=True)
class Section:
    """A sentence that answers one question, and the details under it. With `is_whole`, the screen shows them all."""

    headline: str
    details: Sequence[Detail] = ()
    is_gain: bool = False
    is_whole: bool = False


def describe_source(assessment: Assessment) -> str:
    """Say what was looked at, and where usage came from."""
    size = f"{format_count(len(assessment.use.nodes), 'node')} and {format_count(assessment.pods, 'pod')}"
    if assessment.basis == "prometheus":
        span = format_duration(assessment.seconds) if assessment.seconds > assessment.use.step else "one measurement"
        return f"{size}. Usage: {span} from Prometheus at {assessment.prometheus_url}"
    if assessment.basis != "requests":
        service = "the descheduler" if assessment.judged_by.policy.steers_by_webhook else "extender"
        source = {"snapshot": "the snapshot", "extender": service}.get(assessment.basis, assessment.basis)
        return f"{size}. Usage: only the present, from {source}. For past days, pass --prometheus-url"
    shown = ", so requests are shown" if assessment.knows_nodes else ""
    return f"{size}. Usage is not known{shown}. To measure it, pass --prometheus-url"


def alerts(assessment: Assessment) -> list[Section]:
    """Return what a reader must know first: that the input is partial, and what is down."""
    return [*([Section(assessment.partial)] if assessment.partial else []), *_outage(assessment.health)]


def _outage(health: Health) -> Iterator[Section]:
    if nodes := health.not_ready_nodes:
        title = f"{format_count(len(nodes), 'node')} {'is' if len(nodes) == 1 else 'are'} NotReady"
        yield Section(f"{title}: {name_some(nodes)}")
    counts = Counter(trouble.kind for trouble in health.pods)
    states = (
        f"{format_count(counts[state], 'pod')} {_STATES[state][counts[state] > 1]}"
        for state in _STATES
        if counts[state]
    )
    if counts:
        yield Section(", ".join(states), _troubles(health.pods))


def sections(assessment: Assessment) -> Iterator[Section]:
    """Yield what there is to say, with all details."""
    yield _overloads(assessment)
    yield from _requests(assessment)
    yield from _services(assessment.services)
    yield from _pods(assessment)
    if assessment.gain and not why_gain_is_open(assessment):
        yield Section(_estimate(assessment.gain, recorded=assessment.basis == "prometheus"), is_gain=True)
    mobility = assessment.mobility
    if mobility.pods:
        movable = f"{mobility.movable} of {format_count(mobility.pods, 'Ready pod')} may move"
        holds = [*map(_protected_pods, mobility.holds)]
        yield Section(f"{movable} under {assessment.judged_by}, DaemonSets aside", holds)
    if mobility.releases:
        yield _releases(mobility.releases)
    yield from _losses(assessment.workloads)
    yield from _reviews(assessment.workloads)
    if assessment.consolidation:
        yield _fewer_nodes(assessment.consolidation, assessment)
    if assessment.pods:
        yield _drains(assessment.drains, assessment)
    if assessment.unknown:
        yield Section("Not known", [Detail("", unknown) for unknown in assessment.unknown])


def moment(seconds: float) -> str:
    """Write a time as `Tue 12 Jan 14:30`, in UTC."""
    return datetime.fromtimestamp(seconds, UTC).strftime("%a %d %b %H:%M")


def _overloads(assessment: Assessment) -> Section:
    if not assessment.knows_nodes:
        return Section("Whether nodes are overloaded is not known")
    count = len({overload.node for overload in assessment.overloads})
    nodes = format_count(count, "node") if count else "No measured node" if assessment.unmeasured else "No node"
    is_, was = ("is", "was") if count <= 1 else ("are", "were")
    title = {
        "prometheus": f"{nodes} {was} overloaded (above 90% for 10 minutes or more)",
        "requests": f"{nodes} {is_} more than 90% requested",
    }.get(assessment.basis, f"{nodes} {is_} overloaded now (above 90%)")
    return Section(
        title, [_overload(overload, measured=assessment.basis != "requests") for overload in assessment.overloads]
    )


def _overload(overload: Overload, *, measured: bool) -> Detail:
    resource = "CPU" if overload.resource == CPU else overload.resource
    peak = format_share(overload.peak)
    amount = f"at {peak}" if overload.seconds is None else f"for {format_duration(overload.seconds)}, up to {peak}"
    causes = [_cause(cause, overload.resource, measured=measured) for cause in overload.causes]
    return Detail(overload.node, f": {resource} {amount}", causes)


def _cause(cause: Cause, resource: str, *, measured: bool) -> str:
    def amount(value: float) -> str:
        if resource != CPU:
            return format_quantity(resource, round(value))
        return "1 core" if format_number(value) == "1" else f"{format_number(value)} cores"

    if not measured:
        return f"{cause.workload} requests {amount(cause.use)}"
    requests = (
        "now gone" if cause.requests is None else f"requests {amount(cause.requests) if cause.requests else 'none'}"
    )
    return f"{cause.workload} uses {amount(cause.use)} ({requests})"


def _requests(assessment: Assessment) -> Iterator[Section]:
    """List the workloads that request too little, beginning with the largest cause of the worst overload."""
    advice = {f"{row.ref.namespace}/{row.ref.name}": row.requests for row in assessment.workloads if row.requests}
    causes = (cause.workload for overload in assessment.overloads for cause in overload.causes)
    names = [name for name in dict.fromkeys((*causes, *advice)) if name in advice]
    details = [Detail(name, advice[name].removeprefix("It")) for name in names]
    if len(details) > 1:
        yield Section(f"{len(details)} workloads request too little", details)
    elif details:
        yield Section(details[0].subject + details[0].text)


def _services(services: Sequence[ServiceRow]) -> Iterator[Section]:
    if not services:
        return
    details = [
        Detail(
            service.workload,
            f" ({service.objective or 'invalid'}): {service.measurement}",
            [service.request["message"]] if service.request else [],
        )
        for service in services
    ]
    have = f"{format_count(len(services), 'service')} {'has' if len(services) == 1 else 'have'}"
    measured = sum(bool(service.measured) for service in services)
    is_known = all(service.measured is not None or service.objective is None for service in services)
    outcome = f", of which {measured or 'none'} can be measured" if is_known else ""
    yield Section(f"{have} a latency objective{outcome}", details)


def _pods(assessment: Assessment) -> Iterator[Section]:
    found = (
        (assessment.misplaced, "breaks a placement constraint", "break a placement constraint"),
        (assessment.stuck, "is stuck", "are stuck"),
        (assessment.waiting, "waits although the cluster has room", "wait although the cluster has room"),
    )
    for pods, singular, plural in found:
        if pods:
            verb = singular if len(pods) == 1 else plural
            yield Section(f"{format_count(len(pods), 'pod')} {verb}", _troubles(pods))
    has_trouble = assessment.health != Health() or any(pods for pods, *_ in found)
    if assessment.pods and not has_trouble and not assessment.partial:
        yield Section("No pod is stuck" if assessment.lacks else "No pod is misplaced, stuck or waiting for room")


def _troubles(pods: Sequence[PodTrouble]) -> list[Detail]:
    """List pods so that the first few show every kind of trouble, each by its most common reason."""
    with_reason = Counter(trouble.reason for trouble in pods)
    ranked = sorted(pods, key=lambda trouble: (-with_reason[trouble.reason], trouble.pod))
    of_kind = Counter(trouble.kind for trouble in pods)
    kinds = sorted(of_kind, key=lambda kind: (-of_kind[kind], kind))
    by_kind = ([(trouble.pod, f": {trouble.reason}") for trouble in ranked if trouble.kind == kind] for kind in kinds)
    return [Detail(*trouble) for turn in zip_longest(*by_kind) for trouble in turn if trouble is not None]


def _estimate(gain: Gain, *, recorded: bool) -> str:
    length = format_duration(gain.end - gain.start)
    when = f"the worst {length} (from {moment(gain.start)} UTC)" if recorded else f"{length} of the present use"
    if not gain.is_worthwhile:
        why = "the whole cluster is full, so add capacity" if gain.cluster_full else "no allowed move helps enough"
        return f"Estimate for {when}: {why}"
    before = in_hours(gain.overload_without)
    after = in_hours(gain.overload_with)
    moves = format_count(gain.moves, "move")
    return f"Estimate for {when}: {moves} would cut CPU overload from {before} to {after} node-hours"


def _fewer_nodes(answer: Consolidation, assessment: Assessment) -> Section:
    basis = f"{describe_basis(answer, assessment)}, with {format_share(answer.margin)} left free"
    details = []
    if answer.nodes:
        details.append(
            Detail("", name_some([f"{node.name} ({format_count(node.moves, 'move')})" for node in answer.nodes]))
        )
    priced = bool(assessment.judged_by.loaded.policy.plan.consolidation.prices)
    details += [
        Detail("", describe_gain(gain, answer, priced=priced), _changes(gain)) for gain in reversed(answer.gains)
    ]
    for check, pins in pins_by_check(answer).items():
        node, pin, _ = pins[0]
        passing = "" if check == READABLE or any(other.lasting for _, other, _ in pins) else " for now"
        details.append(
            Detail(
                f"{format_count(len(pins), 'node')} blocked{passing} by the safety check {check}",
                f", such as {node} by {pin.pod}",
                [pin.message + assessment.other_obstacles.get(check, "")],
            )
        )
    return Section(f"{headline(answer)} ({basis})", [*details, *_most_common_stay(answer)])


def _changes(gain: PinGain) -> list[str]:
    """Return the changes if the screen has room for them all, since a part of them would not bring the gain."""
    if len(gain.changes) == 1:
        return [*gain.changes]
    return [f"that takes {len(gain.changes)} changes; `-o json` lists them"]


def _most_common_stay(answer: Consolidation) -> Iterator[Detail]:
    """If no node could go, yield why the nodes that no pod pins stay. The most common reason comes first."""
    stays = {} if answer.nodes else {name: stay for name, stay in answer.stays.items() if not stay.pins}
    counts = Counter(stay.reason for stay in stays.values()).most_common()
    # Nobody expects the control plane to go, and one node usually stays for a rollout's room.
    for reason, count in sorted(counts, key=lambda pair: pair[0] is StayReason.CONTROL_PLANE):
        name = next(name for name, stay in stays.items() if stay.reason is reason)
        yield Detail(f"{format_count(count, 'node')} kept ({reason})", f", such as {name}: {stays[name].message}")


def _drains(outlook: DrainOutlook, assessment: Assessment) -> Section:
    off = _harm(outlook.without_drains)
    on = _harm(outlook.with_drains)
    if not outlook.saved:
        title = off
    elif outlook.why_off is None:
        title = f"{on}; without Bayplan, {off}"
    else:
        title = f"{off}; with drain protection, {on}"
    verbs = {Outcome.HANGS: "hangs", Outcome.GAP: "has downtime", Outcome.UNKNOWN: "is not known"}
    details = [
        Detail(pod.pod, f" {verbs[pod.with_drains.outcome]}: {pod.with_drains.message}")
        for pod in outlook.pods
        if pod.with_drains.outcome in verbs
    ]
    if outlook.saved and outlook.why_off is not None:
        example = next(pod.pod for pod in outlook.pods if pod.with_drains.outcome is Outcome.SURGES)
        step = f"but {outlook.why_off}" if outlook.enabled else "with `drains: {enabled: true}` in the values"
        step = step if assessment.judged_by.installed else "once `enforce` lists their namespaces"
        details.insert(0, Detail(f"{outlook.saved} would be replaced first", f", such as {example}, {step}"))
    assumed = []
    if not assessment.knows_budgets:
        assumed.append("there is no PDB")
    if outlook.saved and assessment.lacks:
        assumed.append("there is room")
    if any(row.needs_node and row.is_saved for row in assessment.workloads):
        assumed.append("a node is added first")
    return Section(f"Draining each node: {title}" + (f" (if {' and '.join(assumed)})" if assumed else ""), details)


def _harm(pods: Mapping[str, int]) -> str:
    downtimes, hangs, unknown = (pods[outcome] for outcome in (Outcome.GAP, Outcome.HANGS, Outcome.UNKNOWN))
    if unknown and not downtimes and not hangs:
        return f"not known for {format_count(unknown, 'pod')}"
    text = f"{format_count(downtimes, 'pod') if downtimes else 'no pod'} with downtime, {hangs or 'none'} hanging"
    return text + (f", {unknown} not known" if unknown else "")


def _protected_pods(protected: ProtectedPods) -> Detail:
    notes = [protected.remedy] if protected.remedy else []
    return Detail(
        f"{protected.pods} kept by {protected.reason}",
        f", such as {protected.example}",
        notes,
        kept_pods=protected.pods,
    )


def _losses(rows: Sequence[WorkloadRow]) -> Iterator[Section]:
    if freed := sorted((row for row in rows if row.loses), key=lambda row: -row.movable):
        yield Section(
            f'{format_count(len(freed), "workload")} would surge without a probe; {NO_EVICT}: "true" keeps one',
            [Detail(f"{row.ref.namespace}/{row.ref.name}", f" loses {row.loses}") for row in freed],
        )


def _reviews(rows: Sequence[WorkloadRow]) -> Iterator[Section]:
    """Name the single replicas with signs of state that Bayplan would move or run twice. The table marks all."""
    if touched := [row for row in rows if row.review and (row.movable or row.drain_with_bayplan is Outcome.SURGES)]:
        count = format_count(len(touched), "single replica")
        yield Section(
            f'Review {count} that may hold state; the annotation {SURGE}: "false" forbids a second copy',
            [Detail(f"{row.ref.namespace}/{row.ref.name}", f": {row.review}") for row in touched],
        )


def _releases(releases: Sequence[Release]) -> Section:
    ranked = sorted(releases, key=lambda release: -release.pods)
    details = []
    for release in ranked:
        effect = f"frees {format_count(release.pods, 'pod')}, and discards {name_some(release.volumes)}"
        details.append(Detail(f"eviction.{release}", f" {effect}"))
    return Section(f"{format_count(ranked[0].pods, 'more pod')} could move if you release more emptyDirs", details)

"""The three sentences at the top of an assessment: overload, cost and upgrades.

They need no term of Bayplan's, and each says what data it rests on.
"""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

import numpy as np

from bayplan.assess.assessment import Assessment
from bayplan.assess.drains import HARMS
from bayplan.assess.fitting.platforms import Layout
from bayplan.assess.workloads import Method, WorkloadRow
from bayplan.gathering.overload import nodes_ever_overloaded
from policies.consolidation.pins import UNMEASURED
from policies.drains.preview import Outcome
from policies.eviction.checks.cluster import READABLE
from policies.totals.wording import in_words
from policies.values.consolidation import Consolidation, StayReason
from policies.values.formatting import format_count, format_number, format_share, name_some
from policies.values.resources import CPU

NOT_KNOWN: Final = "Not known"
NO_GAIN: Final = "Nothing to gain"
_SEE_REPORT: Final = "Bayplan is installed, and `bayplan report` shows what its moves have gained"


@dataclass(frozen=True, slots=True)
class Statement:
    """A sentence, and its gist in a few words."""

    gist: str
    sentence: str


def summarise(assessment: Assessment) -> dict[str, Statement]:
    """Return the statements by their topic."""
    return {"overload": _overload(assessment), "cost": _cost(assessment), "upgrades": _upgrades(assessment)}


def _overload(assessment: Assessment) -> Statement:
    if assessment.basis == "requests" or not assessment.knows_nodes:
        why = "use was not measured" if assessment.basis == "requests" else assessment.lacks or "no use was read"
        return Statement(NOT_KNOWN, f"Overload is not known, because {why}.")
    count = len({overload.node for overload in assessment.overloads})
    recorded = assessment.basis == "prometheus"
    verb = (("is", "are"), ("was", "were"))[recorded][count > 1]
    when = _when(assessment)
    if not count:
        return _no_lasting_overload(assessment, when)
    found = f"{format_count(count, 'node')} {verb} overloaded {when}"
    gain = assessment.gain
    gist = f"{format_count(count, 'node')} overloaded"
    doubt = why_gain_is_open(assessment)
    if gain is None or doubt:
        for_cpu = any(overload.resource == CPU for overload in assessment.overloads)
        why = (assessment.lacks or doubt or "the pods' use is not known") if for_cpu else "the model covers only CPU"
        return Statement(gist, f"{found}; the gain is not estimated, because {why}.")
    if not gain.is_worthwhile:
        why = "the whole cluster is full" if gain.cluster_full else "no allowed move helps enough"
        return _moves_would_not_help(assessment, gist=gist, found=found, why=why)
    removed = format_share(1 - gain.overload_with / gain.overload_without)
    what = "the CPU overload in the worst hours" if recorded else "the CPU overload"
    sentence = f"{found}; Bayplan would remove an estimated {removed} of {what}{_layout_needed(assessment)}."
    return Statement(f"Up to {removed} less", sentence)


def _moves_would_not_help(assessment: Assessment, *, gist: str, found: str, why: str) -> Statement:
    if not assessment.covers_a_day:
        return Statement(gist, f"{found}; moves would not cut CPU overload, as {why}. {_look_longer(assessment)}")
    if _may_have_moved_pods(assessment):
        return Statement(gist, f"{found}, but there is nothing more to gain for CPU: {why}; {_SEE_REPORT}.")
    only_cpu = all(overload.resource == CPU for overload in assessment.overloads)
    return Statement(NO_GAIN if only_cpu else gist, f"{found}, but there is nothing to gain for CPU: {why}.")


def _when(assessment: Assessment) -> str:
    if assessment.basis != "prometheus":
        return "now"
    if assessment.seconds <= assessment.use.step:
        return "in a single measurement"
    return f"in {in_words(assessment.seconds)} of measurements"


def _look_longer(assessment: Assessment) -> str:
    source = "with a day of measurements" if assessment.basis == "prometheus" else "with --prometheus-url"
    return f"That may miss the daily peak: assess again {source}, or at your busiest hour."


def _no_lasting_overload(assessment: Assessment, when: str) -> Statement:
    verb = "was" if assessment.basis == "prometheus" else "is"
    if (assessment.has_bayplan or not assessment.covers_a_day) and (brief := _count_briefly_overloaded(assessment)):
        nodes = f"{format_count(brief, 'node')} {'was' if brief == 1 else 'were'}"
        found = f"{nodes} overloaded for less than 10 minutes {when}"
        if assessment.has_bayplan:
            return Statement("Only brief overload", f"{found}; {_SEE_REPORT}.")
        return Statement(NOT_KNOWN, f"{found}. {_look_longer(assessment)}")
    if assessment.unmeasured:
        total = len(assessment.use.nodes) + len(assessment.missing_nodes)
        nodes = f"{assessment.unmeasured} of {format_count(total, 'node')}"
        return Statement(
            "None seen", f"No measured node {verb} overloaded {when}, but the use of {nodes} is not known."
        )
    if _may_have_moved_pods(assessment):
        return Statement("None with Bayplan", f"No node {verb} overloaded {when}; {_SEE_REPORT}.")
    if not assessment.covers_a_day:
        return Statement(NOT_KNOWN, f"No node {verb} overloaded {when}. {_look_longer(assessment)}")
    return Statement(NO_GAIN, f"No node was overloaded {when}, so there is nothing to gain from moves for load.")


def _count_briefly_overloaded(assessment: Assessment) -> int:
    """An overload may seem short because Bayplan ended it, or because the measurements are short."""
    if assessment.basis != "prometheus":
        return 0
    overloaded_now = {overload.node for overload in assessment.overloaded_now or ()}
    return len(nodes_ever_overloaded(assessment.use) | overloaded_now)


def _may_have_moved_pods(assessment: Assessment) -> bool:
    chosen = assessment.judged_by
    return chosen.policy.moves_pods if chosen.installed else assessment.has_bayplan


def why_gain_is_open(assessment: Assessment) -> str | None:
    """If the model found nothing to gain, name what it had to leave out."""
    if assessment.gain is None or assessment.gain.is_worthwhile:
        return None
    if dark := int(np.isnan(assessment.use.shares[CPU]).all(axis=0).sum()):
        return f"the use of {format_count(dark, 'node')} is not known"
    causes = {cause.workload for overload in assessment.overloads for cause in overload.causes}
    unjudged = (row.ref for row in assessment.workloads if row.moves is Method.UNKNOWN and row.ready)
    names = causes & {f"{ref.namespace}/{ref.name}" for ref in unjudged}
    return f"it is not known whether {min(names)} may move" if names else None


def _layout_needed(assessment: Assessment) -> str:
    is_alone = assessment.layout.name is Layout.ALONE and not assessment.judged_by.installed
    return ", but not with the descheduler alone" if is_alone else ""


def _cost(assessment: Assessment) -> Statement:
    if (fewer := assessment.consolidation) is None:
        why = assessment.lacks or assessment.saving_doubt or "the search failed"
        return Statement(NOT_KNOWN, f"Savings are not known, because {why}.")
    down = len(assessment.health.not_ready_nodes)
    outage = f"{format_count(down, 'node')} {'is' if down == 1 else 'are'} down"
    if not fewer.nodes and not down and (hidden := _what_may_hide_savings(fewer, assessment)):
        return Statement(NOT_KNOWN, f"Savings are not known, because {hidden}.")
    if not fewer.nodes:
        if down:
            return Statement(NOT_KNOWN, f"Savings are not known while {outage}.")
        return _no_saving(fewer, describe_basis(fewer, assessment))
    count = len(fewer.nodes)
    empty = sum(not node.moves for node in fewer.nodes)
    sentence = f"{count} of {format_count(len(assessment.use.nodes), 'node')} could be given up"
    sentence += f" ({_worth(fewer, assessment)}){_layout_needed(assessment)}, {describe_basis(fewer, assessment)}"
    if assessment.unsized and fewer.moves and not fewer.by_load:
        sentence += f", which leave out {format_count(assessment.unsized, 'pod')} without any"
    if fewer.by_load and assessment.unmeasured:
        sentence += ", although some nodes are not measured"
    if empty:
        sentence += f"; {empty} {'is' if empty == 1 else 'are'} empty already"
    sentence += f"; but {outage}." if down else "."
    if fewer.by_load and not assessment.by_signals and not assessment.covers_a_day:
        sentence += " The daily peak may need more nodes."
    return Statement(f"{format_count(count, 'node')} fewer", sentence)


def describe_basis(fewer: Consolidation, assessment: Assessment) -> str:
    """Say by which load the nodes were judged."""
    if not fewer.by_load:
        return "based on requests"
    if assessment.by_signals:
        return "based on the peak that Bayplan expects"
    if assessment.basis == "prometheus":
        return f"based on each node's peak {_when(assessment)}"
    return "based on the present usage"


def _what_may_hide_savings(fewer: Consolidation, assessment: Assessment) -> str | None:
    checks = {pin.check for stay in fewer.stays.values() for pin in stay.pins}
    if READABLE in checks:
        return "some kinds of objects could not be read"
    if UNMEASURED in checks:
        return "some pods request nothing, and their use was not measured"
    if assessment.unmeasured and any(stay.reason is StayReason.HEADROOM for stay in fewer.stays.values()):
        return f"the use of {format_count(assessment.unmeasured, 'node')} was not measured"
    return None


def _no_saving(fewer: Consolidation, basis: str) -> Statement:
    """However long usage was measured, the search knows only the pods that run now. So it rules out no later saving."""
    pins = [stay.pins for stay in fewer.stays.values() if stay.pins]
    if most := max((gain.nodes for gain in fewer.gains), default=0):
        sentence = f"No node could be given up now, {basis}, but {most} could if more workloads were allowed to move."
        return Statement("No saving yet", sentence)
    if any(not any(pin.lasting for pin in some) for some in pins):
        return Statement("No saving yet", "No node could be given up right now, while some pods are new or busy.")
    if closed := sum(stay.reason is StayReason.UNUSABLE for stay in fewer.stays.values()):
        cordoned = format_count(closed, "cordoned node")
        return Statement("No saving found", f"No node in service could go now, {basis}; that leaves out {cordoned}.")
    if not fewer.proven and fewer.nodes_bound:
        return Statement("No saving found", f"The search found no node to give up, {basis}, but cannot rule one out.")
    later = "If your workloads scale down at quiet hours, assess again then."
    return Statement("No saving now", f"No node could be given up now, {basis}. {later}")


def _worth(fewer: Consolidation, assessment: Assessment) -> str:
    if assessment.price:
        prices = f"{format_number(fewer.saving)} of {format_number(assessment.price)}"
        return f"{format_share(fewer.saving / assessment.price)} of the cost: {prices} by your node costs"
    cores = assessment.requests[CPU].allocatable
    spare = float(np.nansum(cores[np.isin(assessment.use.nodes, fewer.names)]))
    return f"{format_share(spare / np.nansum(cores))} of the cores"


def _upgrades(assessment: Assessment) -> Statement:
    today = Counter(row.drain for row in assessment.workloads)
    harmed = [row for row in assessment.workloads if row.drain in HARMS]
    upgrade = "Among the workloads seen, a node upgrade now" if assessment.partial else "A node upgrade now"
    if not assessment.knows_budgets:
        upgrade += " (if no disruption budget applies)"
    if not harmed:
        if today[Outcome.UNKNOWN] or assessment.partial or not assessment.workloads:
            count = format_count(today[Outcome.UNKNOWN], "workload")
            why = f"{count} cannot be judged" if today[Outcome.UNKNOWN] else assessment.lacks or "no pod runs"
            return Statement(NOT_KNOWN, f"Outages at the next node upgrade are not known, because {why}.")
        return Statement("No outage now", f"{upgrade} would interrupt no workload, even without Bayplan.")
    harms = " and ".join(
        f"{verb} {format_count(today[outcome], 'workload')}"
        for outcome, verb in zip(HARMS, ("interrupt", "get stuck on"), strict=True)
        if today[outcome]
    )
    saved = sum(row.is_saved for row in harmed)
    if today[Outcome.UNKNOWN]:
        harms += f" ({today[Outcome.UNKNOWN]} more cannot be judged)"
    if not saved:
        gist, ending = _why_none_is_saved(harmed)
        is_open = gist == NO_GAIN and (today[Outcome.UNKNOWN] or assessment.partial)
        return Statement(NOT_KNOWN if is_open else gist, f"{upgrade} would {harms}; {ending}.")
    if assessment.drains.why_off is None:
        upgrade = f"Without Bayplan, {upgrade[0].lower()}{upgrade[1:]}"
    is_room_unchecked = assessment.partial or not assessment.has_nodes
    most = "up to " if is_room_unchecked else ""
    gist = f"{most}{format_count(saved, 'workload')} protected".capitalize()
    condition = _conditions_of_protection(assessment, harmed)
    prevented = f"{most}{saved} of these {len(harmed)}"
    if saved == len(harmed) and not most:
        prevented = {1: "that", 2: "both"}.get(saved, f"all {saved}")
    return Statement(gist, f"{upgrade} would {harms}. Bayplan prevents {prevented}{condition}.")


def _conditions_of_protection(assessment: Assessment, harmed: Sequence[WorkloadRow]) -> str:
    """Return what the protection depends on. The table of workloads says what would protect the others."""
    condition = ", after an upgrade of Karpenter" if assessment.layout.autoscalers.against_drains else ""
    if any(row.needs_node and row.is_saved for row in harmed):
        condition += ", since a managed upgrade adds a node first"
    return condition


def _if_named(harmed: Sequence[WorkloadRow]) -> str:
    return f"if drains.enforce names {name_some(sorted({row.ref.namespace for row in harmed if row.needs_naming}))}"


def _why_none_is_saved(harmed: Sequence[WorkloadRow]) -> tuple[str, str]:
    """Return the gist, and the end of the sentence."""
    outcomes = Counter(row.drain_with_bayplan for row in harmed)
    unchanged = "Bayplan would not change that"
    if outcomes[Outcome.UNKNOWN]:
        return NOT_KNOWN, "whether Bayplan would help is not known"
    unnamed = sum(row.needs_naming for row in harmed)
    if count := sum(row.needs_node for row in harmed):
        more = f", and for {unnamed} {_if_named(harmed)}" if unnamed else ""
        return "Needs a spare node", f"{unchanged}, except for {count} if you add a node first{more}"
    if unnamed:
        return "Needs a setting", f"Bayplan would prevent that for {unnamed} {_if_named(harmed)}"
    if count := outcomes[Outcome.SURGES]:
        return NO_GAIN, f"{count} would lose data even with a new pod started first, and {unchanged}"
    return NO_GAIN, unchanged

"""Writes the policy for an assessed cluster, each line with what it gains there."""

from collections.abc import Iterator, Sequence

from bayplan.assess.advice import NO_DRAINS, gains_from_drains, setup_lines
from bayplan.assess.assessment import Assessment
from bayplan.assess.layout import Layout
from bayplan.assess.proposals import Proposal, Proposals
from policies.model.signals import Prometheus
from policies.values.formatting import format_count, name_some


def write_policy_text(assessment: Assessment, prometheus: Prometheus | None) -> str:
    """Return a short, observing policy. `prometheus` has the settings that the user gave, if any."""
    return "".join(f"{line}\n" for line in _policy_lines(assessment, prometheus))


def _policy_lines(assessment: Assessment, prometheus: Prometheus | None) -> Iterator[str]:
    yield from setup_lines(assessment, prometheus)
    yield "# enforce: [NAMESPACE]  # where Bayplan acts; until this or the chart's value says so, it only observes"
    if assessment.layout.name is not Layout.ALONE:
        if apart := sum(trouble.kind == "affinity" for trouble in assessment.misplaced):
            yield f"rules: {{podAffinity: {{enabled: true}}}}  # for {format_count(apart, 'pod')} with broken affinity"
        if plan := [*_plan_lines(assessment)]:
            yield from ("plan:", *plan)
    if assessment.drains is not None and gains_from_drains(assessment):
        pods = format_count(assessment.drains.saved, "pod")
        yield f"drains: {{enabled: true}}  # spares {pods} downtime or a stuck drain; needs the drains' webhook"
    elif assessment.layout.autoscalers.against_drains:
        yield f"drains: {{enabled: false}}  # {NO_DRAINS}"
    yield from _eviction_lines(assessment.proposals)


def _plan_lines(assessment: Assessment) -> Iterator[str]:
    if assessment.waiting:
        yield f"  trigger: scheduling-failure  # looks for room for {format_count(len(assessment.waiting), 'pod')}"
    if (fewer := assessment.consolidation) is not None and fewer.moves:
        gain = f"{format_count(len(fewer.nodes), 'node')} with {format_count(len(fewer.moves), 'move')}"
        yield f"  consolidation: {{mode: observe}}  # would free {gain}"


def _eviction_lines(proposals: Proposals) -> Iterator[str]:
    """Write the proposals as comments, since only the owners know what a volume holds."""
    movable = f"{proposals.movable} of {format_count(proposals.pods, 'Ready pod')}"
    if not proposals.settings:
        if proposals.pods:
            yield f"# The preset lets {movable} move."
        return
    yield f"eviction:  # the preset lets {movable} move"
    yield f"  # These lines free {proposals.more} more. Uncomment those that the workloads' owners agree to."
    yield "  discardEmptyDirs:"
    for proposal in proposals.settings:
        yield f"    # {proposal.setting}: true  # {_gain(proposal)}, and discards {_names(proposal.volumes)}"
    yield "    matching: {add: []}"  # keeps the section valid while all else is a comment


def _gain(proposal: Proposal) -> str:
    pods = f"frees {format_count(proposal.alone + proposal.with_others, 'pod')} of {_names(proposal.workloads)}"
    if not proposal.with_others:
        return pods
    return f"{pods} ({f'{proposal.with_others} of them ' if proposal.alone else ''}only with other lines)"


def _names(names: Sequence[str]) -> str:
    """Escape all but plain ASCII, so that no name can end its comment."""
    return name_some(names).encode("unicode_escape").decode()

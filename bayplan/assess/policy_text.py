"""Writes the policy for an assessed cluster, each line with what it gains there."""

from collections.abc import Iterator

from bayplan.assess.advice import NO_DRAINS, gains_from_drains, setup_lines
from bayplan.assess.assessment import Assessment
from bayplan.assess.layout import Layout
from policies.model.signals import Prometheus
from policies.values.formatting import format_count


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


def _plan_lines(assessment: Assessment) -> Iterator[str]:
    if assessment.waiting:
        yield f"  trigger: scheduling-failure  # looks for room for {format_count(len(assessment.waiting), 'pod')}"
    if (fewer := assessment.consolidation) is not None and fewer.moves:
        gain = f"{format_count(len(fewer.nodes), 'node')} with {format_count(len(fewer.moves), 'move')}"
        yield f"  consolidation: {{mode: observe}}  # would free {gain}"

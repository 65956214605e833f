"""Writes the policy for an assessed cluster."""

from collections.abc import Iterator, Sequence

from bayplan.assess.advice import gains_from_drains, setup_lines
from bayplan.assess.assessment import Assessment
from bayplan.assess.layout import Layout
from bayplan.assess.releases import Release
from policies.model.signals import Prometheus
from policies.values.formatting import format_count


def write_policy_text(assessment: Assessment, prometheus: Prometheus | None) -> str:
    """Return a short, observing policy. `prometheus` has the settings that the user gave, if any."""
    return "".join(f"{line}\n" for line in _policy_lines(assessment, prometheus))


def _policy_lines(assessment: Assessment, prometheus: Prometheus | None) -> Iterator[str]:
    layout = assessment.layout
    yield from setup_lines(assessment, prometheus)
    if layout.name is not Layout.ALONE:
        if any(one.kind == "affinity" for one in assessment.misplaced):
            yield "rules: {podAffinity: {enabled: true}}  # some pods run apart from those that they need"
        if assessment.waiting and layout.name.has_extender:
            yield "plan: {trigger: scheduling-failure, mode: observe}  # some pods wait although there is room"
    if gains_from_drains(assessment):
        yield "drains: {enabled: true}  # replacements start first; install with drains.enabled=true"
    yield from _eviction_lines(assessment.mobility.releases)


def _eviction_lines(releases: Sequence[Release]) -> Iterator[str]:
    """Releases are only comments, since only the owner knows what the volumes hold."""
    mode = "eviction:\n  mode: observe" if releases else "eviction: {mode: observe}"
    yield f"{mode}  # review the records, then set enforce"
    if releases:
        yield "  # Uncomment one line if the volumes that `bayplan assess` names may be lost."
        yield from (f"  # {one}  # frees {format_count(one.pods, 'pod')}" for one in releases)

"""Arranges an assessment's sections for the terminal and the report, with what an installation adds to them."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from bayplan.assess.assessment import Assessment
from bayplan.assess.images import how_to_push
from bayplan.assess.wording import NEXT_STEPS, Detail, Section, sections
from bayplan.cluster.policy_choice import Origin
from bayplan.cluster.schedulers import describe_admission
from policies.model.presets import DEFAULT_PRESET
from policies.values.formatting import format_count, format_share


def outline(assessment: Assessment) -> list[Section]:
    """Return the sections: overload first, then the nodes overloaded now, the rest, the policy and the layout."""
    chosen = assessment.judged_by
    found = [*sections(assessment)]
    if (now := assessment.overloaded_now) is not None:
        count = format_count(len(now), "node") if now else "No node"
        title = f"{count} {'are' if len(now) > 1 else 'is'} overloaded now, as in `bayplan status`"
        if assessment.basis == "prometheus":
            details = [
                Detail(overload.node, f": {overload.resource} {format_share(overload.peak)}") for overload in now
            ]
            found.insert(1, Section(title, details))
        else:  # these are the overloads
            found[0] = replace(found[0], headline=title)
    if (chosen.origin, chosen.name) != (Origin.PRESET, DEFAULT_PRESET):
        estimate = ""
        if assessment.estimated_for not in (None, chosen):
            estimate = f"; the estimate is for {assessment.estimated_for}"
        found.append(Section(f"Judged by {chosen} (hash {chosen.loaded.hash}){estimate}"))
    return [*found, *_layout(assessment)]


def _layout(assessment: Assessment) -> Iterator[Section]:
    """Yield the schedulers that were found and, unless Bayplan is installed, the layout for them."""
    layout = assessment.layout
    chosen = assessment.judged_by
    schedulers = f"Schedulers: {', '.join(map(str, layout.schedulers)) or 'no pod shows any'}"
    if chosen.installed:
        evading = [scheduler for scheduler in layout.schedulers if scheduler.at_admission and chosen.policy.enrols]
        yield Section(
            schedulers,
            [Detail("", f"{describe_admission(scheduler)}, which defeats enrolment") for scheduler in evading],
        )
        return
    yield Section(f"Kubernetes {layout.version}. {schedulers}" if layout.version else schedulers)
    yield Section(
        f"Layout {layout.name}: {layout.why}", [Detail("", warning) for warning in layout.warnings], is_whole=True
    )


def steps_title(assessment: Assessment, commands: Sequence[str]) -> str:
    """Return the words above the next commands."""
    if assessment.judged_by.installed or assessment.judged_by.installations:
        switches = any("helm upgrade " in command for command in commands)
        return "To switch to these values" if switches else "To see what Bayplan is doing"
    if any(command.endswith(" REGISTRY") for command in commands):
        return f"{NEXT_STEPS}, once {how_to_push()} has pushed the images"
    if assessment.layout.instead:
        return "This layout cannot be installed here"
    return "Bayplan cannot be installed here yet" if assessment.layout.obstacle else NEXT_STEPS

"""Arranges an assessment's sections for the terminal and the report, with what an installation adds to them."""

from dataclasses import replace

from bayplan.assess.assessment import PRESET, Assessment
from bayplan.assess.wording import NEXT_STEPS, Detail, Section, sections
from bayplan.policy_choice import Origin
from policies.values.formatting import format_count, format_share


def outline(assessment: Assessment) -> list[Section]:
    """Return the sections: overload first, then the nodes that are hot now, the rest, and the policy behind them."""
    chosen = assessment.judged_by
    found = [*sections(assessment)]
    if (hot := assessment.hot_now) is not None:
        count = format_count(len(hot), "node") if hot else "No node"
        title = f"{count} {'are' if len(hot) > 1 else 'is'} hot now, as in `bayplan status`"
        if assessment.basis == "prometheus":
            found.insert(
                1, Section(title, [Detail(one.node, f": {one.resource} {format_share(one.peak)}") for one in hot])
            )
        else:  # these are the overloads
            found[0] = replace(found[0], headline=title)
    if (chosen.origin, chosen.name) != (Origin.PRESET, PRESET):
        estimate = f"; the estimate is for {assessment.estimated_for}" * (
            assessment.estimated_for not in (None, chosen)
        )
        found.append(Section(f"Judged by {chosen} (hash {chosen.loaded.hash}){estimate}"))
    return found


def steps_title(assessment: Assessment) -> str:
    """Return the words above the next commands."""
    return "To see what Bayplan is doing" if assessment.judged_by.installed else NEXT_STEPS

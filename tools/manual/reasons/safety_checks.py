"""Renders the safety checks for docs/reference/reasons.md, from the docstrings of their functions."""

import inspect
from typing import Final

from manual.descriptions import shown_advice
from manual.markdown import page
from policies.eviction.checks.order import PLAN_CHECKS, SafetyCheck, Trait

_ADVICE: Final = "What to do:"
_INTRODUCTION: Final = """\
## Safety checks that block an eviction

Bayplan runs these checks in this order, also while it only observes. Events, logs and the metric label `rail` show \
the first check that blocks a pod. `bayplan explain pod` shows all of them. A plan takes its settings from \
`plan.eviction` where that section has them, and the last two checks apply only to plans.
"""
_EXCEPTIONS: Final = {
    Trait.NOT_FOR_RESTARTS: "Restarting a stuck pod skips these checks",
    Trait.NOT_FOR_UNREADY_RESTARTS: "If that pod is not Ready, the restart also skips",
    Trait.NOT_FOR_CLEAN_UPS: "Removing a pod that has ended skips",
}


def render() -> str:
    """Return a section with a heading for each safety check."""
    blocks = [_INTRODUCTION]
    for check in PLAN_CHECKS:
        blocks += _entry(check)
    blocks.append("### Checks that restarts and clean-ups skip")
    for trait, words in _EXCEPTIONS.items():
        names = ", ".join(f"`{check.name}`" for check in PLAN_CHECKS if trait in check.traits)
        blocks.append(f"{words}: {names}.")
    return page(blocks)


def _entry(check: SafetyCheck) -> list[str]:
    """Return a check's heading, meaning and advice. Paragraphs after the advice are for developers."""
    meaning, _, rest = inspect.cleandoc(check.run.__doc__ or "").partition(_ADVICE)
    advice = rest.partition("\n\n")[0]
    meaning = meaning.strip().replace("\n\n", " ", 1)  # the summary line opens the first paragraph
    paragraphs = [_on_one_line(text) for text in meaning.split("\n\n")]
    return [f"### `{check.name}`", *paragraphs, shown_advice(_on_one_line(advice))]


def _on_one_line(text: str) -> str:
    return " ".join(text.split())

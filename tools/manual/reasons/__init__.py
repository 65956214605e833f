"""Renders docs/reference/reasons.md: every word that a message can show, with what to do about it."""

from typing import Final

from manual.heading import heading
from manual.markdown import page
from manual.reasons import name_lists, safety_checks, words
from manual.reasons.preset_values import with_preset_values

_INTRODUCTION: Final = """\
Bayplan gives each decision a short reason, such as `pdb` or `no-destination`. You see it in `bayplan status`, \
`bayplan explain`, Events, logs and metric labels. Search this page for the word. If its entry gives no advice, you \
need not act: Bayplan works as intended, or tries again by itself.

Settings are those of [the policy](policy.md), so in `values.yaml` they go under `policy:`. \
The value in parentheses after a setting is its default, where 0.35 means 35%.
"""


def render() -> str:
    """Return the page."""
    reasons = with_preset_values(page([safety_checks.render(), *words.sections()]))
    return page([heading("Reasons", "the docstrings beside each word"), _INTRODUCTION, reasons, *name_lists.sections()])

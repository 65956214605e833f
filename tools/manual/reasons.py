"""Renders docs/reference/reasons.md."""

from manual.heading import heading
from policies.values.markdown import page


def render() -> str:
    """Return the page."""
    return page([heading("Reasons", "the code")])

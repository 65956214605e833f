"""Renders docs/reference/metrics.md."""

from manual.heading import heading
from policies.values.markdown import page


def render() -> str:
    """Return the page."""
    return page([heading("Metrics, Events and objects", "the code")])

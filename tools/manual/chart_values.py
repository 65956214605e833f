"""Renders docs/reference/chart-values.md."""

from manual.heading import heading
from policies.values.markdown import page


def render() -> str:
    """Return the page."""
    return page([heading("Chart values", "deploy/chart/values.yaml")])

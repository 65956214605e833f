"""Renders docs/reference/commands.md."""

from manual.heading import heading
from policies.values.markdown import page


def render() -> str:
    """Return the page."""
    return page([heading("Commands", "the commands' help texts")])

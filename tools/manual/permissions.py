"""Renders docs/reference/permissions.md."""

from manual.heading import heading
from policies.values.markdown import page


def render() -> str:
    """Return the page."""
    return page([heading("Permissions", "the manifests")])

"""Renders docs/reference/policy.md."""

from policies.model import reference


def render() -> str:
    """Return the page."""
    return reference.render()

"""Keeps a folder's tests out of runs that do not ask for their marker."""

import pytest


def select_on_request(config, items, *, folder, marker, seconds):
    """Mark the folder's tests, give them a timeout unless they have one, and deselect them unless `-m` names them."""
    ours = [item for item in items if folder in item.path.parents]
    if marker not in config.option.markexpr:
        items[:] = [item for item in items if item not in ours]
        config.hook.pytest_deselected(items=ours)
    for item in ours:
        item.add_marker(marker)
        if item.get_closest_marker("timeout") is None:
            item.add_marker(pytest.mark.timeout(seconds))

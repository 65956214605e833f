"""Chooses one of the installations that earlier releases taught. Each commit runs one, so all get their turn."""

import pytest

_MARKER = "older_installation"
_DIGITS = 8  # so that the short hash makes the same choice as the whole one


def choose(names, commit):
    """Return the name that a commit's hash selects."""
    return sorted(names)[int(commit[:_DIGITS], 16) % len(names)]


class OneOlderInstallation:
    """A plugin of pytest that deselects all tests but the chosen one. It needs a run without workers."""

    def __init__(self, commit):
        self._commit = commit
        self._summary = ""

    @pytest.hookimpl(trylast=True)
    def pytest_collection_modifyitems(self, config, items):
        """Keep only the chosen installation."""
        names = [item.nodeid for item in items if item.get_closest_marker(_MARKER)]
        chosen = choose(names, self._commit)
        self._summary = f"{chosen}, one of {len(names)} older installations"
        config.hook.pytest_deselected(items=[item for item in items if item.nodeid != chosen])
        items[:] = [item for item in items if item.nodeid == chosen]

    def pytest_terminal_summary(self, terminalreporter):
        """Name the choice, in a section that `.ci/run` repeats in its summary."""
        terminalreporter.section(f"CHOSEN by commit {self._commit[:_DIGITS]}")
        terminalreporter.line(self._summary)

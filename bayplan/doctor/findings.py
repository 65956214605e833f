"""Findings, and how they are reported as text, JSON and an exit code."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Any

from bayplan.exits import Exit
from bayplan.schedulers import FoundScheduler


class Severity(StrEnum):
    """The kinds of finding, most severe first."""

    ERROR = "error"
    UNCHECKED = "unchecked"
    WARNING = "warning"
    NOTE = "note"  # of a choice, or of a state that passes by itself; its check stays `ok`


@dataclass(frozen=True, slots=True)
class Finding:
    """An observation, and the commands or settings that fix it. Either text may span several lines."""

    severity: Severity
    seen: str
    fix: str


def error(seen: str, fix: str) -> Finding:
    """Return a finding for a problem that keeps Bayplan from working."""
    return Finding(Severity.ERROR, seen, fix)


def warning(seen: str, fix: str) -> Finding:
    """Return a finding for something that may be intentional, or that Bayplan can work around."""
    return Finding(Severity.WARNING, seen, fix)


def note(seen: str, fix: str) -> Finding:
    """Return a finding for something that the user chose, or that passes by itself."""
    return Finding(Severity.NOTE, seen, fix)


def unchecked(seen: str, fix: str) -> Finding:
    """Return a finding that says what could not be checked."""
    return Finding(Severity.UNCHECKED, seen, fix)


class CannotCheckError(Exception):
    """An input of a check is unavailable."""

    def __init__(self, seen: str, fix: str) -> None:
        super().__init__(seen)
        self.finding = unchecked(seen, fix)


@dataclass(frozen=True, slots=True)
class DoctorResult:
    """The findings of each check, in the order in which they should be fixed. A skipped check maps to None."""

    checks: Mapping[str, Sequence[Finding] | None]
    schedulers: Sequence[FoundScheduler] | None = None  # None if the pods cannot be listed

    @property
    def findings(self) -> list[tuple[str, Finding]]:
        """Every finding with the name of its check."""
        return [(name, one) for name, found in self.checks.items() for one in found or ()]

    @property
    def states(self) -> dict[str, str]:
        """The highest severity of each check, or `ok` or `skipped`."""
        return {name: "skipped" if found is None else _highest_severity(found) for name, found in self.checks.items()}

    @property
    def exit_code(self) -> Exit:
        """The exit code, which warnings do not affect."""
        states = self.states.values()
        if Severity.ERROR in states:
            return Exit.UNHEALTHY
        return Exit.UNCHECKED if Severity.UNCHECKED in states else Exit.OK

    def as_json(self) -> dict[str, Any]:
        """Return the diagnosis as a JSON object."""
        findings = [
            {"check": name, "severity": one.severity.value, "seen": one.seen, "fix": one.fix}
            for name, one in self.findings
        ]
        schedulers = None if self.schedulers is None else [one.as_json() for one in self.schedulers]
        return {"ok": self.exit_code is Exit.OK, "checks": self.states, "findings": findings, "schedulers": schedulers}

    def lines(self, information: Iterable[str] = ()) -> Iterator[str]:
        """Yield the numbered findings and a summary. Lines are not wrapped, so that commands can be copied."""
        checks: dict[Finding, list[str]] = {}
        for name, one in self.findings:
            checks.setdefault(one, []).append(name)
        for number, (one, names) in enumerate(checks.items(), start=1):
            yield f"{number}. {one.severity} [{', '.join(names)}] {one.seen}".replace("\n", "\n     ")
            yield f"   fix: {one.fix}".replace("\n", "\n        ")
            yield ""
        if all(one.severity is Severity.NOTE for _, one in self.findings):
            yield "No problems found."
        if self.schedulers:
            yield f"schedulers: {', '.join(map(str, self.schedulers))}"
        yield from information
        for state in (*Severity, "skipped", "ok"):
            if names := [name for name, its in self.states.items() if its == state]:
                yield f"{state}: {', '.join(names)}"


def _highest_severity(findings: Sequence[Finding]) -> str:
    present = {one.severity for one in findings} - {Severity.NOTE}
    return next((severity.value for severity in Severity if severity in present), "ok")

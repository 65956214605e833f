"""Findings, and how they are reported as text, JSON and an exit code."""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Any, Final

from bayplan.cluster.schedulers import FoundScheduler
from bayplan.doctor.repeats import say_once
from bayplan.exits import Exit
from policies.values.formatting import name_some

OWN_FAULT: Final = "this is a fault of Bayplan, not of your set-up; please report it with the traceback from the log"
_NAME: Final = re.compile(r"[\w-]+")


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
    own_pods: Collection[str] = ()  # findings that differ only in these names are printed as one

    @property
    def findings(self) -> list[tuple[str, Finding]]:
        """Every finding with the name of its check."""
        return [(name, finding) for name, found in self.checks.items() for finding in found or ()]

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
            {"check": name, "severity": finding.severity.value, "seen": finding.seen, "fix": finding.fix}
            for name, finding in self.findings
        ]
        schedulers = None if self.schedulers is None else [scheduler.as_json() for scheduler in self.schedulers]
        return {"ok": self.exit_code is Exit.OK, "checks": self.states, "findings": findings, "schedulers": schedulers}

    def lines(self, information: Iterable[str] = (), *, idle: str = "") -> Iterator[str]:
        """Yield the numbered findings and a summary. Lines are not wrapped, so that commands can be copied."""
        yield from (idle, "") if idle else ()
        yield from self._numbered()
        if not idle and all(finding.severity is Severity.NOTE for _, finding in self.findings):
            yield "No problems found."
        if self.schedulers:
            yield f"schedulers: {', '.join(map(str, self.schedulers))}"
        yield from information
        for state in (*Severity, "skipped", "ok"):
            if names := [name for name, its in self.states.items() if its == state]:
                yield f"{state}: {', '.join(names)}"

    def _numbered(self) -> Iterator[str]:
        groups = self._alike()
        texts = say_once([group[0][1].seen for group in groups])
        for number, (group, seen) in enumerate(zip(groups, texts, strict=True), start=1):
            first = group[0][1]
            checks = ", ".join(dict.fromkeys(name for name, _ in group))
            yield f"{number}. {first.severity} [{checks}] {seen}".replace("\n", "\n     ")
            named = {word for _, finding in group for word in _NAME.findall(finding.seen)}
            if others := sorted(named.difference(_NAME.findall(first.seen))):
                yield f"     the same goes for {name_some(others)}"
            yield f"   fix: {first.fix}".replace("\n", "\n        ")
            yield ""

    def _alike(self) -> list[list[tuple[str, Finding]]]:
        """Group the findings that several checks share, or several of Bayplan's pods."""
        groups: dict[str, list[tuple[str, Finding]]] = {}
        for name, finding in self.findings:
            text = f"{finding.severity}\n{finding.seen}\n{finding.fix}"
            key = _NAME.sub(lambda word: "" if word[0] in self.own_pods else word[0], text)
            groups.setdefault(key, []).append((name, finding))
        return [*groups.values()]


def _highest_severity(findings: Sequence[Finding]) -> str:
    present = {finding.severity for finding in findings} - {Severity.NOTE}
    return next((severity.value for severity in Severity if severity in present), "ok")

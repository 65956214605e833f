"""The findings of all checks, and how they are reported as text, JSON and an exit code."""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Final

from bayplan.cluster.schedulers import FoundScheduler
from bayplan.doctor.repeats import say_once
from bayplan.exits import Exit
from bayplan.findings import Finding, Severity
from bayplan.installation.applying import Applying
from policies.values.formatting import format_count, name_some

_NAME: Final = re.compile(r"[\w-]+")


@dataclass(frozen=True, slots=True)
class Outage:
    """Parts that are down, a sentence that says so, and the details with their fixes."""

    parts: frozenset[str]
    headline: str
    own_findings: Sequence[Finding]


@dataclass(frozen=True, slots=True)
class DoctorResult:
    """The findings of each check, in the order in which they should be fixed. A skipped check maps to None."""

    checks: Mapping[str, Sequence[Finding] | None]
    schedulers: Sequence[FoundScheduler] | None = None  # None if the pods cannot be listed
    own_pods: Collection[str] = ()  # findings that differ only in these names are printed as one
    outages: Sequence[Outage] = ()
    impact: str = ""  # what the outages have stopped, and what still works
    applying: Applying = field(default_factory=Applying)

    @property
    def findings(self) -> list[tuple[str, Finding]]:
        """Every finding with the name of its check."""
        return [(name, finding) for name, found in self.checks.items() for finding in found or ()]

    @property
    def parts_down(self) -> frozenset[str]:
        """The parts of all outages."""
        return frozenset(part for outage in self.outages for part in outage.parts)

    @property
    def unexplained(self) -> list[tuple[str, Finding]]:
        """The findings that have a cause of their own, rather than an outage."""
        own_findings = {finding for outage in self.outages for finding in outage.own_findings}
        return [
            (name, finding)
            for name, finding in self.findings
            if finding not in own_findings and not _follows(finding, self.parts_down)
        ]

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
        findings = [
            {"check": name, "severity": finding.severity.value, "seen": finding.seen, "fix": self._fix(finding)}
            for name, finding in self.findings
        ]
        schedulers = None if self.schedulers is None else [scheduler.as_json() for scheduler in self.schedulers]
        return {"ok": self.exit_code is Exit.OK, "checks": self.states, "findings": findings, "schedulers": schedulers}

    def lines(self, information: Iterable[str] = (), *, idle: str = "") -> Iterator[str]:
        """Yield every finding and each check's result. Lines are not wrapped, so that commands can be copied."""
        yield from (idle, "") if idle else ()
        yield from (*self._outage_lines(), "") if self.outages else ()
        yield from self._numbered(self.findings)
        if not idle and all(finding.severity is Severity.NOTE for _, finding in self.findings):
            yield "No problems found."
        if self.schedulers:
            yield f"schedulers: {', '.join(map(str, self.schedulers))}"
        yield from information
        for state in (*Severity, "skipped", "ok"):
            if names := [name for name, its in self.states.items() if its == state]:
                yield f"{state}: {', '.join(names)}"

    def short_lines(self, information: Iterable[str] = (), *, idle: str = "") -> Iterator[str]:
        """Yield the outages and the problems that have other causes. Consequences and notes are only counted."""
        yield from (idle, "") if idle else ()
        if self.outages:
            yield from self._outage_lines()
            yield from self._count_consequences()
            yield ""
        problems = [(name, finding) for name, finding in self.unexplained if finding.severity is not Severity.NOTE]
        yield from self._numbered(problems)
        if not (idle or self.outages or problems):
            yield "No problems found."
        yield from information
        if skipped := [name for name, found in self.checks.items() if found is None]:
            yield f"skipped: {', '.join(skipped)}"
        notes = self._alike(
            [(name, finding) for name, finding in self.unexplained if finding.severity is Severity.NOTE]
        )
        and_notes = f" and {format_count(len(notes), 'note')}" if notes else ""
        yield f"`bayplan doctor -o wide` shows every check{and_notes}."

    def _fix(self, finding: Finding) -> str:
        return self.applying.complete(finding.fix)

    def _outage_lines(self) -> Iterator[str]:
        # Pods that crash on an invalid policy are down too, but only the policy needs a fix.
        causes = [
            outage
            for outage in self.outages
            if not all(_follows(finding, self.parts_down - outage.parts) for finding in outage.own_findings)
        ]
        yield " ".join([*(outage.headline for outage in causes), self.impact]).rstrip()
        for group in self._alike([("", finding) for outage in causes for finding in outage.own_findings]):
            yield from _describe(group, f"   {group[0][1].seen}", self._fix(group[0][1]))

    def _count_consequences(self) -> Iterator[str]:
        consequences = [(name, finding) for name, finding in self.findings if _follows(finding, self.parts_down)]
        if consequences:
            checks = ", ".join(dict.fromkeys(name for name, _ in consequences))
            count = format_count(len(self._alike(consequences)), "finding")
            yield f"   This also explains {count} of these checks: {checks}."

    def _numbered(self, findings: Sequence[tuple[str, Finding]]) -> Iterator[str]:
        groups = self._alike(findings)
        texts = say_once([group[0][1].seen for group in groups])
        for number, (group, seen) in enumerate(zip(groups, texts, strict=True), start=1):
            first = group[0][1]
            checks = ", ".join(dict.fromkeys(name for name, _ in group))
            yield from _describe(group, f"{number}. {first.severity} [{checks}] {seen}", self._fix(first))
            yield ""

    def _alike(self, findings: Sequence[tuple[str, Finding]]) -> list[list[tuple[str, Finding]]]:
        """Group the findings that several checks share, or several of Bayplan's pods."""
        groups: dict[str, list[tuple[str, Finding]]] = {}
        for name, finding in findings:
            text = f"{finding.severity}\n{finding.seen}\n{finding.fix}"
            key = _NAME.sub(lambda word: "" if word[0] in self.own_pods else word[0], text)
            groups.setdefault(key, []).append((name, finding))
        return [*groups.values()]


def _follows(finding: Finding, parts_down: frozenset[str]) -> bool:
    return bool(finding.needs) and finding.needs <= parts_down


def _describe(group: Sequence[tuple[str, Finding]], title: str, fix: str) -> Iterator[str]:
    """Yield the title of findings that are alike, the other pods that they name, and their fix."""
    first = group[0][1]
    yield title.replace("\n", "\n     ")
    named = {word for _, finding in group for word in _NAME.findall(finding.seen)}
    if others := sorted(named.difference(_NAME.findall(first.seen))):
        yield f"     the same goes for {name_some(others)}"
    yield f"   fix: {fix}".replace("\n", "\n        ")


def _highest_severity(findings: Sequence[Finding]) -> str:
    present = {finding.severity for finding in findings} - {Severity.NOTE}
    return next((severity.value for severity in Severity if severity in present), "ok")

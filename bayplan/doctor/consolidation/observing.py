"""Turns findings about consolidation into notes while it only observes."""

from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import wraps

from bayplan.findings import CannotCheckError, Finding, Severity, note
from bayplan.installation.reader import InstallationReader
from sources.kube.api import ApiError

type _Check = Callable[[InstallationReader], Iterator[Finding]]


def about_consolidation(check: _Check) -> _Check:
    """Run a check only if consolidation is on. While it observes, nothing is harmed yet, so all findings are notes."""

    @wraps(check)
    def run(installation: InstallationReader) -> Iterator[Finding]:
        if installation.policy.consolidates:
            yield from check(installation)
        elif installation.policy.plan.consolidation.enabled:
            try:
                for finding in check(installation):
                    yield replace(
                        finding, severity=Severity.NOTE, seen=f"once consolidation is enforced: {finding.seen}"
                    )
            except (CannotCheckError, ApiError) as problem:
                yield note(f"consolidation was not fully checked: {problem}", "check again before you enforce it")

    return run

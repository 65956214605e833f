"""The list of known causes. Each is recognised by the events that led to a finding; docs/testing.md describes them.

When a fault is mended, remove its row, so that it fails the runs if it returns.
"""

from collections.abc import Callable, Iterable, Mapping
from typing import Final, NamedTuple

from controlplane.findings import Finding, Violation
from controlplane.observer import ObjectRevision
from evaluation.known import landings, undos
from evaluation.known.evidence import Evidence

CAUSES: Final[Mapping[str, Mapping[Violation, Callable[[ObjectRevision, Evidence], bool]]]] = {
    "undo-race": {Violation.WRONG_VICTIM: undos.lost_race},
    "orphan-under-budget": dict.fromkeys(
        (Violation.LEFT_BEHIND, Violation.STALLED_DRAIN), undos.is_orphan_under_budget
    ),
    "missed-target": {Violation.SENT_BACK: landings.missed_plan_target},
    "back-for-memory": {Violation.SENT_BACK: landings.went_back_for_memory},
    "extender-down": {Violation.OVERLOADED: landings.was_bound_without_extender},
}


class KnownFinding(NamedTuple):
    """A finding, and the name of its cause."""

    cause: str
    text: str


def triage(findings: Iterable[Finding], evidence: Evidence) -> tuple[tuple[str, ...], tuple[KnownFinding, ...]]:
    """Return the findings that no known cause explains, and the others."""
    traced = [KnownFinding(_find_cause(one, evidence), one.text) for one in findings]
    return tuple(one.text for one in traced if not one.cause), tuple(one for one in traced if one.cause)


def _find_cause(finding: Finding, evidence: Evidence) -> str:
    for name, tests in CAUSES.items():
        if finding.seen is not None and finding.kind in tests and tests[finding.kind](finding.seen, evidence):
            return name
    return ""

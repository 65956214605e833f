"""The list of known causes. Each is recognised by the events that led to a finding.

* `missed-target`: a plan's replacement misses its target, and lands on a node that a predecessor left within the hour.
* `back-for-memory`: a node runs out of memory, and as a last resort its pod goes to a node that a predecessor left
  within the hour.
* `extender-down`: the extender dies between an eviction and the binding of the replacement. kube-scheduler then places
  the pod alone, and may choose a node without headroom.

One more cause is not recognised, and fails the runs as `NEW`. In a swap between two full nodes, the evicted pod's
replacement waits for the other pod's surge, for up to `buoyancy.maxHold`. It does so even if a node without headroom
has room for it.

When a fault is fixed, remove it here, so that it fails the runs if it returns. Also remove it from the known faults in
docs/is-it-for-you.md.
"""

from collections.abc import Callable, Iterable, Mapping
from typing import Final, NamedTuple

from controlplane.findings import Finding, Violation
from controlplane.observer import ObjectRevision
from evaluation.known import landings
from evaluation.known.evidence import Evidence

CAUSES: Final[Mapping[str, Mapping[Violation, Callable[[ObjectRevision, Evidence], bool]]]] = {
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

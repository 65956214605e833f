"""Passes on a pause, and a state in the descheduler's report that keeps it from evicting."""

from collections.abc import Iterator
from typing import Final

from bayplan.doctor.findings import Finding, Severity, warning
from bayplan.doctor.installation import InstallationReader
from descheduler import reporting
from policies.values.status import State
from sources.kube import leases
from sources.kube.custom_resources import reports_path

_FIXES: Final[dict[str, str]] = {
    State.POLICY_REJECTED: "correct the policy; `bayplan policy check` prints every error",
    State.NO_RIGHT_TO_EVICT: "grant `create` on pods/eviction: apply the manifests, or upgrade the chart",
    State.BLIND: "repair what the cause names; evictions then resume",
    State.STOPPED: "the cause names a rail; docs/reference/rails.md says what lifts it",
}


def check_pause(reader: InstallationReader) -> Iterator[Finding]:
    """Mention a `bayplan pause`, which is intended and so no problem."""
    if lease := reader.find(leases.leases_path(reader.namespace, leases.PAUSE)):
        seen = f"evictions are {leases.decode_pause(lease)}"
        yield Finding(Severity.NOTE, seen, f"none is needed; to end it: bayplan resume -n {reader.namespace}")


def check_state(reader: InstallationReader) -> Iterator[Finding]:
    """Find a descheduler that runs but neither acts nor observes. It is a warning, as the report may be outdated."""
    status = (reader.find(reports_path(reader.namespace, reporting.NAME)) or {}).get("status", {})
    state, cause = status.get("state", ""), status.get("cause", "")
    reported = any(text in cause for text in status.get("lastRun", {}).get("troubles", {}).values())
    if state in _FIXES and not reported:  # the check of the last run prints its troubles
        yield warning(f"the descheduler's state is {state}: {cause}", _FIXES[state])

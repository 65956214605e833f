"""Checks for a pause, a state of the descheduler that prevents evictions, and tasks that keep failing."""

from collections.abc import Iterator
from typing import Final

from bayplan.cluster.installations import cause_kind
from bayplan.findings import OWN_FAULT, Finding, error, note, warning
from bayplan.helm import VALUES_FILE
from bayplan.installation.faults import find_faults
from bayplan.installation.idle import why_starting
from bayplan.installation.reader import EXTENDER, NEW_POLICY, POLICY, REAPPLY, STEERING, InstallationReader, Raw
from policies.values.status import CauseKind, State
from sources.kube import leases

_FIXES: Final[dict[str, str]] = {
    State.POLICY_REJECTED: f"correct the policy in {VALUES_FILE}; `bayplan policy check` prints every error",
    State.NO_RIGHT_TO_EVICT: REAPPLY,
    State.BLIND: "fix the reported cause; evictions will then resume",
    State.STOPPED: "see docs/reference/reasons.md for how to clear the safety check that stopped evictions",
    State.RESTING: (
        f"if load comes in bursts, raise `policy.buoyancy.descheduleAfter` in {VALUES_FILE}; "
        "`bayplan explain eviction` shows a move"
    ),
}
_DOING: Final[dict[str, str]] = {
    State.POLICY_REJECTED: "has rejected the policy",
    State.NO_RIGHT_TO_EVICT: "may not evict pods",
    State.BLIND: "lacks data",
    State.STOPPED: "has stopped evicting",
    State.RESTING: "is backing off",
}


def check_pause(reader: InstallationReader) -> Iterator[Finding]:
    """Report an active `bayplan pause` as a note, since it is intentional."""
    if lease := reader.find(leases.leases_path(reader.namespace, leases.PAUSE)):
        seen = f"evictions are {leases.decode_pause(lease)}"
        yield note(seen, f"no action needed; to resume: bayplan resume -n {reader.namespace}")


def _parts_blamed(reader: InstallationReader, status: Raw) -> list[str]:
    """Return the parts whose outage would explain the descheduler's state."""
    if status["state"] == State.POLICY_REJECTED:
        return [POLICY]
    if cause_kind(status) is CauseKind.NO_EXTENDER:
        return [STEERING if reader.steers_by_webhook else EXTENDER]
    if status["state"] != State.BLIND:
        return []
    troubles = (status.get("lastRun") or {}).get("troubles") or ()
    return [step.removeprefix("list/") for step in troubles if step.startswith("list/")]


def check_state(reader: InstallationReader) -> Iterator[Finding]:
    """Report a descheduler that is running but is unable to evict or observe pods.

    This is only a warning, because the descheduler's report may be out of date.
    """
    status = reader.report_status
    state = status.get("state", "")
    cause = status.get("cause", "")
    kind = cause_kind(status)
    if starting := why_starting(reader, status):
        yield note(f"the descheduler {starting}", "no action needed")
    elif state == State.NO_RIGHT_TO_EVICT and reader.awaits_policy(status.get("lastRun") or {}):
        yield NEW_POLICY  # emptying `enforce` takes the right away before the policy arrives
    elif kind is CauseKind.CRASH:
        logs = f"{reader.kubectl} logs -l app.kubernetes.io/component=descheduler --tail=200"
        yield warning(f"the descheduler's last cycle crashed: {cause}", f"{OWN_FAULT}: {logs}")
    elif state in _FIXES and kind is not CauseKind.RUN_ERROR:  # the check of the last run prints its troubles
        seen = f"the descheduler {_DOING[state]}: {cause}"
        yield warning(seen, _FIXES[state]).explained_by(*_parts_blamed(reader, status))
    elif kind is CauseKind.NAMESPACE_STOPPED:
        yield warning(cause, "fix or delete these workloads, or restart a healthy Deployment in that namespace")


def check_tasks(installation: InstallationReader, *, service: str) -> Iterator[Finding]:
    """Report each task that keeps failing, and warn of one for which a container was restarted.

    Pods that cannot be reached are left to the checks of their service.
    """
    if not installation.containers_of(service):
        return
    for fault in find_faults(installation, [service]).faults:
        fix = f"{OWN_FAULT}: {fault.logs_command}"
        if fault.restarted_at is None:
            restart = f"{installation.kubectl} delete pod {fault.pod.name}"
            fix += f"\nthe kubelet restarts the container within 16 minutes; to do it now: {restart}"
        yield error(fault.describe(), fix) if fault.ongoing else warning(fault.describe(), fix)

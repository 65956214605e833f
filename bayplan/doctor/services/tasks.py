"""Checks that no background task of a service keeps failing."""

from collections.abc import Iterator

from bayplan.findings import OWN_FAULT, Finding, error, warning
from bayplan.installation.faults import Fault, find_faults
from bayplan.installation.reader import InstallationReader


def check_tasks(installation: InstallationReader, *, service: str) -> Iterator[Finding]:
    """Report each task that keeps failing, and warn of one for which a container was restarted.

    Pods that cannot be reached are left to the checks of their service.
    """
    if not installation.containers_of(service):
        return
    for fault in find_faults(installation, [service]).faults:
        yield _finding(fault)


def _finding(fault: Fault) -> Finding:
    fix = f"{OWN_FAULT}: {fault.logs_command}"
    if fault.restarted_at is None:
        fix += f"\nthe kubelet restarts the container within 16 minutes; to do it now: {fault.restart_command}"
    return error(fault.describe(), fix) if fault.ongoing else warning(fault.describe(), fix)

"""Checks that the admission policies which narrow Bayplan's rights exist, deny, and know its accounts."""

from collections.abc import Iterator
from typing import Final

from bayplan.findings import Finding, error, note, warning
from bayplan.installation.permissions import NeededRight, is_allowed, why_unrestricted
from bayplan.installation.reader import DESCHEDULER, EXTENDER, REAPPLY, SCHEDULER, WEBHOOK, InstallationReader
from sources.kube.api import Forbidden

# Those of optional rights are checked with their components.
_ADMISSION_POLICIES: Final = {
    DESCHEDULER: ("leases", "events"),
    EXTENDER: ("leases", "extender"),
    SCHEDULER: ("events", "scheduler-pods", "scheduler-claims", "scheduler-leases"),
    WEBHOOK: ("webhook-holds",),
}


def check_admission_policies(installation: InstallationReader) -> Iterator[Finding]:
    """Report an account that lacks an admission policy which it has in every installation."""
    needed: dict[str, set[str]] = {}
    for container in installation.containers:
        needed.setdefault(container.account, set()).update(_ADMISSION_POLICIES.get(container.service or "", ()))
    try:
        for account, names in needed.items():
            found = (
                why_unrestricted(installation, account, admission_policy=f"bayplan-{name}") for name in sorted(names)
            )
            if reasons := [*filter(None, found)]:
                yield warning("\n".join((f"ServiceAccount {account} may write more than it needs:", *reasons)), REAPPLY)
    except Forbidden:  # a role that has sufficed for `doctor` must keep its exit status
        yield note(
            "the admission policies were not checked", "run as a user who may get admission policies and their bindings"
        )


def check_keepers(installation: InstallationReader) -> Iterator[Finding]:
    """Report that the descheduler cannot run keepers, or that it can run any Job."""
    if not installation.policy.plan.keeper:
        return
    needed = [NeededRight(verb, "jobs.batch", installation.namespace) for verb in ("create", "delete")]
    for account in installation.accounts_of(DESCHEDULER):
        if missing := [right.verb for right in needed if not is_allowed(installation, account, right)]:
            yield error(f"plan.keeper is on, but {account} may not {' or '.join(missing)} Jobs", REAPPLY)
        elif why := why_unrestricted(installation, account, admission_policy="bayplan-plan-keeper"):
            yield error(f"{account} may run any Job in {installation.namespace}: {why}", REAPPLY)

"""Checks the right that `plan.keeper` needs, and its admission policy."""

from collections.abc import Iterator

from bayplan.findings import Finding, error
from bayplan.installation.permissions import NeededRight, is_allowed, why_unrestricted
from bayplan.installation.reader import DESCHEDULER, REAPPLY, InstallationReader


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

"""Checks the right that `plan.keeper` needs, and its fence."""

from collections.abc import Iterator

from bayplan.doctor.admission_policies import why_unrestricted
from bayplan.doctor.findings import Finding, error
from bayplan.doctor.installation import DESCHEDULER, REAPPLY, InstallationReader
from bayplan.doctor.rights import NeededRight, is_allowed


def check_keepers(installation: InstallationReader) -> Iterator[Finding]:
    """Report that the descheduler cannot run keepers, or that it can run any Job."""
    if not installation.policy.plan.keeper:
        return
    needed = [NeededRight(verb, "jobs.batch", installation.namespace) for verb in ("create", "delete")]
    accounts = {container.account for container in installation.containers if container.service == DESCHEDULER}
    for account in sorted(accounts):
        if missing := [right.verb for right in needed if not is_allowed(installation, account, right)]:
            yield error(f"plan.keeper is on, but {account} may not {' or '.join(missing)} Jobs", REAPPLY)
        elif why := why_unrestricted(installation, account, admission_policy="bayplan-plan-keeper"):
            yield error(f"{account} may run any Job in {installation.namespace}: {why}", REAPPLY)

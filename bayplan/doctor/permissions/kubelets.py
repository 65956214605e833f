"""Checks the account whose tokens the kubelets get: the services can request them, and they read only statistics."""

from collections.abc import Iterator
from typing import Final

from bayplan.findings import Finding, error, warning
from bayplan.installation.permissions import NeededRight, is_allowed
from bayplan.installation.reader import DESCHEDULER, EXTENDER, PAGE, REAPPLY, InstallationReader
from sources.kubelet.tokens import STATS_ACCOUNT

_STATS: Final = NeededRight("get", "nodes/stats")


def check_tokens(installation: InstallationReader) -> Iterator[Finding]:
    """Report what keeps a service from reading the kubelets, and rights that their tokens should not have."""
    if installation.policy.signals.source != "kubelet":
        return
    request = NeededRight("create", "serviceaccounts/token", installation.namespace, STATS_ACCOUNT)
    accounts = sorted({container.account for container in installation.running(DESCHEDULER, EXTENDER, PAGE)})
    refused = [account for account in accounts if not is_allowed(installation, account, request)]
    for account in refused:
        lacks = f"ServiceAccount {account} may not create serviceaccounts/token for {STATS_ACCOUNT}"
        yield error(f"{lacks}, so it reads no kubelet", REAPPLY)
    if refused != accounts:
        yield from _check_reader(installation, STATS_ACCOUNT)


def _check_reader(installation: InstallationReader, reader: str) -> Iterator[Finding]:
    own = installation.namespace
    subject = f"ServiceAccount {reader}, whose tokens every kubelet gets,"
    if not is_allowed(installation, reader, _STATS):
        yield error(f"{subject} may not get nodes/stats", REAPPLY)
    # Only a sample, which finds the usual roles: view, edit, and those for monitoring.
    sample = (NeededRight("list", "pods", own), NeededRight("get", "secrets", own), NeededRight("get", "nodes/proxy"))
    if more := [f"{right.verb} {right.resource}" for right in sample if is_allowed(installation, reader, right)]:
        yield warning(
            f"{subject} may also {', '.join(more)}",
            "remove the binding that grants this to it or its groups; to see all its rights:\n"
            f"{installation.kubectl} auth can-i --list --as=system:serviceaccount:{own}:{reader}",
        )
    if installation.find(f"/api/v1/namespaces/{own}/serviceaccounts/{reader}") is None:
        yield error(f"{subject} does not exist", REAPPLY)

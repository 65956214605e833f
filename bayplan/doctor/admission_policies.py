"""Checks that the admission policies which narrow Bayplan's rights exist, deny, and know its accounts."""

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any, Final

from bayplan.doctor.findings import Finding, note, warning
from bayplan.doctor.installation import DESCHEDULER, EXTENDER, REAPPLY, SCHEDULER, WEBHOOK, InstallationReader
from sources.kube.api import Forbidden

_ADMISSION: Final = "/apis/admissionregistration.k8s.io/v1"
_BY_NAME: Final = re.compile(r"request\.userInfo\.username\.matches\('([^']+)'\)")
# Those of optional rights are checked with their components.
_ADMISSION_POLICIES: Final = {
    DESCHEDULER: ("leases", "events"),
    EXTENDER: ("leases", "extender"),
    SCHEDULER: ("events", "scheduler-pods", "scheduler-claims", "scheduler-leases"),
    WEBHOOK: ("webhook-holds",),
}


def check_admission_policies(installation: InstallationReader) -> Iterator[Finding]:
    """Report an account that lacks a fence which it has in every installation."""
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


def why_unrestricted(installation: InstallationReader, account: str, *, admission_policy: str) -> str | None:
    """Return why the admission policy `fence` does not restrict an account, or None if it does."""
    policy = installation.find(f"{_ADMISSION}/validatingadmissionpolicies/{admission_policy}")
    if policy is None:
        return f"the ValidatingAdmissionPolicy {admission_policy} does not exist"
    binding = (installation.find(f"{_ADMISSION}/validatingadmissionpolicybindings/{admission_policy}") or {}).get(
        "spec", {}
    )
    if "Deny" not in binding.get("validationActions", ()):
        return f"the ValidatingAdmissionPolicyBinding {admission_policy} is missing or does not deny"
    if binding.get("policyName") != admission_policy:
        return (
            f"the ValidatingAdmissionPolicyBinding {admission_policy} names another policy, {binding.get('policyName')}"
        )
    if _leaves_out(policy, f"system:serviceaccount:{installation.namespace}:{account}"):
        conditions = f"the matchConditions of the ValidatingAdmissionPolicy {admission_policy}"
        return f"{conditions} leave out the ServiceAccount {account}"
    return None


def _leaves_out(policy: Mapping[str, Any], user: str) -> bool:
    """Return whether a condition of the shipped form does not match a user. Other conditions are trusted."""
    for condition in policy["spec"].get("matchConditions", ()):
        with suppress(re.error):  # RE2 has syntax that Python lacks
            if (pattern := _BY_NAME.fullmatch(condition["expression"])) and not re.search(pattern[1], user):
                return True
    return False

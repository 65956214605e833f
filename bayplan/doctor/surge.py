"""Checks surge moves: the permissions they need, the admission policy that limits those, and pods left detached."""

from collections.abc import Iterator
from typing import Final

from bayplan.doctor.findings import Finding, error, warning
from bayplan.doctor.installation import DESCHEDULER, InstallationReader
from bayplan.doctor.rights import NeededRight, is_allowed
from sources.signals.reader import first_and_count

_ADMISSION: Final = "/apis/admissionregistration.k8s.io/v1"
_NAME: Final = "bayplan-surge"
_FENCED_ACCOUNT: Final = "bayplan-descheduler"
_INSTALL: Final = "set `surge.enabled=true` with Helm, or add deploy/components/surge with Kustomize"
_LISTED: Final = ("services", "resourcequotas", "networkpolicies.networking.k8s.io")
_GRACE_SECONDS: Final = 150.0  # for the next run of the CronJob


def check_component(installation: InstallationReader) -> Iterator[Finding]:
    """Report permissions that surge moves need but the descheduler lacks.

    Also report if the descheduler may patch pods and no admission policy restricts what it can change.
    """
    policy = installation.policy
    namespaces = policy.scope.namespaces.include or ("",)
    for account in sorted({one.account for one in installation.containers if one.service == DESCHEDULER}):
        needed = [NeededRight("patch", "pods", namespace) for namespace in namespaces]
        if policy.eviction.surge.enabled:
            needed += [NeededRight("list", resource, namespace) for resource in _LISTED for namespace in namespaces]
        granted = {right for right in needed if is_allowed(installation, account, right)}
        missing = dict.fromkeys(f"{right.verb} {right.resource}" for right in needed if right not in granted)
        if missing and policy.eviction.surge.enabled:
            finding = error if policy.eviction.mode == "enforce" else warning
            yield finding(
                f"eviction.surge is on, but single replicas cannot move: "
                f"{account} is not allowed to {', '.join(missing)}",
                _INSTALL,
            )
        if any(right.verb == "patch" for right in granted) and (
            why := why_unfenced(installation, account, fence=_NAME)
        ):
            finding = error if policy.eviction.surge.enabled else warning
            yield finding(f"{account} may patch any field of a pod, even its image: {why}", f"{_INSTALL}, unchanged")


def why_unfenced(installation: InstallationReader, account: str, *, fence: str) -> str | None:
    """Return why the ValidatingAdmissionPolicy named `fence` does not restrict an account, or None if it does."""
    if installation.find(f"{_ADMISSION}/validatingadmissionpolicies/{fence}") is None:
        return f"the ValidatingAdmissionPolicy {fence} does not exist"
    binding = installation.find(f"{_ADMISSION}/validatingadmissionpolicybindings/{fence}")
    if binding is None or "Deny" not in binding["spec"].get("validationActions", ()):
        return f"the ValidatingAdmissionPolicyBinding {fence} is missing or does not deny"
    if account != _FENCED_ACCOUNT:
        return f"the ValidatingAdmissionPolicy {fence} applies only to the ServiceAccount {_FENCED_ACCOUNT}"
    return None


def check_detached(installation: InstallationReader) -> Iterator[Finding]:
    """Report pods that are still detached after their move's deadline."""
    pods, now = installation.cluster().pods.values(), installation.clock.now()
    overdue = [
        str(pod)
        for pod in pods
        if pod.detached and not pod.terminating and pod.detached.deadline + _GRACE_SECONDS < now
    ]
    if overdue:
        yield error(
            f"pods still detached after their move's deadline are blocking drains: {first_and_count(sorted(overdue))}",
            f"bayplan give-back --namespace {installation.namespace}",
        )

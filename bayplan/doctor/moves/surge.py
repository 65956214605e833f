"""Checks surge moves: the permissions they need, the admission policy that limits those, and pods left detached."""

from collections.abc import Iterator
from typing import Final

from bayplan.findings import Finding, error, warning
from bayplan.helm import VALUES_FILE, write_value
from bayplan.installation.permissions import NeededRight, is_allowed, surge_namespaces, why_unrestricted
from bayplan.installation.reader import DESCHEDULER, REAPPLY, InstallationReader
from policies.values.formatting import first_and_count
from policies.values.messages import PatchCause, cause_of, decode_message, patch_failure_in
from policies.values.workload_kinds import ROLLOUT
from sources.kube.surge.admission_policy import ADMISSION_POLICY, CILIUM_PATH, REACH

_EXEMPT: Final = "exempt the descheduler from the admission rule that is named"
_LISTED: Final = (
    "services",
    "resourcequotas",
    "networkpolicies.networking.k8s.io",
    "horizontalpodautoscalers.autoscaling",
)
_GRACE_SECONDS: Final = 150.0  # for the next run of the CronJob


def check_component(installation: InstallationReader) -> Iterator[Finding]:
    """Report permissions that surge moves need but the descheduler lacks.

    Also report if the descheduler may patch pods and no admission policy restricts what it can change.
    """
    policy = installation.policy
    namespaces = surge_namespaces(policy)
    surges = policy.eviction.surge.enabled or installation.serves_drains
    loss = (
        "eviction.surge is on, but single replicas cannot move"
        if policy.eviction.surge.enabled
        else "drains.enabled is true, but no replacement can start first"
    )
    for account in installation.accounts_of(DESCHEDULER):
        needed = [NeededRight("patch", "pods", namespace) for namespace in namespaces]
        if surges:
            needed += [NeededRight("list", resource, namespace) for resource in _LISTED for namespace in namespaces]
        granted = {right for right in needed if is_allowed(installation, account, right)}
        missing = dict.fromkeys(f"{right.verb} {right.resource}" for right in needed if right not in granted)
        if missing and surges:
            finding = error if policy.acts else warning
            yield finding(f"{loss}: {account} is not allowed to {', '.join(missing)}", REAPPLY)
        rollouts = (NeededRight("list", "rollouts.argoproj.io", namespace) for namespace in namespaces)
        if policy.eviction.surge.covers(ROLLOUT) and not all(
            is_allowed(installation, account, right) for right in rollouts
        ):
            yield error(
                f"eviction.surge.argoRollouts is on, but {account} may not list Rollouts, so their pods stay", REAPPLY
            )
        if any(right.verb == "patch" for right in granted) and (
            why := why_unrestricted(installation, account, admission_policy=ADMISSION_POLICY)
        ):
            finding = error if surges else warning
            yield finding(f"{account} may patch any field of a pod, even its image: {why}", REAPPLY)


def check_rollouts(installation: InstallationReader) -> Iterator[Finding]:
    """Report that Rollouts should surge on a cluster where they cannot."""
    if installation.policy.eviction.surge.covers(ROLLOUT) and installation.find(CILIUM_PATH):
        yield warning(
            "no Rollout surges, as its pod would get another Cilium identity",
            write_value("policy.eviction.surge.argoRollouts", "false"),
        )


def check_admission(installation: InstallationReader) -> Iterator[Finding]:
    """Report that admission refused to detach a pod in the descheduler's last run."""
    for decision in installation.last_run.get("decisions", ()):
        texts = decision.get("message", ""), decision.get("reason", "")
        why = (texts[0] or texts[1]) if "patchCause" in decision else patch_failure_in(texts)
        if why:
            cause = cause_of(decode_message(why, decision.get("patchCause"), PatchCause))
            fix = REAPPLY if cause is PatchCause.OWNERS_REFUSED else _EXEMPT
            if cause is PatchCause.OUT_OF_REACH:
                fix = f"make the admission policy {REACH} agree with the policy: change that only in {VALUES_FILE}"
            yield warning(f"{decision.get('pod')} cannot surge: {why}", fix)
            return


def check_detached(installation: InstallationReader) -> Iterator[Finding]:
    """Report pods that are still detached after their move's deadline."""
    pods = installation.cluster().pods.values()
    now = installation.clock.now()
    overdue = [
        str(pod)
        for pod in pods
        if pod.detached and not pod.terminating and pod.detached.deadline + _GRACE_SECONDS < now
    ]
    if overdue:
        yield error(
            f"pods are still detached after their move's deadline: {first_and_count(sorted(overdue))}",
            f"bayplan give-back --namespace {installation.namespace}",
        )

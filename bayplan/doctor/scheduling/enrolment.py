"""Checks that enrolment takes effect in the namespaces of `enforce`."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from bayplan.doctor.setup.versions import lacks_enrolment
from bayplan.findings import Finding, error, note
from bayplan.helm import VALUES_FILE, write_value
from bayplan.installation.enrolment import MUTATING_POLICIES, is_installed
from bayplan.installation.reader import EXTENDER, InstallationReader
from policies.scope import excluded_namespaces, opted_in_namespaces, opts_out
from policies.values.enrolment import ENROLLED_KINDS, NONE_LISTED, SECOND_SCHEDULER, Enrolment
from policies.values.formatting import first_and_count
from policies.values.pods import DEFAULT_SCHEDULER, Pod
from sources.kube.enrolment import read_enrolment, scheduler_is_live

_INSTALL: Final = write_value("enrolment.enabled", "true")


def check_enrolment(installation: InstallationReader) -> Iterator[Finding]:
    """Report anything that keeps a listed namespace from being enrolled."""
    policy = installation.policy
    if policy.enrols and (listed := opted_in_namespaces(installation.cluster(), policy)):
        for finding in _obstacles(installation):
            yield replace(finding, seen=f"{first_and_count(listed)} is in enforce, but {finding.seen}")


def _obstacles(installation: InstallationReader) -> Iterator[Finding]:
    """Yield each reason why enrolment is not active."""
    scope = installation.policy.scope
    if SECOND_SCHEDULER not in scope.scheduler_names:
        if DEFAULT_SCHEDULER not in scope.scheduler_names:  # otherwise those pods are in scope without enrolment
            fix = f"add it to `policy.scope.schedulerNames`, or {write_value('policy.scope.enrolment', 'false')}"
            yield error(f"scope.schedulerNames lacks {SECOND_SCHEDULER}", fix)
        return
    if installation.find(MUTATING_POLICIES) is None:
        yield error(
            "this cluster does not serve MutatingAdmissionPolicy v1",
            f"upgrade to Kubernetes 1.36; until then set `schedulerName: {SECOND_SCHEDULER}` in the pod templates",
        )
        return
    if is_installed(installation):
        yield from _switched_off(installation, read_enrolment(installation.api, installation.namespace).value)
    else:
        yield error("the component `enrolment` is not installed, or is incomplete", _INSTALL)


def _switched_off(installation: InstallationReader, enrolment: Enrolment) -> Iterator[Finding]:
    untried = enrolment.message in {"", NONE_LISTED}
    if enrolment.stopped:
        yield error("enrolment was stopped manually", f"bayplan enrolment start --namespace {installation.namespace}")
    elif not scheduler_is_live(installation.api, installation.namespace, now=installation.clock.now()):
        yield error(
            f"{SECOND_SCHEDULER} does not renew its Lease, so the descheduler turns enrolment off",
            f"{installation.kubectl} describe deployment/{SECOND_SCHEDULER}",
        ).explained_by(EXTENDER)  # they share a pod
    elif not enrolment.admits or (not enrolment.working and untried):
        # Other checks report a descheduler that does not run, or may not write.
        yield note("the descheduler has not enrolled it yet", "wait for its next run")
    elif not enrolment.working:
        yield error(
            f"the descheduler has not verified the admission policy: {enrolment.message}",
            "wait for its next run; if this persists, review kube-apiserver's --disable-admission-plugins flag",
        )


def can_be_enrolled(installation: InstallationReader, pod: Pod) -> bool:
    """Return whether enrolling a pod's namespace would route the pod to bayplan-scheduler."""
    return (
        pod.scheduler_name == DEFAULT_SCHEDULER
        and not lacks_enrolment(installation)
        and pod.owner is not None
        and pod.owner.kind in ENROLLED_KINDS
        and not opts_out(pod, installation.cluster())
        and pod.namespace not in excluded_namespaces(installation.policy, installation.namespace)
    )


def enrolment_step(installation: InstallationReader, pods: Sequence[Pod]) -> str:
    """Return the instruction for enrolling the namespaces of these pods."""
    policy = installation.policy
    unlisted = sorted({pod.namespace for pod in pods if not policy.acts_in(pod.namespace)})
    if policy.scope.enrolment:
        return opt_in_step(unlisted) if unlisted else "fix enrolment first: see the check `scope`"
    turn_on = f"{write_value('policy.scope.enrolment', 'true')} (docs/setup/layouts.md#a-second-scheduler)"
    return f"{turn_on}, then {opt_in_step(unlisted)}" if unlisted else turn_on


def opt_in_step(namespaces: Sequence[str]) -> str:
    """Return the instruction that lets Bayplan act in these namespaces."""
    return f"add {', '.join(namespaces)} to `enforce` in {VALUES_FILE}"

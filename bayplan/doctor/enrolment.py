"""Checks that enrolment takes effect, by the list `enforce` or by the label `bayplan.dev/enroll`."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from bayplan.doctor.findings import Finding, error, note, warning
from bayplan.doctor.installation import EXTENDER, InstallationReader
from bayplan.doctor.versions import lacks_enrolment
from policies.model.policy import Policy
from policies.scope import excluded_namespaces, labelled_namespaces, opted_in_namespaces, opts_out
from policies.values.enrolment import ENROLL, ENROLLED_KINDS, SECOND_SCHEDULER, Enrolment
from policies.values.messages import EnrolmentCause, cause_of
from policies.values.pods import DEFAULT_SCHEDULER, Pod
from sources.kube.enrolment import read_enrolment, scheduler_is_live
from sources.signals.reader import first_and_count

_ADMISSION: Final = "/apis/admissionregistration.k8s.io/v1"
_POLICIES: Final = f"{_ADMISSION}/mutatingadmissionpolicies"
_NAME: Final = "bayplan-enrolment"
_INSTALL: Final = "set `enrolment.enabled=true` with Helm, or add deploy/components/enrolment with Kustomize"
_SETTING: Final = "set `scope.enrolment: true` in the policy"


def check_enrolment(installation: InstallationReader) -> Iterator[Finding]:
    """Report enrolment labels that have no effect, and anything that keeps a labelled namespace from being enrolled."""
    cluster = installation.cluster()
    policy = installation.policy
    if policy.enforce is not None:
        yield from _check_listed(installation)
        return
    for name, labels in sorted(cluster.namespace_labels.items()):
        if labels.get(ENROLL, "true") not in {"true", "false"}:
            yield warning(f"{ENROLL} on {name}: expected true, got {labels[ENROLL]!r}", f"{_label([name])} --overwrite")
    labelled = labelled_namespaces(cluster)
    excluded = excluded_namespaces(policy, installation.namespace)
    if barred := [name for name in labelled if name in excluded]:
        yield warning(
            f"{ENROLL} has no effect on {first_and_count(barred)}: it is protected or excluded",
            f"kubectl label namespace {' '.join(barred)} {ENROLL}-",
        )
    labelled = [name for name in labelled if name not in excluded]
    if outside := [name for name in labelled if not policy.scope.namespaces.cover(name)]:
        yield warning(
            f"{ENROLL} has no effect on {first_and_count(outside)}, which is out of scope",
            f"add `{outside[0]}` to `scope.namespaces.include` in the policy",
        )
    if policy.steers_by_webhook or installation.steers_by_webhook:
        return  # the check `steering` goes on from here
    if wanted := [name for name in labelled if name not in outside]:
        for finding in _obstacles(installation):
            yield replace(finding, seen=f"{first_and_count(wanted)} has the label {ENROLL}, but {finding.seen}")


def _check_listed(installation: InstallationReader) -> Iterator[Finding]:
    cluster = installation.cluster()
    policy = installation.policy
    if ignored := [name for name in labelled_namespaces(cluster) if not policy.acts_in(name)]:
        seen = f"{ENROLL} has no effect on {first_and_count(ignored)}: only `enforce` says where Bayplan acts"
        yield note(seen, f"to act there, {opt_in_step(policy, ignored)}")
    if policy.enrols and (listed := opted_in_namespaces(cluster, policy)):
        for finding in _obstacles(installation):
            yield replace(finding, seen=f"{first_and_count(listed)} is in enforce, but {finding.seen}")


def _obstacles(installation: InstallationReader) -> Iterator[Finding]:
    """Yield each reason why enrolment is not active."""
    scope = installation.policy.scope
    if SECOND_SCHEDULER not in scope.scheduler_names:
        if DEFAULT_SCHEDULER not in scope.scheduler_names:  # otherwise those pods are in scope without the label
            yield error(f"scope.schedulerNames lacks {SECOND_SCHEDULER}", "add that scheduler, or turn enrolment off")
        return
    if installation.find(_POLICIES) is None:
        yield error(
            "this cluster does not serve MutatingAdmissionPolicy v1",
            f"upgrade to Kubernetes 1.36; until then set `schedulerName: {SECOND_SCHEDULER}` in the pod templates",
        )
        return
    installed = is_installed(installation)
    if not installed:
        yield error("the component `enrolment` is not installed, or is incomplete", _INSTALL)
    if not scope.enrolment:
        yield error("the policy does not turn enrolment on", _SETTING)
    elif installed:
        yield from _switched_off(installation, read_enrolment(installation.api, installation.namespace).value)


def _switched_off(installation: InstallationReader, enrolment: Enrolment) -> Iterator[Finding]:
    untried = not enrolment.message or cause_of(enrolment.message) is EnrolmentCause.NOT_LABELLED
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


def is_installed(installation: InstallationReader) -> bool:
    """Return whether the CRD, the admission policy and its binding exist."""
    paths = (
        "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/enrolments.bayplan.dev",
        f"{_POLICIES}/{_NAME}",
        f"{_ADMISSION}/mutatingadmissionpolicybindings/{_NAME}",
    )
    return all(installation.find(path) is not None for path in paths)


def can_be_enrolled(installation: InstallationReader, pod: Pod) -> bool:
    """Return whether labelling a pod's namespace for enrolment would route the pod to bayplan-scheduler."""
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
    unlabelled = sorted({pod.namespace for pod in pods} - set(opted_in_namespaces(installation.cluster(), policy)))
    if not unlabelled:
        return "fix enrolment first: see the check `scope`"
    if not installation.policy.scope.enrolment:
        return f"turn enrolment on (docs/setup/layouts.md#a-second-scheduler), then: {opt_in_step(policy, unlabelled)}"
    return opt_in_step(policy, unlabelled)


def opt_in_step(policy: Policy, namespaces: Sequence[str]) -> str:
    """Return the instruction that opts namespaces in: by the policy's list if it has one, else by the label."""
    return _label(namespaces) if policy.enforce is None else f"add {', '.join(namespaces)} to `enforce`"


def _label(namespaces: Sequence[str]) -> str:
    return f"kubectl label namespace {' '.join(namespaces)} {ENROLL}=true"

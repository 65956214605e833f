"""Instructions for bringing pods into scope.

They suggest adding a scheduler to the scope only if that scheduler calls the extender, or if the webhook steers.
"""

from collections.abc import Iterator, Sequence
from typing import Final

from bayplan.doctor.scheduling.enrolment import can_be_enrolled, enrolment_step, opt_in_step
from bayplan.findings import CannotCheckError
from bayplan.helm import VALUES_FILE, write_value
from bayplan.installation import scheduler_config
from bayplan.installation.reader import InstallationReader
from policies.scope import PodScope, next_scheduler, opted_in_namespaces, opts_out
from policies.values.enrolment import ENROLL, SECOND_SCHEDULER
from policies.values.formatting import first_and_count
from policies.values.pods import Pod
from sources.kube.api import ApiError

_NAMES: Final = "policy.scope.schedulerNames"


def extended_schedulers(installation: InstallationReader) -> list[str]:
    """Return the names of the schedulers that should call the extender."""
    return sorted(
        {
            profile.scheduler_name
            for configuration in scheduler_config.configurations(installation)
            for profile in configuration.profiles
        }
    )


def scheduler_steps(installation: InstallationReader, pods: Sequence[Pod]) -> Iterator[str]:
    """Yield the steps that put these pods on a scheduler that is in scope and calls the extender."""
    if installation.steers_by_webhook:
        yield from webhook_steps(installation, pods)
        return
    in_scope = installation.policy.scope.scheduler_names
    used = sorted({pod.scheduler_name for pod in pods})
    try:
        extended = extended_schedulers(installation)
    except CannotCheckError, ApiError:
        if unknown := [name for name in used if name not in in_scope]:
            yield (
                f"if {unknown[0]} calls the extender, {write_value(_NAMES, f'[{unknown[0]}]')}; "
                f"otherwise set `schedulerName: {in_scope[0]}` in your pod templates"
            )
        return
    names = list(dict.fromkeys(name for name in (*in_scope, *used) if name in extended)) or extended[:1]
    if set(names) != set(in_scope):
        yield write_value(_NAMES, f"[{', '.join(names)}]")
    others = [pod for pod in pods if next_scheduler(pod, installation.cluster()) not in names]
    enrollable = [pod for pod in others if SECOND_SCHEDULER in names and can_be_enrolled(installation, pod)]
    if enrollable and installation.policy.scope.enrolment:
        yield enrolment_step(installation, enrollable)
        others = [pod for pod in others if not can_be_enrolled(installation, pod)]
        enrollable = []
    if others:
        step = f"set `schedulerName: {names[0]}` in the pod templates of {first_and_count(sorted(map(str, others)))}"
        yield f"{step}; or {enrolment_step(installation, enrollable)}" if enrollable else step


def webhook_steps(installation: InstallationReader, pods: Sequence[Pod]) -> Iterator[str]:
    """Yield the steps that let the webhook steer the replacements of these pods."""
    cluster = installation.cluster()
    names = installation.policy.scope.scheduler_names
    if left_out := sorted({pod.namespace for pod in pods} - {*opted_in_namespaces(cluster, installation.policy)}):
        yield opt_in_step(left_out)
    if pods and all(opts_out(pod, cluster) for pod in pods):
        yield f"remove the label {ENROLL} from the pod template of {pods[0]}"
    for name in sorted({next_scheduler(pod, cluster) for pod in pods}.difference(names)):
        if name == SECOND_SCHEDULER:
            yield f"remove `schedulerName: {name}` from the pod templates"
        else:
            yield f"if {name} honours preferred node affinity, add it to `{_NAMES}` in {VALUES_FILE}"


def scope_steps(installation: InstallationReader, pod: Pod, live: Sequence[Pod]) -> Iterator[str]:
    """Yield the steps that bring a pod into scope. The pod's namespace must not be excluded."""
    scope = PodScope.of(installation.policy.scope, installation.namespace)
    affected = {pod.uid: pod}
    if not scope.scope.namespaces.cover(pod.namespace):
        yield f"add `{pod.namespace}` to `policy.scope.namespaces.include` in {VALUES_FILE}"
        # Including a namespace asks for all of its pods, so they all need the right scheduler.
        neighbours = (
            other for other in live if other.namespace == pod.namespace and scope.selector.matches(other.labels)
        )
        affected |= {neighbour.uid: neighbour for neighbour in neighbours if can_be_in_scope(neighbour, scope)}
    if not scope.selector.matches(pod.labels):
        yield f"add labels that match `scope.podSelector` to the pod template of {pod}"
    yield from scheduler_steps(installation, list(affected.values()))


def can_be_in_scope(pod: Pod, scope: PodScope) -> bool:
    """Return whether a pod could be in scope: it is neither always exempt nor in an excluded namespace."""
    return scope.always_exempt(pod) is None and pod.namespace not in scope.scope.namespaces.exclude

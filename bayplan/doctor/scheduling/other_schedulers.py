"""Checks what the cluster's other schedulers mean for a second one: a race for room, and pods that evade enrolment."""

from collections import Counter
from collections.abc import Iterator
from typing import Final

from bayplan.cluster.schedulers import describe_admission, find_schedulers
from bayplan.findings import Finding, warning
from bayplan.helm import write_value
from bayplan.installation.reader import SCHEDULER, InstallationReader
from policies.scope import PodScope, opted_in_namespaces, opts_out
from policies.values.cluster import PODS
from policies.values.enrolment import ENROLL, ENROLLED_KINDS
from policies.values.formatting import first_and_count, format_count

_NO_ROOM: Final = "OutOf"  # the kubelet appends the resource: OutOfcpu, OutOfpods, OutOfnvidia.com/gpu
_ONE_SCHEDULER: Final = (
    f"{write_value('layout', 'webhook')}, which needs no second scheduler: docs/setup/layouts.md#choose-a-layout"
)


def check_race(installation: InstallationReader) -> Iterator[Finding]:
    """Count the pods that a kubelet failed for lack of free capacity, if Bayplan runs a second scheduler."""
    if not installation.containers_of(SCHEDULER):
        return
    pods = installation.cluster(PODS).pods.values()
    failed = [(pod, pod.health.state) for pod in pods if pod.health and pod.health.state.startswith(_NO_ROOM)]
    if not failed:
        return
    reasons = ", ".join(f"{count} {reason}" for reason, count in Counter(why for _, why in failed).most_common())
    seen = (
        f"kubelets failed {format_count(len(failed), 'pod')} for lack of free capacity ({reasons}): "
        f"{first_and_count(sorted(f'{pod} on {pod.node}' for pod, _ in failed))}\n"
        "the likely cause is a race: two schedulers give away the same capacity, above all on a new node\n"
        "controllers replace such pods, but a Job counts each against its backoffLimit"
    )
    yield warning(
        seen,
        f"{_ONE_SCHEDULER}\nor give all pods that share nodes the same `schedulerName`, Jobs included\n"
        "failed pods are counted until they are deleted",
    )


def check_chosen_at_admission(installation: InstallationReader) -> Iterator[Finding]:
    """Report pods that enrolment passes over, because GKE or a webhook chooses their scheduler.

    Until a namespace is listed, all that could be are looked at.
    """
    policy = installation.policy
    cluster = installation.cluster(PODS)
    if not policy.enrols:
        return
    scope = PodScope.of(policy.scope, installation.namespace, cluster)
    listed = {*opted_in_namespaces(cluster, policy)}
    passed_over = [
        pod
        for pod in cluster.pods.values()
        if (pod.namespace in listed or not listed) and pod.owner and pod.owner.kind in ENROLLED_KINDS
        if scope.only_scheduler_differs(pod) and not opts_out(pod, cluster)
    ]
    for scheduler in find_schedulers(cluster, passed_over):
        if scheduler.at_admission:
            yield warning(
                f"{describe_admission(scheduler)}, which defeats enrolment: `enforce` does not bring them in scope",
                f'{_ONE_SCHEDULER}\nor leave them out: label their pod templates with {ENROLL}: "false"',
            )

"""Checks what the steering webhook does for pods: whom it leaves out, who still waits, and where replacements land."""

from collections.abc import Iterator
from typing import Final

from bayplan.cluster.schedulers import ALWAYS_SEARCHED, find_schedulers
from bayplan.doctor.scheduling.scope_fixes import webhook_steps
from bayplan.findings import CannotCheckError, Finding, error, note, warning
from bayplan.installation.reader import INSTALL_GATES, SCHEDULER, InstallationReader
from descheduler.records.store import RecordStore, RecordsUnreadable
from policies.eviction.reservations import LandedOn, landed_on
from policies.scope import PodScope, next_scheduler, opts_out, was_enrolled
from policies.values.cluster import NODES, PODS
from policies.values.enrolment import SECOND_SCHEDULER
from policies.values.formatting import first_and_count
from policies.values.pods import live_pods
from policies.values.steering import GATE, ROLLS_BACK, STEERED_TO
from policies.values.workload_kinds import traits_of
from sources.kube.gates import list_gated

_LIFTED_WITHIN: Final = 30.0  # seconds; two cycles of the descheduler, which lifts what the webhook forgot
_LAST_MOVES: Final = 20  # so that the warning ends some time after a fix
_TOLERATED_MISSES: Final = 2  # of those; a node can fill up between check and binding


def check_scope(installation: InstallationReader) -> Iterator[Finding]:
    """Report pods of listed namespaces whose scheduler is not in scope."""
    cluster = installation.cluster(PODS)
    policy = installation.policy
    scope = PodScope.under(policy, installation.namespace, cluster)
    if others := [
        pod
        for pod in live_pods(cluster.pods.values())
        if scope.only_scheduler_differs(pod) and policy.acts_in(pod.namespace) and not opts_out(pod, cluster)
        if pod.owner and not traits_of(pod.owner).finishes and pod.scheduler_name != SECOND_SCHEDULER
    ]:
        yield warning(
            f"listed namespaces use {', '.join(map(str, find_schedulers(cluster, others)))}, "
            "which scope.schedulerNames lacks: those pods do not move for load",
            "\n".join(webhook_steps(installation, others)),
        )


def check_second_scheduler(installation: InstallationReader) -> Iterator[Finding]:
    """Report pods that still ask for the second scheduler, although it is gone."""
    if installation.containers_of(SCHEDULER):
        return
    cluster = installation.cluster(PODS)
    if pods := [pod for pod in live_pods(cluster.pods.values()) if next_scheduler(pod, cluster) == SECOND_SCHEDULER]:
        yield (warning if all(pod.node for pod in pods) else error)(
            f"this layout has no {SECOND_SCHEDULER}, so pods that ask for it get no node: "
            f"{first_and_count(sorted(map(str, pods)))}",
            f"bayplan enrolment stop --namespace {installation.namespace}"
            if all(map(was_enrolled, pods))
            else "remove `schedulerName` from their pod templates",
        )


def check_gates(installation: InstallationReader) -> Iterator[Finding]:
    """Report pods that still wait behind Bayplan's gate, which may be from an earlier layout."""
    if not any(
        pod.gated and pod.annotations.keys() & {STEERED_TO, ROLLS_BACK} for pod in installation.cluster().pods.values()
    ):
        return
    latest = installation.clock.now() - _LIFTED_WITHIN
    if overdue := sorted(str(gated.pod) for gated in list_gated(installation.api) if gated.pod.created_at < latest):
        yield error(
            f"pods have had the scheduling gate {GATE} for over {_LIFTED_WITHIN:.0f} s: {first_and_count(overdue)}",
            f"bayplan give-back --namespace {installation.namespace}",
        )


def check_landings(installation: InstallationReader) -> Iterator[Finding]:
    """Report steered replacements that landed on no checked node, or a cluster so large that they will."""
    record_store = RecordStore(installation.api, namespace=installation.namespace, writer="", clock=installation.clock)
    try:
        records = sorted(record_store.read().records, key=lambda record: -record.at)
    except RecordsUnreadable as problem:
        raise CannotCheckError(str(problem), "run as a user who may list evictionrecords") from problem
    reserved = [record for record in records if record.reserved_for is not None]
    landed = [record for record in reserved if landed_on(record, record.verification)][:_LAST_MOVES]
    missed = [record for record in landed if landed_on(record, record.verification) is LandedOn.OTHER]
    nodes = len(installation.cluster(NODES).nodes)
    sampled = nodes > ALWAYS_SEARCHED and not installation.policy.steering.gates
    if len(missed) > _TOLERATED_MISSES:
        look = f"bayplan explain eviction {missed[0].name} --namespace {installation.namespace}"
        other = "check that their scheduler honours preferred node affinity, and that soft taints do not outweigh it"
        yield warning(
            f"{len(missed)} of the last {len(landed)} replacements missed the nodes that were checked for them",
            f"{look}\n{INSTALL_GATES if sampled else other}",
        )
    elif sampled:
        yield note(
            f"kube-scheduler scores only a sample of the {nodes} nodes, so a replacement may miss its checked node; "
            "plans for pending pods, exchanges of pods and consolidation need gates",
            INSTALL_GATES,
        )

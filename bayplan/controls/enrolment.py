"""`bayplan enrolment stop` and `start`: turn enrolment off and on manually. Neither reads the policy."""

import threading
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Final

import click

from bayplan.cluster.access import cluster_connection
from bayplan.exits import ClusterUnreachable
from bayplan.options import kubeconfig_option, namespace_option
from bayplan.terminal import echo
from descheduler.cycle.enrolment import recreate_stranded
from descheduler.evictor import AnswerKind
from policies.scope import STOPPED
from sources.kube import enrolment as kube
from sources.kube.api import AlreadyExists, ApiError, Conflict, KubeApi, NotFound
from sources.kube.extender_proxy import find_replicas

_WEBHOOK: Final = "the steering webhook goes by `enforce` alone"
_ATTEMPTS: Final = 5
_SETTLE_SECONDS: Final = 1.0  # for every API server to see the switch, and for controllers to replace a pod


@click.group()
def enrolment() -> None:
    """Stop or resume assigning new pods to the second scheduler, bayplan-scheduler.

    Only the layout `base` assigns pods. It does so in the namespaces of `enforce`.
    """


@enrolment.command()
@kubeconfig_option
@namespace_option
def stop(*, kubeconfig: Path | None, namespace: str) -> None:
    """Send new pods to the default scheduler again.

    This matters only in the layout `base`, which runs a second scheduler. Pods that still wait for that scheduler are
    recreated, and running pods stay. The command exits with 5 if a pod is left waiting.

    `helm uninstall` runs this command for you. Without a Helm release, run it yourself, before or after you uninstall.
    """
    wait = threading.Event().wait
    with cluster_connection(kubeconfig) as api:
        installed = _set_stopped(api, namespace, stopped=True)
        echo("Enrolment is stopped" if installed else f"Enrolment is not installed in {namespace}")
        if _has_webhook(api, namespace):
            echo(f"warning: {_WEBHOOK}; to stop its moves, run `bayplan pause`", err=True)
        for _ in range(_ATTEMPTS):
            wait(_SETTLE_SECONDS)
            answers = recreate_stranded(api, wait=wait)
            if not answers:
                echo("No enrolled pods are waiting for a node")
                return
            for pod, answer in answers:
                echo(f"{pod}: {'deleted, to be recreated' if answer.kind is AnswerKind.ACCEPTED else answer}")
        if left := sorted(map(str, kube.stranded_pods(api))):
            raise ClusterUnreachable(f"enrolled pods are still waiting for a node: {', '.join(left)}")


@enrolment.command()
@kubeconfig_option
@namespace_option
def start(*, kubeconfig: Path | None, namespace: str) -> None:
    """Undo `bayplan enrolment stop`.

    New pods go to the second scheduler again after the descheduler's next cycle.
    """
    with cluster_connection(kubeconfig) as api:
        if not _set_stopped(api, namespace, stopped=False):
            if _has_webhook(api, namespace):
                raise click.UsageError(f"{_WEBHOOK}, so there is nothing to start")
            raise click.UsageError(f"enrolment is not installed in {namespace}; set --namespace to Bayplan's namespace")
        echo("Enrolment can resume after the descheduler's next run")


def _has_webhook(api: KubeApi, namespace: str) -> bool:
    try:
        return bool(find_replicas(api, namespace, service="steering"))
    except ApiError:  # it is only for a hint
        return False


def _set_stopped(api: KubeApi, namespace: str, *, stopped: bool) -> bool:
    """Mark enrolment as stopped or started. Return False if the CRD or the namespace does not exist."""
    for _ in range(_ATTEMPTS):
        stored = kube.read_enrolment(api, namespace)
        value = replace(stored.value, stopped=stopped)
        if stopped:
            value = replace(value, enabled=False, working=False, message=STOPPED)
        try:
            with suppress(AlreadyExists, Conflict):  # the descheduler wrote meanwhile
                kube.write_enrolment(api, namespace, stored, value)
                return True
        except NotFound:
            return False
    raise ClusterUnreachable("the Enrolment object was modified concurrently; try again")

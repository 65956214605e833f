"""`bayplan give-back`: undo all surge moves in progress. It needs neither the policy nor a Lease."""

import sys
from pathlib import Path

import click

from bayplan.common import kubeconfig_option, namespace_option
from bayplan.live import cluster_connection
from bayplan.terminal import echo
from descheduler import detaching
from descheduler.ledger import LedgerKeeper
from descheduler.undoing import Undoer
from sources.runtime import SystemClock


@click.command("give-back")
@click.option("--dry-run", is_flag=True, help="Only list the detached pods.")
@kubeconfig_option
@namespace_option
def give_back(*, dry_run: bool, kubeconfig: Path | None, namespace: str) -> None:
    """Return detached pods to their ReplicaSets.

    In a surge move, Bayplan detaches a pod from its ReplicaSet so that a replacement starts before the pod is evicted.
    This command undoes all such moves, and each ReplicaSet then deletes its surplus pods.

    Run `bayplan pause` first to keep the descheduler from starting new moves. You need permission to list, get and
    patch pods. Exits with status 1 if a pod is still detached.
    """
    with cluster_connection(kubeconfig) as api:
        if dry_run:
            lines = [f"{pod} would be given back" for pod in detaching.list_detached(api)]
            echo(*lines or ["No pod is detached"])
            return
        keeper = LedgerKeeper(api, namespace=namespace, writer="", clock=SystemClock())
        undoer = Undoer(api, keeper=keeper, clock=SystemClock(), namespace=namespace, leads=lambda: True)
        given_back, left = undoer.give_back_all("`bayplan give-back` was run")
    lines = [*(f"{pod} was given back" for pod in given_back), *(f"{pod} is still detached" for pod in left)]
    echo(*lines or ["No pod is detached"])
    if left:
        sys.exit(1)

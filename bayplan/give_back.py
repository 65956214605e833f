"""`bayplan give-back`: undo all surge moves and open all closed nodes. It needs neither the policy nor a Lease."""

import sys
from pathlib import Path

import click

from bayplan.common import kubeconfig_option, namespace_option
from bayplan.live import cluster_connection
from bayplan.terminal import echo
from descheduler import closing, detaching
from descheduler.ledger import LedgerKeeper
from descheduler.undoing import Undoer
from policies.values.handover import is_closed
from sources.kube.api import ApiError, Forbidden, KubeApi
from sources.runtime import SystemClock


@click.command("give-back")
@click.option("--dry-run", is_flag=True, help="Only list the detached pods and closed nodes.")
@click.option("--only", type=click.Choice(["pods", "nodes"]), help="Leave the other kind alone.")
@kubeconfig_option
@namespace_option
def give_back(*, dry_run: bool, kubeconfig: Path | None, namespace: str, only: str | None = None) -> None:
    """Return detached pods to their ReplicaSets, and open closed nodes.

    In a surge move, Bayplan detaches a pod from its ReplicaSet so that a replacement starts before the pod is evicted.
    This command undoes all such moves, and each ReplicaSet then deletes its surplus pods. It also removes the taint and
    annotations that consolidation puts on nodes, which ends their rests.

    Run `bayplan pause` first to keep the descheduler from starting new moves. You need permission to list, get and
    patch pods, and to list and patch nodes. Exits with status 1 if a pod is still detached or a node still closed.
    """
    done = True
    with cluster_connection(kubeconfig) as api:
        if only != "nodes":
            done &= _give_pods_back(api, namespace, dry_run=dry_run)
        if only != "pods":
            done &= _open_nodes(api, dry_run=dry_run, required=only == "nodes")
    if not done:
        sys.exit(1)


def _give_pods_back(api: KubeApi, namespace: str, *, dry_run: bool) -> bool:
    """Give the pods back and print the result. Return False if one is still detached."""
    if dry_run:
        echo(*[f"{pod} would be given back" for pod in detaching.list_detached(api)] or ["No pod is detached"])
        return True
    keeper = LedgerKeeper(api, namespace=namespace, writer="", clock=SystemClock())
    undoer = Undoer(api, keeper=keeper, clock=SystemClock(), namespace=namespace, leads=lambda: True)
    given_back, left = undoer.give_back_all("`bayplan give-back` was run")
    lines = [*(f"{pod} was given back" for pod in given_back), *(f"{pod} is still detached" for pod in left)]
    echo(*lines or ["No pod is detached"])
    return not left


def _open_nodes(api: KubeApi, *, dry_run: bool, required: bool) -> bool:
    """Open the nodes and print the result. Return False if one is still closed.

    Unless this is `required`, an account that may only give pods back is no error, and nothing to do is not mentioned.
    """
    try:
        marked = closing.list_marked(api)
    except Forbidden:
        if required:
            raise
        echo("Nodes were skipped: you may not list them")
        return True
    if required and not any(map(is_closed, marked)):
        echo("No node is closed")
    done = True
    for node in marked:
        try:
            if not dry_run:
                closing.unmark_node(api, node.name, only_if=lambda _: True)
        except ApiError as error:
            echo(f"node {node.name} {'is still closed' if is_closed(node) else 'keeps its annotations'}: {error}")
            done = done and not is_closed(node)
        else:
            if is_closed(node):
                echo(f"node {node.name} {'would be' if dry_run else 'was'} opened")
    return done

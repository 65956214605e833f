"""`bayplan give-back`: undo all surge moves and open all closed nodes. It needs neither the policy nor a Lease."""

import re
import sys
from collections.abc import Iterable
from pathlib import Path
from typing import Final

import click

from bayplan.cluster.access import cluster_connection
from bayplan.cluster.installations import read_activity
from bayplan.options import examples, kubeconfig_option, namespace_option
from bayplan.terminal import echo
from descheduler.consolidation import patches
from descheduler.moves.surge.patches import list_detached
from descheduler.moves.surge.undo import Undoer
from descheduler.records.store import RecordStore
from policies.drains.holds import is_detached_for_drain
from policies.values.cluster import Node, is_closed
from policies.values.handover import closed_by
from policies.values.pods import Pod
from policies.values.status import State
from sources.kube.api import ApiError, Forbidden, KubeApi
from sources.kube.decode.fields import MalformedObject
from sources.kube.gates import lift_gate, list_gated
from sources.runtime import SystemClock

_MARK: Final = re.compile(r"([a-z0-9][-a-z0-9]*)/")


@click.command("give-back", epilog=examples("bayplan give-back --dry-run"))
@click.option("--dry-run", is_flag=True, help="Only list the detached pods and tainted nodes.")
@click.option(
    "--only", type=click.Choice(["pods", "nodes", "gates"]), help="Roll back only these. `pods` includes their gates."
)
@kubeconfig_option
@namespace_option
def give_back(*, dry_run: bool, kubeconfig: Path | None, namespace: str, only: str | None = None) -> None:
    """Roll back unfinished moves, and remove Bayplan's taints and scheduling gates.

    The command evicts each move's new pod, and attaches the old pod to its ReplicaSet again. A pod stays detached if a
    PDB or an annotation forbids that eviction. The command covers every installation in the cluster.

    Run `bayplan pause` first, so that Bayplan starts no new move. You need permission to list, get, patch and evict
    pods, and to list and patch nodes. The command exits with 1 if a pod is still detached or gated, or a node is still
    tainted.
    """
    done = True
    owners = set[str]()
    with cluster_connection(kubeconfig) as api:
        if only != "nodes":
            done &= _lift_gates(api, dry_run=dry_run)
        if only in {None, "pods"}:
            pods = list_detached(api)
            owners = _namespaces(pod.detached.move for pod in pods if pod.detached)
            done &= _give_pods_back(api, pods, record_lists=sorted(owners) or [namespace], dry_run=dry_run)
            _warn_of_drains(pods, owners)
        if only in {None, "nodes"} and (nodes := _list_nodes(api, required=only == "nodes")) is not None:
            owners |= _namespaces(closed_by(node) for node in nodes)
            done &= _open_nodes(api, nodes, dry_run=dry_run, required=only == "nodes")
        if not dry_run:
            for owner in sorted(owners):
                _warn_if_acting(api, owner)
    if not done:
        sys.exit(1)


def _namespaces(marks: Iterable[str]) -> set[str]:
    """Return the installations that marks of the form `namespace/name` name. Anyone may have written a mark."""
    return {found[1] for mark in marks if (found := _MARK.match(mark))}


def _warn_of_drains(pods: Iterable[Pod], owners: set[str]) -> None:
    if nodes := {pod.node or "" for pod in pods if any(is_detached_for_drain(pod, owner) for owner in owners)}:
        echo(
            f"warning: this does not stop the drain of {', '.join(sorted(nodes))}. While it goes on, its pods are "
            "detached again or, under a pause, evicted without a replacement",
            err=True,
        )


def _warn_if_acting(api: KubeApi, namespace: str) -> None:
    seen = read_activity(api, namespace)
    if seen.leader and seen.state in {State.ACTING, State.RESTING}:
        echo(f"warning: the descheduler is acting and may start again; run `bayplan pause -n {namespace}`", err=True)


def _lift_gates(api: KubeApi, *, dry_run: bool) -> bool:
    """Lift the steering webhook's gates, and print the result. Return False if a pod is still gated."""
    done = True
    for pod in list_gated(api):
        try:
            if not dry_run:
                lift_gate(api, pod)
        except (ApiError, MalformedObject) as error:
            echo(f"{pod.pod} is still gated: {error}")
            done = False
        else:
            echo(f"the scheduling gate of {pod.pod} {'would be' if dry_run else 'was'} lifted")
    return done


def _give_pods_back(api: KubeApi, pods: list[Pod], *, record_lists: list[str], dry_run: bool) -> bool:
    """Give the pods back, close their records in the namespaces `record_lists`, and print the result.

    Return False if a pod is still detached.
    """
    if dry_run:
        echo(*[f"{pod} would be given back" for pod in pods] or ["No pod is detached"])
        return True
    given_back = list[Pod]()
    left = pods
    reasons = dict[str, str]()
    for namespace in record_lists:
        record_store = RecordStore(api, namespace=namespace, writer="", clock=SystemClock())
        undoer = Undoer(api, record_store=record_store, clock=SystemClock(), namespace=namespace, leads=lambda: True)
        more, left = undoer.give_back_all("`bayplan give-back` was run")
        given_back += more
        reasons |= {uid: f": {why}" for uid, why in undoer.stalled.items()}
    lines = [f"{pod} was given back" for pod in given_back]
    lines += [f"{pod} is still detached{reasons.get(pod.uid, '')}" for pod in left]
    if any(pod.uid in reasons for pod in left):
        lines.append("Run `bayplan give-back` again as an administrator, or delete such a pod to finish its move")
    echo(*lines or ["No pod is detached"])
    return not left


def _list_nodes(api: KubeApi, *, required: bool) -> list[Node] | None:
    """Return the marked nodes. Unless they are `required`, an account that may only give pods back gets None."""
    try:
        return patches.list_marked(api)
    except Forbidden:
        if required:
            raise
        echo("Nodes were skipped: you may not list them")
        return None


def _open_nodes(api: KubeApi, marked: list[Node], *, dry_run: bool, required: bool) -> bool:
    """Open the nodes and print the result. Return False if one is still closed.

    Unless this is `required`, nothing to do is not mentioned.
    """
    if required and not any(map(is_closed, marked)):
        echo("No node is closed")
    done = True
    for node in marked:
        try:
            if not dry_run:
                patches.unmark_node(api, node.name, only_if=lambda _: True)
        except ApiError as error:
            echo(f"node {node.name} {'is still closed' if is_closed(node) else 'keeps its annotations'}: {error}")
            done = done and not is_closed(node)
        else:
            if is_closed(node):
                echo(f"node {node.name} {'would be' if dry_run else 'was'} opened")
    return done

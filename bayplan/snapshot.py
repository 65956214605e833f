"""`bayplan snapshot save`: save a cluster's state to a file."""

import secrets
from pathlib import Path

import click

from bayplan.cluster.access import live_policy, live_snapshot
from bayplan.exits import exit_on_unwritable
from bayplan.options import check_destination, examples, kubeconfig_option, namespace_option, policy_option
from bayplan.terminal import echo
from policies.feasibility.node_filters import ignored_resources
from sources.snapshots.masking import mask
from sources.snapshots.snapshot import write_snapshot


@click.group()
def snapshot() -> None:
    """Save snapshots of a cluster."""


@snapshot.command(epilog=examples("bayplan snapshot save cluster.json --mask"))
@click.argument("file", type=click.Path(dir_okay=False, path_type=Path))
@click.option("--mask", "masked", is_flag=True, help="Anonymize all names, so that the file can be shared.")
@policy_option
@kubeconfig_option
@namespace_option
def save(file: Path, *, masked: bool, policy: Path | None, kubeconfig: Path | None, namespace: str) -> None:
    """Save the cluster's state to FILE, for `bayplan plan solve`, `explain` or `replay`.

    The file has the nodes, pods, workloads, PodDisruptionBudgets, storage objects, EvictionRecords and present
    measurements. It has no Secrets, environment variables or images, and only you can read it.

    `--mask` cannot be reversed, and makes up other names each time. The namespaces and labels in your policy then no
    longer match.
    """
    check_destination(file)
    chosen = live_policy(policy, kubeconfig=kubeconfig, namespace=namespace)
    query = policy is not None or chosen.installed  # nobody has vouched for the default preset's address
    taken = live_snapshot(
        chosen.policy, kubeconfig=kubeconfig, namespace=namespace, installed=chosen.installed, query=query
    )
    if masked:
        taken = mask(taken, salt=secrets.token_hex(), ignored=ignored_resources(taken.cluster, chosen.policy.scheduler))
    with exit_on_unwritable(file):
        write_snapshot(taken, file)
    cluster = taken.cluster
    echo(f"{len(cluster.nodes)} nodes and {len(cluster.pods)} pods saved to {file}")

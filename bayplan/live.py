"""Access to a live cluster for interactive commands, and `bayplan snapshot save`."""

import secrets
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from pathlib import Path

import click

from bayplan.common import (
    EXPIRED_HINT,
    MANDATORY_KINDS,
    ClusterUnreachable,
    default_kubeconfig_path,
    exit_on_bad_policy,
    in_pod,
    kube_context,
    kubeconfig_option,
    namespace_option,
    policy_option,
)
from bayplan.terminal import echo, progress
from descheduler.live_snapshot import take_live_snapshot
from policies.feasibility.node_filters import ignored_resources
from policies.model.loading import LoadedPolicy, content_hash
from policies.model.policy import Policy
from sources.kube.api import ApiError, NotFound, StatusError, Unauthorized
from sources.kube.client import KubeClient, connect
from sources.kube.decode_fields import MalformedObject
from sources.policy_file import read_policy
from sources.runtime import SystemClock
from sources.signals.opening import open_signals
from sources.signals.reader import InventoryProvider, OpenReader
from sources.snapshots.masking import mask
from sources.snapshots.snapshot import Snapshot, write_snapshot


@dataclass(frozen=True, slots=True, kw_only=True)
class ClusterAccess:
    """A kubeconfig and Bayplan's namespace. Without a kubeconfig, the pod's ServiceAccount is used."""

    kubeconfig: Path | None
    namespace: str


def policy_or_default(path: Path | None) -> LoadedPolicy:
    """Load the policy at `path`, or the default policy if it is None."""
    if path is None:
        policy = Policy(api_version="bayplan.dev/v1alpha1", kind="Policy")
        return LoadedPolicy(policy=policy, hash=content_hash(policy))
    with exit_on_bad_policy():
        return read_policy(path)


@contextmanager
def cluster_connection(kubeconfig: Path | None) -> Iterator[KubeClient]:
    """Connect to the cluster, turning API errors and malformed responses into `ClusterUnreachable`."""
    if kubeconfig is None and not in_pod():
        hint = f"set --kubeconfig, BAYPLAN_KUBECONFIG or KUBECONFIG, or create {default_kubeconfig_path()}"
        raise ClusterUnreachable(f"no kubeconfig found, and not in a pod with a ServiceAccount: {hint}")
    try:
        api = connect(kubeconfig, context=kube_context())
        with closing(api), progress("reading the cluster"):
            yield api
    except NotFound as problem:
        # Callers handle missing objects themselves, so this 404 means a missing CRD.
        text = f"{_credentials_source(kubeconfig)}: resource type not found; is Bayplan installed? {problem}"
        raise ClusterUnreachable(text) from problem
    except Unauthorized as problem:
        raise ClusterUnreachable(f"{_credentials_source(kubeconfig)}: {problem}; {EXPIRED_HINT}") from problem
    except StatusError as problem:
        raise ClusterUnreachable(f"{_credentials_source(kubeconfig)}: {problem}") from problem
    except (ApiError, MalformedObject) as problem:
        raise ClusterUnreachable(str(problem)) from problem


def _credentials_source(kubeconfig: Path | None) -> str:
    return "the pod's ServiceAccount" if kubeconfig is None else f"kubeconfig {kubeconfig}"


def live_snapshot(whence: ClusterAccess, policy: Policy) -> Snapshot:
    """Take a snapshot of the cluster, reporting unreadable parts on standard error."""
    with cluster_connection(whence.kubeconfig) as api:

        def open_reader(opened: Policy, inventory: InventoryProvider) -> OpenReader:
            return open_signals(opened, inventory, api=api)

        snapshot, troubles = take_live_snapshot(
            api, policy, namespace=whence.namespace, open_signals=open_reader, clock=SystemClock()
        )
    for kind in MANDATORY_KINDS:
        if kind in snapshot.cluster.unreadable:
            raise ClusterUnreachable(f"the {kind} cannot be listed: {snapshot.cluster.unreadable[kind]}")
    for step, text in troubles.items():
        if not step.startswith("signal"):  # signal errors are already logged
            echo(f"warning: incomplete data ({step}): {text}", err=True)
    return snapshot


def check_destination(file: Path) -> None:
    """Reject a file that cannot be saved, before the cluster is read, which can take minutes."""
    if str(file) == "-":
        raise click.UsageError("expected a file name, got `-`: this command cannot write to standard output")
    if not file.resolve().parent.is_dir():
        raise click.UsageError(f"{file} cannot be written: there is no folder {file.resolve().parent}")


@click.group()
def snapshot() -> None:
    """Save snapshots of a cluster."""


@snapshot.command()
@click.argument("file", type=click.Path(dir_okay=False, path_type=Path))
@click.option("--mask", "masked", is_flag=True, help="Anonymize all names, so that the file can be shared.")
@policy_option
@kubeconfig_option
@namespace_option
def save(file: Path, *, masked: bool, policy: Path | None, kubeconfig: Path | None, namespace: str) -> None:
    """Save the cluster's state to FILE, for `bayplan plan solve`, `explain` or `replay`.

    The snapshot contains the cluster's objects, eviction records and current measurements. Nothing in the cluster is
    changed. --mask cannot be reversed, and generates different names each time.
    """
    check_destination(file)
    settings = policy_or_default(policy).policy
    taken = live_snapshot(ClusterAccess(kubeconfig=kubeconfig, namespace=namespace), settings)
    if masked:
        taken = mask(taken, salt=secrets.token_hex(), ignored=ignored_resources(taken.cluster, settings.scheduler))
    try:
        write_snapshot(taken, file)
    except OSError as problem:
        raise click.UsageError(f"{file} cannot be written: {problem.strerror or problem}") from problem
    cluster = taken.cluster
    echo(f"{len(cluster.nodes)} nodes and {len(cluster.pods)} pods saved to {file}")

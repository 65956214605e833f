"""Access to a live cluster for interactive commands."""

from collections.abc import Iterator, Mapping
from contextlib import closing, contextmanager
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path

from bayplan.cluster.policy_choice import ChosenPolicy, given_policy, installed_or
from bayplan.cluster.signals import (
    NO_CREDENTIALS,
    NoExtenderError,
    connect_prometheus,
    open_prometheus,
    read_measurements,
)
from bayplan.exits import EXPIRED_HINT, ClusterUnreachable, require_listed
from bayplan.options import default_kubeconfig_path, in_pod, kube_context
from bayplan.terminal import echo, progress
from descheduler.cycle.live_snapshot import take_live_snapshot
from policies.model.policy import Policy
from sources.kube.api import ApiError, NotFound, StatusError, Unauthorized
from sources.kube.client import KubeClient, connect
from sources.kube.decode.fields import MalformedObject
from sources.runtime import SystemClock
from sources.signals.factory import open_load
from sources.signals.prometheus.large_clusters import SparingSource
from sources.signals.prometheus.narrowing import NarrowingReader
from sources.signals.reader import InventoryProvider, SignalReader
from sources.signals.unmeasured import EmptyReader
from sources.snapshots.snapshot import Snapshot


def live_policy(path: Path | None, *, kubeconfig: Path | None, namespace: str) -> ChosenPolicy:
    """Load the policy at `path`, or else the installed one, which is announced, or else the default preset."""
    chosen = given_policy(path)
    if path is None:
        with cluster_connection(kubeconfig) as api:
            chosen = installed_or(chosen, api, namespace)
    chosen.announce()
    return chosen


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


@dataclass(frozen=True, slots=True)
class MeasuredCluster:
    """A live snapshot, a message for each step that lacked data, and why the policy's signals gave no load."""

    snapshot: Snapshot
    troubles: Mapping[str, str]
    why_unmeasured: str = ""


def live_snapshot(policy: Policy, *, kubeconfig: Path | None, namespace: str, installed: bool, query: bool) -> Snapshot:
    """Take a snapshot of the cluster, reporting unreadable parts on standard error."""
    with cluster_connection(kubeconfig) as api:
        taken = measure_cluster(api, policy, namespace=namespace, installed=installed, query=query)
    if taken.why_unmeasured:
        echo(f"warning: load is not measured: {taken.why_unmeasured}", err=True)
    require_listed(taken.snapshot.cluster.unreadable)
    for step, text in taken.troubles.items():
        if not step.startswith("signal"):  # signal errors are already logged
            echo(f"warning: incomplete data ({step}): {text}", err=True)
    return taken.snapshot


def measure_cluster(
    api: KubeClient, policy: Policy, *, namespace: str, installed: bool = False, query: bool
) -> MeasuredCluster:
    """Take a snapshot with the policy's signals.

    Without `query`, or if they cannot be read from here, the load is what the running services measured.
    """
    open_reader = partial(_open_reader, api, namespace=namespace, installed=installed) if query else _open_nothing
    snapshot, troubles = take_live_snapshot(
        api, policy, namespace=namespace, open_signals=open_reader, clock=SystemClock()
    )
    if policy.signals.source == "none" or not policy.signals.resources or snapshot.is_measured:
        return MeasuredCluster(snapshot, troubles)
    unread = f"this machine read none from the source {policy.signals.source}"
    try:
        snapshot = _as_the_services_measure(snapshot, api, policy, namespace=namespace)
    except NoExtenderError as error:
        return MeasuredCluster(snapshot, troubles, f"{unread}, and {error}")
    if query:
        echo(f"using the load that Bayplan's services measured, as {unread}", err=True)
    return MeasuredCluster(snapshot, troubles)


def _open_nothing(policy: Policy, _inventory: InventoryProvider) -> SignalReader:
    return EmptyReader(policy.signals.step)


def _open_reader(
    api: KubeClient, policy: Policy, inventory: InventoryProvider, *, namespace: str, installed: bool
) -> SignalReader:
    signals = policy.signals
    if signals.source != "prometheus" or not (signals.resources or policy.slos):
        if installed:
            bare = signals.model_copy(update={"prometheus": signals.prometheus.model_copy(update=NO_CREDENTIALS)})
            policy = policy.model_copy(update={"signals": bare})
        return open_load(policy, inventory, api=api)
    if installed:
        source = connect_prometheus(api, signals.prometheus, namespace=namespace, installed=True)
    else:
        source, _ = open_prometheus(signals.prometheus, api, at=SystemClock().now(), namespace=namespace, direct=False)
    return NarrowingReader(policy, SparingSource(source, signals, inventory), inventory)


def _as_the_services_measure(snapshot: Snapshot, api: KubeClient, policy: Policy, *, namespace: str) -> Snapshot:
    measured = read_measurements(api, namespace, snapshot.cluster, policy)
    use = {
        name: {**used, **measured.expected_use(snapshot.cluster, policy, name)} for name, used in snapshot.use.items()
    }
    return replace(snapshot, standings=measured.standings, use=use)

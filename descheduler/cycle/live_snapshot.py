"""Takes a snapshot of a live cluster with its records and signals, for `snapshot save` and `plan solve --live`."""

from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import partial

from descheduler.cycle.state import CycleState, collect_measurements, evaluate, inventory_of
from descheduler.plans.autoscalers import AutoscalerWatch
from descheduler.plans.measurements import LoadMeasurements
from descheduler.records.store import RecordList, RecordStore, RecordsUnreadable, on_one_clock
from descheduler.reporting import reporter
from policies.model.policy import Policy
from policies.placement.saved_ranking import save_deviations
from policies.scope import workload_of
from policies.values.cluster import Cluster
from policies.values.pods import live_pods
from policies.values.records import Records
from policies.values.signals import NodeStanding
from policies.values.tolerances import NO_TOLERANCES, Tolerances
from sources.kube import listing
from sources.kube.api import ApiError, KubeApi, NotFound, ask_server_time
from sources.kube.custom_resources import reports_path
from sources.kube.enrolment import EnrolmentReader
from sources.kube.report.objective_limits import decode_tolerances
from sources.kube.workloads import ScaleReader
from sources.runtime import Clock
from sources.signals.reader import InventoryProvider, SignalReader
from sources.snapshots.snapshot import Snapshot, Use

type SignalReaderFactory = Callable[[Policy, InventoryProvider], SignalReader]


def take_live_snapshot(
    api: KubeApi, policy: Policy, *, namespace: str, open_signals: SignalReaderFactory, clock: Clock
) -> tuple[Snapshot, Mapping[str, str]]:
    """Return a snapshot of the live cluster with its records and signals, and a message for each unreadable input.

    Raises:
        ApiError: nothing at all can be read.
    """
    cluster, record_list = on_one_clock(listing.list_cluster(api), _record_list(api, namespace, clock))
    taken = clock.monotonic()
    cluster = ScaleReader(api, clock).add_to(cluster, policy)
    cluster = EnrolmentReader(api, namespace, clock).add_to(cluster, policy)
    server_time = partial(ask_server_time, api, clock=clock)
    inventory = replace(inventory_of(cluster), age=clock.monotonic() - taken, server_time=server_time)
    reader = open_signals(policy, lambda: inventory)
    try:
        history = reader.history(cluster.now, span=policy.history_span)
        state = evaluate(cluster, record_list, history, policy)
        seen, standings = _measure(state, reader)
    finally:
        reader.close()
    tolerances, unread = _tolerances(api, namespace) if policy.learns_tolerances else (NO_TOLERANCES, {})
    snapshot = Snapshot(
        cluster=cluster,
        records=record_list.records,
        standings=standings,
        use=_use(seen, cluster, policy),
        deviations=save_deviations(seen, live_pods(cluster.pods.values())),
        tolerances=tolerances,
        autoscaler_waits=AutoscalerWatch(api, clock).waits(cluster, policy),
    )
    return snapshot, {**state.troubles, **unread}


def _tolerances(api: KubeApi, namespace: str) -> tuple[Tolerances, dict[str, str]]:
    """Return what the descheduler has learned about services, and a message if that cannot be read."""
    try:
        return decode_tolerances(api.request("GET", reports_path(namespace, reporter.NAME)).body), {}
    except NotFound:
        return NO_TOLERANCES, {}
    except ApiError as error:
        return NO_TOLERANCES, {"what services tolerate": str(error)}


def _record_list(api: KubeApi, namespace: str, clock: Clock) -> RecordList | RecordsUnreadable:
    """Return the records. There are none if the EvictionRecord CRD is not installed."""
    try:
        return RecordStore(api, namespace=namespace, writer="", clock=clock).read()
    except RecordsUnreadable as error:
        return RecordList(records=Records(), now=0.0) if isinstance(error.__cause__, NotFound) else error


def _measure(state: CycleState, reader: SignalReader) -> tuple[LoadMeasurements, Mapping[str, NodeStanding]]:
    at = state.cluster.now
    additive = {name: signal for name, signal in state.policy.signals.resources.items() if signal.additive}
    workloads = {name: reader.workloads(name, at) for name, signal in additive.items() if signal.workload is not None}
    pods = {name: reader.pods(name, at) for name, signal in additive.items() if signal.pod is not None}
    past = {name: reader.use_history(name, at) for name in state.policy.signals.with_history}
    state = state.with_use_history(past).with_standings(workloads)
    return collect_measurements(state, pods=pods, workloads=workloads), dict(state.standings)


def _use(seen: LoadMeasurements, cluster: Cluster, policy: Policy) -> Use:
    """Return each live pod's measured or expected usage.

    Usage is keyed by pod UID, so that a saved snapshot can be read without knowing the workloads' names.
    """
    additive = [name for name, signal in policy.signals.resources.items() if signal.additive]
    live = [pod for pod in cluster.pods.values() if not pod.ended]
    use = {name: {pod.uid: seen.use_of(pod, name) for pod in live} for name in additive}
    for name, mix in seen.mixes.items():
        use[name] |= {pod.uid: mix.measured[workload_of(pod)] for pod in live if workload_of(pod) in mix.measured}
    return use

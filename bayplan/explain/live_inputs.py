"""The inputs of an explanation, read from a live cluster. Those that are unavailable are recorded as missing."""

import time
from collections.abc import Callable, Container, Mapping, Sequence
from concurrent.futures import Executor
from dataclasses import replace
from functools import cached_property, partial
from pathlib import Path
from typing import Any, Final

from bayplan.cluster.held_evictions import HELD_EVICTIONS, read_holds
from bayplan.cluster.live_sources import Json, LiveSources
from bayplan.cluster.load import LoadUnreadableError
from bayplan.exits import MANDATORY_KINDS, ClusterUnreachable
from bayplan.explain.live_drains import LiveDrainPreviewer
from bayplan.explain.namespaced import NamespaceReader
from bayplan.objectives.autoscalers import hpa_finder
from descheduler.cycle.work_meter import cores_in
from descheduler.moves.surge.obstacles import ObstacleFinder
from descheduler.plans.store import PlanStore
from descheduler.records.store import RecordStore, RecordsUnreadable
from descheduler.reporting import reporter
from descheduler.reporting.events import COMPONENT
from policies.drains.eligibility import find_drain_halt
from policies.drains.preview import PodPreview
from policies.eviction.checks.failed_starts import may_stop_cluster
from policies.eviction.checks.work_in_progress import find_workers, may_be_worker
from policies.eviction.context import EvictionContext, preview_context
from policies.eviction.known_load import KnownLoad
from policies.explain.evaluation import EvictionCase
from policies.model.policy import Policy, memory_rules, with_rate_windows
from policies.objectives.latency_objectives import find_objectives
from policies.rules.analysis import nodes_in_trouble
from policies.rules.load.throttling import pods_to_check_for_pressure
from policies.rules.objectives.cpu_wait import limited_misses
from policies.rules.registry import rules_for
from policies.rules.repair import violations
from policies.scope import nodes_with_series
from policies.values.cluster import NODES, PODS, RECORDS, Cluster, Node
from policies.values.controls import Controls
from policies.values.drains import EvictionHold
from policies.values.evictions import EvictionRecord
from policies.values.node_groups import is_in_node_group
from policies.values.plans import Plan
from policies.values.pods import Pod
from policies.values.recent_cpu import RecentCpu, assume_steady, summarise_cpu
from policies.values.resources import CPU, MEMORY
from policies.values.scale_ups import cluster_autoscaler_namespaces
from policies.values.sightings import Sightings
from policies.values.signals import Traces
from policies.values.status import State
from policies.values.tolerances import NO_TOLERANCES, Tolerances
from policies.values.workload_kinds import REPLICA_SET, traits_of
from sources.kube import listing
from sources.kube.api import ApiError, Forbidden, NotFound, ask_server_time
from sources.kube.client import KubeClient
from sources.kube.custom_resources import reports_path
from sources.kube.decode.fields import MalformedObject, decode_checked
from sources.kube.leases import heartbeat_prefix, read_controls
from sources.kube.listing import ObjectQuery, named
from sources.kube.report.misplaced_since import decode_since
from sources.kube.report.objective_limits import decode_tolerances
from sources.kube.workloads import ScaleReader, controller_refs
from sources.runtime import SystemClock
from sources.signals.prometheus.narrowing import NarrowedQueryRunner
from sources.signals.prometheus.reader import PrometheusReader
from sources.signals.reader import Inventory, pod_use_failure

_MOST_NODES_LISTED: Final = 100  # with all of their pods


def eviction_context(
    cluster: Cluster,
    policy: Policy,
    records: tuple[EvictionRecord, ...],
    namespace: str,
    *,
    measured: Container[str],
    tolerances: Tolerances = NO_TOLERANCES,
) -> EvictionContext:
    """Return the context in which the descheduler would judge this cluster."""
    observing = not policy.moves_pods
    return preview_context(
        cluster,
        policy,
        observing=observing,
        records=records,
        own_namespace=namespace,
        load=KnownLoad(measured=measured, tolerances=tolerances),
    )


def _recent_cpu_of_workers(past: Traces, context: EvictionContext) -> dict[str, RecentCpu]:
    recent_cpu = {}
    for pod in find_workers(context.cluster, context.policy):
        cores_by_time = dict(cores_in(past, pod, context.cluster.nodes, context.policy))
        if (recent := summarise_cpu(cores_by_time, now=context.now)) is not None:
            recent_cpu[pod.uid] = recent
    return recent_cpu


class LiveInputs(LiveSources):
    """Adds what an explanation needs: the objects around its subject, their history, and what Bayplan has stored."""

    def __init__(self, api: KubeClient, pool: Executor, *, namespace: str, policy: Path | None) -> None:
        super().__init__(api, pool, namespace=namespace, policy=policy)
        self.traces: Mapping[str, Traces | None] = {}
        self.find_hpa = hpa_finder(api)

    def within(self, namespace: str) -> NamespaceReader:
        """Return a reader that needs no right outside a namespace."""
        return NamespaceReader(self._api, self._pool, namespace, missing=self.missing)

    @cached_property
    def records(self) -> tuple[EvictionRecord, ...]:
        """The eviction records, or an empty collection if they cannot be read."""
        try:
            return RecordStore(self._api, namespace=self.namespace, writer="", clock=SystemClock()).read().records
        except RecordsUnreadable as error:
            self.missing[RECORDS] = str(error)
            return ()

    @cached_property
    def report(self) -> Json:
        """The status of the DeschedulerReport."""
        return self._whole_report.get("status") or {}

    @cached_property
    def _whole_report(self) -> Json:
        return self._get("descheduler's report", reports_path(self.namespace, reporter.NAME))

    @cached_property
    def tolerances(self) -> Tolerances:
        """What the descheduler has learned about services, if the policy goes by that."""
        return decode_tolerances(self._whole_report) if self.loaded.policy.learns_tolerances else NO_TOLERANCES

    def _sightings(self, now: float) -> Sightings | None:
        """Return since when the descheduler has seen pods misplaced. For any other pod, the wait would begin now."""
        return Sightings(at=now, since=decode_since(self._whole_report)) if self.report else None

    @cached_property
    def controls(self) -> Controls:
        """Whether evictions are paused, whether steering is alive, and whether the descheduler rejected its policy."""
        schedulers = self.loaded.policy.scope.scheduler_names
        prefix = heartbeat_prefix(self.loaded.policy)
        controls = read_controls(
            self._api, self.namespace, schedulers=schedulers, now=SystemClock().now(), prefix=prefix
        )
        if controls.unreadable is not None:  # for this user; the descheduler has its own rights
            steerers = "webhooks" if self.loaded.policy.steers_by_webhook else "extenders"
            self.missing[f"pause and live {steerers}"] = controls.unreadable
        rejected = self.report.get("state") == State.POLICY_REJECTED
        return replace(controls, unreadable=None, rejection=self.report.get("cause") if rejected else None)

    def pod_use(self, case: EvictionCase, pods: Sequence[Pod], resource: str) -> Mapping[str, float]:
        """Return the usage of a resource by UID, for those of a case's pods that are measured."""
        if (grid := case.pod_use.get(resource)) is not None:
            return {pod.uid: use for pod in pods if (use := grid.newest(str(pod))) is not None}
        if self.loaded.policy.signals.source == "prometheus":  # the case has all that it can answer
            return {}
        nodes = {name: case.context.cluster.nodes[name] for name in case.measured}
        try:
            return self.load.pod_use(pods, nodes, resource, at=case.context.now)
        except (ApiError, MalformedObject, LoadUnreadableError) as error:
            self.missing["usage of pods"] = str(error)
            return {}

    def find(self, kind: str, namespace: str, name: str) -> Cluster:
        """Read the named pod, node or workload, and return a `Cluster` with that object and its pods.

        If the object does not exist, the result does not contain it.
        """
        if kind == "pod":
            self._objects.read([named(listing.PODS, name, namespace)])
        elif kind == "node":
            self._objects.read_nodes([name])
        else:
            self._objects.read_workload(namespace, name)
        if self.loaded.policy.plan.makes_room and any(pod.devices for pod in self._objects.cluster().pods.values()):
            self._objects.read_devices()
        cluster = self._objects.cluster()
        for what, cause in cluster.unreadable.items():
            if what in MANDATORY_KINDS or not cluster.workloads:
                raise ClusterUnreachable(f"the {what} cannot be listed: {cause}")
        return cluster

    def case(self, pods: Sequence[Pod], nodes: Sequence[str], placement: Json | None) -> EvictionCase:
        """Read the data that the eviction rules and safety checks need to evaluate the given pods and nodes."""
        policy = self.loaded.policy
        rows = [] if placement is None else placement["nodes"]
        self._objects.read_nodes(nodes)
        unknown = self._objects.read_around(pods, scalable=[owner.kind for owner in policy.eviction.scalable_owners])
        self._read_for_cluster_stop()
        selectors = policy.drains.namespace_selector, *(rule.scope.namespace_selector for rule in policy.rules.values())
        known = self._objects.cluster()
        has_worker = policy.eviction.only_safe_moves and any(may_be_worker(pod, known, policy) for pod in pods)
        if has_worker or any(selector.compiled().requirements for selector in selectors):
            self._objects.read(named(listing.NAMESPACES, name) for name in {pod.namespace for pod in pods})
        wide = (rule for rule in rules_for(policy) if not rule.needs_signals and not rule.is_local)
        if any(type(rule.settings) not in violations.CHECKS for rule in wide):  # these compare all nodes
            self._objects.read([ObjectQuery(listing.NODES)])
            self._read_all_workloads()
        if any(type(rule) in violations.CHECKS and rule.enabled for rule in policy.rules.values()):
            self._objects.read_constraints(pods)
            self.missing["anti-affinity"] = "only the descheduler sees the terms of unrelated pods on other nodes"
        if not rows or "unusable" not in rows[0] or policy.scope.exclude_nodes:  # selectors need every node's labels
            self._objects.read([ObjectQuery(listing.NODES)])
        self._read_local_data(nodes)
        owners = {ref for pod in pods for ref in controller_refs(pod)}
        cluster = self._enrolled(pods)
        taken = time.monotonic()
        cluster = ScaleReader(self._api, SystemClock()).add_to(cluster, policy, only=owners)
        measured = tuple(name for name in nodes if name in cluster.nodes)
        counted = [row for row in rows if not row.get("leftOut")]
        # Safety checks only count the other nodes, and a list of thousands would take seconds.
        others = {row["node"]: Node(name=row["node"], cordoned=bool(row.get("unusable"))) for row in counted}
        records = self.records
        self.missing |= cluster.unreadable
        unreadable = {
            **cluster.unreadable,
            **{key: why for key, why in self.missing.items() if key == RECORDS},
        }
        cluster = replace(cluster, nodes={**others, **cluster.nodes}, unreadable=unreadable)
        self.missing["whole-cluster checks"] = (
            "only the descheduler checks the destination, signal coverage, mixed clusters and recently removed load"
            if policy.needs_steering
            else "only the descheduler checks the destination"
        )
        with_series = cluster.nodes.keys() - {row["node"] for row in rows if row.get("leftOut")}
        context = eviction_context(
            cluster, policy, records, self.namespace, measured=with_series, tolerances=self.tolerances
        )
        case = EvictionCase(context=context, measured=measured, siblings_unknown=unknown)
        case = self._with_signals(case, age=time.monotonic() - taken)
        # The extender's verdict comes first: one node's history does not show which series the others have.
        if case.history is not None and not rows:
            with_series -= set(measured) - nodes_with_series(case.history)
            context = eviction_context(
                cluster, case.context.policy, records, self.namespace, measured=with_series, tolerances=self.tolerances
            )
            case = replace(case, context=replace(context, samples=case.context.samples))
        context = replace(case.context, controls=self.controls, sightings=self._sightings(cluster.now))
        return replace(
            case, context=self._with_surroundings(context, pods) if policy.eviction.surge.enabled else context
        )

    def _with_surroundings(self, context: EvictionContext, pods: Sequence[Pod]) -> EvictionContext:
        """Return the context with what the objects around these pods mean for a surge.

        Only pods of a single ReplicaSet are checked, because each ReplicaSet takes several requests.
        """
        unchecked = "the descheduler's permission to patch pods"
        owners = {pod.owner for pod in pods}
        found = None
        attached = [pod for pod in pods if traits_of(pod.owner) is REPLICA_SET and pod.detached is None]
        if len(owners) > 1:
            unchecked += ", Services, NetworkPolicies and quotas"
        elif attached:
            finder = ObstacleFinder(self._api, clock=SystemClock(), namespace=self.namespace)
            context = replace(context, autoscaler_of=finder.find_autoscaler)
            try:
                found = finder.look(attached[0], patching=False)
            except (ApiError, MalformedObject) as error:
                unchecked += f", Services, NetworkPolicies and quotas ({error})"
        self.missing["surges"] = f"not checked: {unchecked}"
        return replace(context, surge_obstacle=lambda _: found)

    def read_whole(self, context: EvictionContext, purpose: str) -> EvictionContext | None:
        """Return a context with all nodes and pods, or None if their lists are forbidden or not worth their cost."""
        if len(context.cluster.nodes) > _MOST_NODES_LISTED:
            self.missing[purpose] = f"checked with --snapshot, or on up to {_MOST_NODES_LISTED} nodes"
            return None
        self._objects.read(map(ObjectQuery, (listing.NODES, listing.PODS, listing.NAMESPACES)))
        cluster = self._objects.cluster()
        if why := cluster.unreadable.get(NODES) or cluster.unreadable.get(PODS):
            self.missing[purpose] = why
            return None
        return preview_context(cluster, context.policy, observing=False, load=KnownLoad(measured=cluster.nodes))

    def preview_drain(self, case: EvictionCase, pods: Sequence[Pod]) -> list[PodPreview]:
        previewer = LiveDrainPreviewer(
            api=self._api, pool=self._pool, read_whole=self.read_whole, namespace=self.namespace, missing=self.missing
        )
        return previewer.preview(case, pods)

    def why_nothing_holds(self) -> str | None:
        """Name a service that drains need and that is not Ready, unless the policy is only tried."""
        if not self.chosen.installed:
            return None
        listed = self._get("Bayplan's pods", f"/api/v1/namespaces/{self.namespace}/pods")
        pods = (decode_checked(listing.PODS.decode, raw) for raw in listed.get("items") or ())
        ready = {pod.labels.get("app.kubernetes.io/component") for pod in pods if pod.ready}
        absent = [name for name in ("webhook", "descheduler") if listed and name not in ready]
        return f"no {' or '.join(absent)} is Ready; run `bayplan doctor`" if absent else None

    def holds(self, only: Callable[[EvictionHold], bool]) -> Json | None:
        """Describe some of the held evictions. Return None if they are unknown, or drains are not in use."""
        policy = self.loaded.policy
        halted = not policy.drains.enabled or find_drain_halt(policy, self.controls) is not None
        # A policy that is only tried says nothing about what the webhook does.
        settings, halted = (policy.drains, halted) if self.chosen.installed else (None, False)
        found, trouble = read_holds(self._api, self.namespace, settings, halted=halted, only=only)
        if trouble is not None:
            self.missing[HELD_EVICTIONS] = trouble
        return found

    def _read_for_cluster_stop(self) -> None:
        """List all pods and controllers if the safety check `pods-not-starting` may need them."""
        cluster = self._objects.cluster()
        policy = self.loaded.policy
        if may_stop_cluster(eviction_context(cluster, policy, self.records, self.namespace, measured=())):
            self._read_all_workloads()

    def _read_local_data(self, nodes: Container[str]) -> None:
        """List all volumes and claims if the safety check `idle-data` may need them."""
        cluster = self._objects.cluster()
        in_group = any(is_in_node_group(node) for name, node in cluster.nodes.items() if name in nodes)
        if in_group or cluster_autoscaler_namespaces(cluster):
            self._objects.read(map(ObjectQuery, (listing.CLAIMS, listing.VOLUMES)))

    def _read_all_workloads(self) -> None:
        """A neighbour whose workload is known is judged in full. Without its Services, it would pass for a worker."""
        kinds: list[listing.WatchedKind[Any]] = [listing.PODS, *listing.CONTROLLERS.values()]
        if self.loaded.policy.eviction.only_safe_moves:
            kinds += [listing.SERVICES, listing.NAMESPACES]
        self._objects.read(map(ObjectQuery, kinds))

    def _with_signals(self, case: EvictionCase, *, age: float) -> EvictionCase:
        policy = case.context.policy
        cluster = case.context.cluster
        if policy.signals.source == "none":
            return case
        if policy.signals.source != "prometheus":
            kept = "the kubelets' history" if policy.signals.source == "kubelet" else "a history of metrics-server"
            why = f"only the running descheduler has {kept}; see its records and events"
            self.missing["rules and history"] = why
            return self._with_present_cpu_of_workers(case)
        live = {str(pod): pod.node for pod in cluster.pods.values() if not pod.ended}
        inventory = Inventory(
            nodes={name: cluster.nodes[name] for name in case.measured},
            pods=live,
            age=age,
            server_time=partial(ask_server_time, self._api),
            workload_objectives=find_objectives(cluster, policy),
        )
        residents = [pod for pod, node in live.items() if node in case.measured]
        measured = [*live] if memory_rules(policy) else residents  # a pod's memory is compared with its siblings'
        runner = NarrowedQueryRunner(policy, inventory, residents=measured, replicas=live)
        reader = PrometheusReader(policy, self.prometheus(), lambda: inventory, asker=runner)
        try:
            history = reader.history(cluster.now, span=policy.history_span)
            if history.lost:
                self.missing["rules and history"] = (
                    f"{history.lost}; use --policy to set another address or credentials"
                )
                return case
            names = [name for name in policy.signals.resources if residents and policy.signals.measure_pods(name)]
            traces = self._pool.map(lambda name: reader.traces(name, cluster.now, span=policy.history_span), names)
            use = dict(zip(names, self._pool.map(lambda name: reader.pods(name, cluster.now), names), strict=True))
            self.traces = dict(zip(names, traces, strict=True))
            self.missing |= {f"signal {name}": cause for name, cause in reader.failures().items()}
            if memory_rules(policy) and MEMORY in use:
                case = replace(case, pod_memory_failure=pod_use_failure(use[MEMORY], reader.failures(), MEMORY))
            context = replace(case.context, policy=with_rate_windows(policy, history.rate_windows))
            memory = self.traces.get(MEMORY, Traces())
            cpu = self.traces.get(CPU, Traces())
            context = context.with_recent_cpu(_recent_cpu_of_workers(cpu or Traces(), context))
            case = replace(case, context=context, history=history, pod_use=use, past_memory=memory, past_cpu=cpu)
            if case.analysis and pods_to_check_for_pressure(case.analysis):
                pressure = reader.pod_pressure(cluster.now, span=policy.debounce, limited=limited_misses(case.analysis))
                case = replace(case, pod_pressure=pressure)
            return _with_newest_samples(case, reader)
        finally:
            reader.close()

    def _with_present_cpu_of_workers(self, case: EvictionCase) -> EvictionCase:
        """Judge workers by their present usage, since only the descheduler knows their last minutes."""
        workers = [pod for pod in find_workers(case.context.cluster, case.context.policy) if pod.node in case.measured]
        if not workers:
            return case
        recent_cpu = assume_steady({CPU: self.pod_use(case, workers, CPU)})
        return replace(case, context=case.context.with_recent_cpu(recent_cpu))

    def events(self, pod: Pod) -> list[Json]:
        """Return the descheduler's newest event about a pod for each event reason."""
        path = f"/api/v1/namespaces/{pod.namespace}/events"
        select = f"involvedObject.uid={pod.uid}"
        found = self._get("events", path, fieldSelector=select).get("items") or []
        ours = [event for event in found if event.get("source", {}).get("component") == COMPONENT]
        newest = {event["reason"]: event for event in sorted(ours, key=lambda event: event["lastTimestamp"])}
        return [
            {"at": event["lastTimestamp"], "reason": why, "message": event["message"]} for why, event in newest.items()
        ]

    def scheduling(self, pod: Pod) -> str | None:
        """Return kube-scheduler's own explanation of why a pod is pending."""
        status = self._get("pod", f"/api/v1/namespaces/{pod.namespace}/pods/{pod.name}").get("status", {})
        scheduled = (condition for condition in status.get("conditions", ()) if condition["type"] == "PodScheduled")
        return next((condition.get("message") for condition in scheduled), None)

    def planning(self, pod: Pod) -> list[str]:
        """Describe the descheduler's latest solver result for a pending pod."""
        if own := [event for event in self.events(pod) if event["reason"] in {"NoPlan", "WouldPlan"}]:
            newest = max(own, key=lambda event: event["at"])
            prefix = "only observed: " if newest["reason"] == "WouldPlan" else ""
            return [f"{newest['at']}: {prefix}{newest['message']}"]
        if found := self.report.get("noPlan"):
            return [f"{found['at']}: no plan for the pods that were pending: {found['reason']}"]
        self.missing["plan"] = "no solver result for this pod; run `bayplan plan solve --live` to get one"
        last = self.report.get("lastPlan")
        return [f"{last['at']}: the last plan, {last['name']}, is {last['phase']}: {last['reason']}"] if last else []

    def active_plan(self) -> Plan | None:
        """Return the plan that is being carried out, if any."""
        try:
            plans = PlanStore(self._api, namespace=self.namespace, clock=SystemClock()).all()
        except (NotFound, Forbidden) as error:
            self.missing["plan"] = str(error)
            return None
        return next((plan for plan in plans if not plan.phase.ended and not plan.observing), None)

    def plan(self, name: str) -> Plan | None:
        return PlanStore(self._api, namespace=self.namespace, clock=SystemClock()).read(name)

    def _get(self, subject: str, path: str, **query: str) -> Json:
        try:
            return self._api.request("GET", path, query=query).body
        except (NotFound, Forbidden) as error:
            self.missing[subject] = str(error)
            return {}


def _with_newest_samples(case: EvictionCase, reader: PrometheusReader) -> EvictionCase:
    """Add the samples that could call off a move."""
    if (seen := case.analysis) is None:
        return case
    busiest = {node: name for node in nodes_in_trouble(seen) if (name := seen.contention.contested_on(node))}
    now = seen.cluster.now
    span = seen.policy.history_span
    read = {name: reader.newest(name, now, nodes=busiest, span=span) for name in set(busiest.values())}
    return replace(case, newest={node: read[name] for node, name in busiest.items()}) if read else case

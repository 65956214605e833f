"""Runs one policy on a scenario: builds the cluster, injects the events, and measures the true load."""

import math
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Final

from policies.model.fields import duration_text
from policies.model.loading import dump
from policies.model.policy import DEFAULT_SCHEDULER, Policy
from policies.model.scope import Selector
from policies.model.signals import Signals
from policies.model.slos import Slo
from policies.values.enrolment import SECOND_SCHEDULER
from policies.values.pods import Pod
from policies.values.resources import milli, whole
from simulator import cluster, loads
from simulator.autoscaling.nodes import ClusterAutoscaler, NodeGroup
from simulator.controllers.budgets import DisruptionController
from simulator.controllers.daemons import ScheduledDaemonSets
from simulator.controllers.jobs import JOBS, Jobs
from simulator.controllers.standard import Kubelets
from simulator.controllers.workloads import Deployments, ReplicaSets, StatefulSets, active
from simulator.kube.objects import Raw, merged
from simulator.loads import DemandModel, Machine, Profile
from simulator.memory import MemoryEnforcer, MemoryGrowth, MemoryModel, MemoryProfile, is_working_set
from simulator.preset_changes import describe_changes
from simulator.prometheus import contentions
from simulator.samples import running
from simulator.scenarios.devices import DeviceDriver
from simulator.scenarios.drains import ScenarioDrains
from simulator.scenarios.model import PodUsage, ScenarioEvent, ScenarioSpec, SurgeAction, WorkloadSpec
from simulator.scenarios.nodes import NodeChanges, describe_change
from simulator.scenarios.objectives import describe_unreadable_objectives
from simulator.scenarios.objects import (
    apply_daemon_set,
    change_workload,
    is_annotated,
    pool_node,
    populate,
    resize_pods,
)
from simulator.scenarios.shortfalls import ShortfallMeter
from simulator.shards import Shard, Shards
from simulator.trials.outcome import selection_warnings
from sources.kube.decode.pods import decode_pod
from sources.recordings.format import with_queries

SCENARIO_NOTES: Final = (
    "The cluster and its load are simulated; the extender, descheduler and solver are real.",
    "No PromQL is evaluated: the model gives cpu, memory, llc, memory-bandwidth and an idle io; SLOs measure latency.",
    "scope.schedulerNames is set to the simulated scheduler. A warning names any other change to a policy.",
)
AUTOSCALER_NOTE: Final = "Cluster Autoscaler is a model with one node group, which removes a node after 10 minutes."
_SIMULATED: Final = (loads.CPU, loads.CACHE, loads.BANDWIDTH, loads.IO)
_WARM_UP: Final = 600.0  # so that nodes and pods are old enough to be moved, and signals have a history
_STEP: Final = 15.0


@dataclass(slots=True)
class _ActiveSurge:
    action: SurgeAction
    until: float
    growth: MemoryGrowth
    shards: list[Shard] = field(default_factory=list)


class _NumberingReplicaSets(ReplicaSets):
    """Numbers the pods of each ReplicaSet, so that a pod has the same name in both runs of a comparison."""

    def __init__(self) -> None:
        self._created: Counter[str] = Counter()

    def naming(self, replica_set: str) -> dict[str, str]:
        self._created[replica_set] += 1
        return {"name": f"{replica_set}-{self._created[replica_set]}"}


class _ProbeBlindDeployments(Deployments):
    """A Deployment controller that leaves probes and images out of the template hash.

    Changing a scenario's `readiness` then affects neither pod names nor the simulated noise, which depends on pod
    names.
    """

    def digest(self, template: Raw) -> str:
        ignored = {"readinessProbe": None, "image": None}
        containers = [merged(container, ignored) for container in template["spec"]["containers"]]
        return super().digest(merged(template, {"spec": {"containers": containers}}))


class ScenarioTrial:
    """A `Trial` of a policy on a scenario. If `installed` is false, kube-scheduler runs without Bayplan.

    With `downtime`, the time without a Ready pod is measured even if no event drains a node.
    """

    def __init__(
        self, scenario: ScenarioSpec, policy: Policy, *, seed: int = 1, installed: bool = True, downtime: bool = False
    ) -> None:
        self._scenario = scenario
        self._given = policy
        self._workloads = {workload.name: workload for workload in scenario.workloads}
        self._surges: list[_ActiveSurge] = []
        self._events: dict[int, list[str]] = {}  # by step; an event on a step boundary belongs to the later step
        self._slowdowns: list[tuple[str, float]] = []  # workloads and factors
        self._lost: set[str] = set()
        self._extender_outages = 0
        self.policy = _adapted(policy, scenario)
        self.duration = scenario.duration
        self.missing_queries: list[str] = []
        self.measures = {"oversubscribedNodeSeconds": 0.0}
        if scenario.has_services:
            self.measures["missedObjectivePodSeconds"] = 0.0
        self.measures["belowWantedWorkloadSeconds"] = 0.0
        self.cluster = cluster.SimulatedCluster(
            seed=seed,
            machine=Machine(cores=milli(scenario.nodes.cpu) / 1000),
            loads=DemandModel(profiles={workload.name: _profile(workload) for workload in scenario.workloads}),
            memory=_memory_model(scenario),
        )
        self._nodes = NodeChanges(self.cluster.server)
        if any(event.change_node for event in scenario.events):
            self.measures["misplacedPodSeconds"] = 0.0
        self._shortfalls = ShortfallMeter(self.cluster.clock)
        workloads = _ProbeBlindDeployments(), _NumberingReplicaSets(), StatefulSets(), Jobs()
        controllers = *workloads, Kubelets(start_after=2.0), DisruptionController(), self._shortfalls
        driver = DeviceDriver(scenario.nodes.devices)
        self.cluster.server.replace_controllers(*controllers, driver, self.cluster.kube_scheduler)
        if any(event.daemon_set for event in scenario.events):
            self.cluster.server.join(ScheduledDaemonSets(named_by_node=True))
        if any(event.resize for event in scenario.events):
            self.measures["deferredResizePodSeconds"] = 0.0
        populate(self.cluster.server, scenario, policy)
        self.cluster.run(_WARM_UP + max(workload.readiness.after for workload in scenario.workloads))
        self._shortfalls.take()
        self._shortfalls.take_downtime()
        self._shards = Shards(self.cluster)
        self._drains = ScenarioDrains(self.cluster.server)
        if downtime or scenario.has_drains:
            self.measures["noReadyPodWorkloadSeconds"] = 0.0
        self._enforcer = MemoryEnforcer(self.cluster.server, self.cluster.memory) if scenario.uses_memory else None
        self._autoscaler = _start_autoscaler(self.cluster, scenario)
        if installed:
            self.cluster.install(dump(self.policy), drained=scenario.has_drains or scenario.autoscaler is not None)

    def steps(self) -> Iterator[Sequence[str]]:
        for event in self._scenario.events:
            self.cluster.clock.call_after(event.at, partial(self._inject, event))
        for index in range(math.ceil(self.duration / _STEP)):
            seconds = min(_STEP, self.duration - index * _STEP)
            self.cluster.run(seconds)
            self._assign_surges()
            self._measure(seconds)
            yield self._events.pop(index, [])

    def warnings(self) -> Iterator[str]:
        """Yield a warning for each part of the policy that the scenario does not exercise."""
        yield from describe_unreadable_objectives(self._scenario)
        left_out = [
            f"resource {name}" for name in self._given.signals.resources if name not in self.policy.signals.resources
        ]
        left_out += [f"SLO {slo.name}" for slo in self._given.slos if slo not in self.policy.slos]
        if left_out:
            yield f"not simulated, and left out of the policy: {', '.join(left_out)}"
        if changes := describe_changes(_kept(self._given, self.policy), self.policy):
            yield f"changed in the policy for the simulated cluster: {'; '.join(changes)}"
        if self.policy.plan.consolidation.enabled and self._autoscaler is None:
            yield "the scenario has no `autoscaler`, so emptied nodes are not removed"
        elif self._autoscaler is not None and not self.policy.plan.consolidation.enabled:
            yield "plan.consolidation.mode is off, so no node is emptied for the autoscaler"
        if self._scenario.has_drains and not self.policy.drains.enabled:
            yield "drains.enabled is false, so no eviction waits for a replacement"
        elif self.policy.drains.enabled and self.policy.drains.namespace_selector.compiled().requirements:
            yield "a scenario's namespaces have none of your labels, so drains.namespaceSelector may select none"
        workloads = self._scenario.workloads
        template = Pod(namespace="", name="", uid="", scheduler_name=self.policy.scope.scheduler_names[0])
        pods = [
            replace(template, namespace=workload.namespace, name=workload.name, labels={"app": workload.name})
            for workload in workloads
        ]
        yield from selection_warnings(self.policy, pods)

    def _inject(self, event: ScenarioEvent) -> None:
        lasts = math.inf if event.lasts is None else event.lasts
        text = self._change_workload(event, lasts) or self._change_cluster(event, lasts)
        events = self._events.setdefault(int(event.at // _STEP), [])
        events.append(text if event.lasts is None else f"{text} for {duration_text(event.lasts)}")

    def _change_workload(self, event: ScenarioEvent, lasts: float) -> str | None:
        if event.scale is not None:
            change_workload(
                self.cluster.server, self._workloads[event.scale.workload], {"replicas": event.scale.replicas}
            )
            return f"{event.scale.workload} is scaled to {event.scale.replicas}"
        if event.roll_out is not None:
            template = {"metadata": {"annotations": {"release": duration_text(event.at)}}}
            change_workload(self.cluster.server, self._workloads[event.roll_out], {"template": template})
            return f"{event.roll_out} is rolled out"
        if event.resize is not None:
            resize_pods(self.cluster.server, event.resize)
            return f"{event.resize.pods} pod(s) of {event.resize.workload} ask to be resized"
        if event.slow_down is not None:
            slowdown = event.slow_down.workload, event.slow_down.by
            self._slow_down(slowdown, begins=True)
            self.cluster.clock.call_after(lasts, partial(self._slow_down, slowdown, begins=False))
            return f"{event.slow_down.workload} takes {event.slow_down.by:g} times as long"
        if event.surge is not None:
            surge = event.surge
            clock = self.cluster.clock
            growth = MemoryGrowth(
                since=clock.now(), size=whole(surge.memory), over=surge.over, leak=whole(surge.leak) / 60
            )
            self._surges.append(_ActiveSurge(surge, until=clock.monotonic() + lasts, growth=growth))
            self._assign_surges()
            return f"demand surges in {event.surge.pods} pod(s) of {event.surge.workload}"
        return None

    def _change_cluster(self, event: ScenarioEvent, lasts: float) -> str:
        if event.lose_node is not None:
            if self.cluster.server.find("nodes", event.lose_node):  # the autoscaler may have removed it
                self.cluster.lose_node(event.lose_node)
            self._lost.add(event.lose_node)
            text = f"{event.lose_node} is lost"
        elif event.lose_scrapes is not None:
            self.cluster.lose_scrapes(event.lose_scrapes, lasts)
            text = f"{event.lose_scrapes} is not scraped"
        elif event.change_node is not None:
            self._nodes.change(event.change_node, lasts)
            text = describe_change(event.change_node)
        elif event.drain is not None:
            self._drains.start(event.drain, lasts)
            text = f"{event.drain.node} is drained and cordoned"
        elif event.daemon_set is not None:
            apply_daemon_set(self.cluster.server, event.daemon_set)
            text = f"the DaemonSet {event.daemon_set.name} is rolled out"
        elif event.throttle_api:
            self.cluster.throttle(lasts)
            text = "the API server throttles Bayplan (HTTP 429)"
        else:
            self._count_extender_outage(1)
            self.cluster.clock.call_after(lasts, partial(self._count_extender_outage, -1))
            text = "the extender is down"
        return text

    def _slow_down(self, slowdown: tuple[str, float], *, begins: bool) -> None:
        (self._slowdowns.append if begins else self._slowdowns.remove)(slowdown)
        name = slowdown[0]
        model = self.cluster.loads
        factor = math.prod(by for workload, by in self._slowdowns if workload == name)
        model.profiles = {**model.profiles, name: _profile(self._workloads[name], slower=factor)}

    def _count_extender_outage(self, change: int) -> None:
        self._extender_outages += change
        if self.cluster.descheduler is None:
            return
        if self._extender_outages:
            self.cluster.kill_extender()
        else:
            self.cluster.restart_extender()

    def _assign_surges(self) -> None:
        """Choose the replicas that get the extra demand of each `SurgeAction`, and end those whose time is up."""
        self._surges = [surge for surge in self._surges if surge.until > self.cluster.clock.monotonic()]
        extra: dict[str, list[_ActiveSurge]] = {}
        for surge in self._surges:
            if len(surge.shards) < surge.action.pods:
                pods = running(active(self.cluster.server.peek("pods")))
                shards = (self._shards.of(pod.name) for pod in pods if pod.app == surge.action.workload)
                surge.shards = [*dict.fromkeys((*surge.shards, *shards))][: surge.action.pods]
            for shard in surge.shards:
                extra.setdefault(shard.pod, []).append(surge)
        self.cluster.loads.surges = {name: _total([surge.action for surge in surges]) for name, surges in extra.items()}
        self.cluster.memory.growth = {name: [surge.growth for surge in surges] for name, surges in extra.items()}

    def _measure(self, seconds: float) -> None:
        """Add one step to the trial's measurements. They come from the load model, so they have no scrape noise."""
        pods = [pod for pod in running(self.cluster.server.peek("pods")) if pod.app and pod.node not in self._lost]
        now = self.cluster.clock.now()
        nodes = contentions(pods, [self.cluster.loads.of(pod.name, pod.app, now) for pod in pods], self.cluster.machine)
        saturated = sum(max(demand.cpu, demand.cache, demand.bandwidth) > 1 for demand in nodes.values())
        self.measures["oversubscribedNodeSeconds"] += seconds * saturated
        self.measures["belowWantedWorkloadSeconds"] += self._shortfalls.take()
        if "noReadyPodWorkloadSeconds" in self.measures:
            self.measures["noReadyPodWorkloadSeconds"] += self._shortfalls.take_downtime()
        if self._scenario.has_drains:
            self.measures |= self._drains.measure()
        if self._enforcer is not None:
            self.measures |= {"kubeletEvictions": len(self._enforcer.evicted), "oomKills": len(self._enforcer.killed)}
        if self._autoscaler is not None:
            log = self._autoscaler.log
            self.measures |= {"nodeSeconds": log.node_seconds, "nodesAdded": len(log.ordered)}
            self.measures |= {"nodesRemoved": len(log.deleted), "autoscalerEvictions": len(log.evicted)}
        if "deferredResizePodSeconds" in self.measures:
            deferred = sum(decode_pod(raw).deferred is not None for raw in self.cluster.server.peek("pods"))
            self.measures["deferredResizePodSeconds"] += seconds * deferred
        if "misplacedPodSeconds" in self.measures:
            self.measures["misplacedPodSeconds"] += seconds * self._nodes.count_misplaced()
        for pod in pods:
            latency = self._workloads[pod.app].latency
            idle = self.cluster.loads.profiles[pod.app].latency
            if latency and idle and nodes[pod.node].latency(idle, latency.curve) > latency.at_most:
                self.measures["missedObjectivePodSeconds"] += seconds


def _total(usages: Sequence[PodUsage]) -> Profile:
    return Profile(
        cores=sum(milli(usage.cpu or 0) for usage in usages) / 1000,
        cache=sum(usage.cache for usage in usages),
        bandwidth=sum(usage.bandwidth for usage in usages),
    )


def _profile(workload: WorkloadSpec, *, slower: float = 1.0) -> Profile:
    return Profile(
        cores=milli(workload.usage.cpu or workload.requests.cpu) / 1000,
        cache=workload.usage.cache,
        bandwidth=workload.usage.bandwidth,
        latency=None if workload.latency is None else slower * workload.latency.idle,
        curve=None if workload.latency is None else workload.latency.curve,
    )


def _memory_model(scenario: ScenarioSpec) -> MemoryModel:
    profiles = {
        workload.name: MemoryProfile(size=whole(workload.usage.memory), warm_up=workload.warm_up)
        for workload in scenario.workloads
    }
    return MemoryModel(profiles=profiles if scenario.uses_memory else {}, system=whole(scenario.nodes.system_memory))


def _start_autoscaler(simulated: cluster.SimulatedCluster, scenario: ScenarioSpec) -> ClusterAutoscaler | None:
    if (spec := scenario.autoscaler) is None:
        return None
    group = NodeGroup(
        template=partial(pool_node, scenario),
        min_size=spec.min_nodes,
        max_size=spec.max_nodes,
        boot_time=spec.boot_time,
        threshold=spec.threshold,
    )
    return ClusterAutoscaler(simulated.server, group)


def _simulated_signals(policy: Policy) -> Signals:
    """Return the signals, with stand-in queries for a source that is not simulated. They decide nothing."""
    return policy.signals if policy.signals.source == "metrics-server" else with_queries(policy).signals


def _kept(given: Policy, adapted: Policy) -> Policy:
    """Return the given policy with those changes of the adapted one that another note or warning names."""
    signals = _simulated_signals(given)
    resources = {name: signal for name, signal in signals.resources.items() if name in adapted.signals.resources}
    slos = tuple(slo for slo in given.slos if slo in adapted.slos)
    scope = given.scope.model_copy(update={"scheduler_names": adapted.scope.scheduler_names})
    signals = signals.model_copy(update={"resources": resources})
    return given.model_copy(update={"scope": scope, "signals": signals, "slos": slos})


def _adapted(policy: Policy, scenario: ScenarioSpec) -> Policy:
    """Remove the parts of a policy that are not simulated. If it has no `slos`, add the objectives it would not see."""
    slos = tuple(slo for slo in policy.slos if slo.per == "pod" and slo.at_most is not None)
    if not policy.slos and policy.signals.source == "prometheus":
        slos = tuple(
            Slo(
                name=workload.name,
                selector=Selector(match_labels={"app": workload.name}),
                indicator="latency",
                age="time() - timestamp(latency)",
                at_most=workload.latency.at_most,
            )
            for workload in scenario.workloads
            if workload.latency is not None
            and not is_annotated(workload, policy)
            and f"{workload.namespace}/{workload.name}" not in policy.objectives.latency
        )
    signals = _simulated_signals(policy)
    resources = {
        name: signal for name, signal in signals.resources.items() if name in _SIMULATED or is_working_set(name, signal)
    }
    has_jobs = any(workload.kind == JOBS.name for workload in scenario.workloads)  # enrolment would leave them out
    enrols = policy.enrols and SECOND_SCHEDULER in policy.scope.scheduler_names and not has_jobs
    names = (SECOND_SCHEDULER if enrols else DEFAULT_SCHEDULER,)
    scope = policy.scope.model_copy(update={"scheduler_names": names, "enrolment": enrols})
    signals = signals.model_copy(update={"resources": resources})
    return policy.model_copy(update={"scope": scope, "signals": signals, "slos": slos})

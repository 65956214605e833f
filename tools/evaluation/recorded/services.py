"""Plays recorded use through the shipped extender and descheduler on the simulated cluster.

Unlike in the fast model, samples are noisy and late, all checks apply, and a move takes time: the replacement uses
CPU from its start, and the old pod until the end of its grace period.
"""

import math
from collections.abc import Mapping, Sequence
from contextlib import ExitStack, closing
from dataclasses import dataclass, field, replace
from typing import Final

import numpy as np

from evaluation.peer.program import PeerSettings
from evaluation.recorded.clusters import CORES
from evaluation.recorded.judging import DAY
from evaluation.recorded.traces import SLOTS_PER_DAY
from policies.model.loading import dump
from policies.model.policy import Policy
from policies.values.gains import HOT
from policies.values.signals import Floats
from simulator.cluster import SimulatedCluster, deployment, node, service
from simulator.controllers.workloads import DEPLOYMENTS
from simulator.estimate.history import ClusterHistory
from simulator.kube.objects import Raw, merged
from simulator.kube.store import StoreChange
from simulator.kube.writes import Writer
from simulator.loads import CPU, DemandModel, Machine, Profile
from simulator.samples import RunningPods
from simulator.services import SolvePace
from sources.kube.custom_resources import decode_record
from sources.kube.heartbeats import LIVES_FOR
from sources.kube.leases import SCHEDULERS

START_UP: Final = 30  # seconds until a new pod is Ready
IDLE_STEP: Final = 5  # seconds between two steps of the cluster, unless `Pace` asks for one each second
_PLAN_SECONDS: Final = 120.0
_SAMPLE_EVERY, _SAMPLE_AT = 60, 34
_SCRAPED_SLOTS: Final = 2


def busiest_hours(history: ClusterHistory, *, slots: int) -> ClusterHistory:
    """Return the history with only its busiest `slots` in a row to play."""
    demand = history.demand[history.start :].sum(axis=1)
    start = history.start + int(np.convolve(demand, np.ones(slots), "valid").argmax())
    return stretch(history, start=start, slots=slots)


def stretch(history: ClusterHistory, *, start: int, slots: int) -> ClusterHistory:
    """Return the history with only these slots to play. All replicas of a workload use their mean."""
    replicas = np.bincount(history.workload)
    means = np.array([np.bincount(history.workload, use) / replicas for use in history.demand[: start + slots]])
    return replace(history, demand=means[:, history.workload], start=start)


@dataclass
class RecordedDemand(DemandModel):
    """Every pod demands what is recorded for its workload in the present slot.

    A subclass can annotate the pods, follow their changes, and take samples of its own.
    """

    slot: int = 0

    def annotations(self, workload: int) -> Mapping[str, str]:  # noqa: ARG002  # for subclasses
        """Return further annotations of a workload's pods."""
        return {}

    def has_service(self, workload: int) -> bool:  # noqa: ARG002  # for subclasses
        """Return whether a Service selects a workload's pods. Without one, they are workers."""
        return True

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Take note of a change in the cluster."""

    def sample(self, demand: Floats, now: float) -> None:
        """Take note of each node's true demand, once a minute."""

    def play(self, cores: list[float]) -> None:
        """Set the demand of the pods of each workload `wN`."""
        self.profiles = {f"w{at}": Profile(cores=use, cache=0, bandwidth=0) for at, use in enumerate(cores)}

    def together(self, pods: Sequence[tuple[str, str]], machine: Machine, moment: float) -> list[Profile]:  # noqa: ARG002  # as the base class
        """Return what the pods want, without the oscillation of the base class."""
        return [self.profiles.get(app, self.idle) for _, app in pods]


@dataclass
class Pace:
    """Notices plans and reserved destinations, for which the descheduler waits only seconds for the extender."""

    busy_until: float = 0.0
    _heartbeat_at: float = math.inf

    def is_due(self, second: int, now: float) -> bool:
        """Return whether to step. A heartbeat between two idle steps would lapse before the one after them."""
        return second % IDLE_STEP == 0 or now < self.busy_until or now - self._heartbeat_at >= LIVES_FOR

    def react(self, change: StoreChange, writer: Writer) -> None:
        """Extend `busy_until` if a plan or a reservation was written, and note heartbeats."""
        if change.kind.plural == "placementplans":
            self.busy_until = writer.clock.monotonic() + _PLAN_SECONDS
        elif change.kind.plural == "evictionrecords" and decode_record(change.now).reserved_for:
            self.busy_until = max(self.busy_until, writer.clock.monotonic() + IDLE_STEP)
        elif change.kind.plural == "leases" and SCHEDULERS in (change.now["metadata"].get("annotations") or ()):
            self._heartbeat_at = writer.clock.monotonic()


@dataclass
class _Meter:
    """Samples the true demand, and keeps the newest state of every eviction record."""

    pods: int = 0
    hot_pods: int = 0
    pending_pods: int = 0
    demand: float = 0.0
    excess: float = 0.0
    running: RunningPods = field(default_factory=RunningPods)
    records: dict[str, Raw] = field(default_factory=dict)

    def react(self, change: StoreChange, writer: Writer) -> None:  # noqa: ARG002  # as every controller
        if change.kind.plural == "evictionrecords":
            self.records[change.now["metadata"]["uid"]] = change.now

    def sample(self, cluster: SimulatedCluster, loads: RecordedDemand) -> None:
        raws = [*cluster.server.peek("pods")]
        pods = [pod for pod in self.running.of(raws) if pod.app]
        places = np.array([int(pod.node[1:]) for pod in pods])
        load = np.bincount(places, [loads.profiles[pod.app].cores for pod in pods]) / CORES
        loads.sample(load, cluster.clock.now())
        self.pods += len(pods)
        self.hot_pods += int((load[places] > HOT).sum())
        self.pending_pods += sum("nodeName" not in raw["spec"] for raw in raws)
        self.demand += float(load.sum())
        self.excess += float(np.maximum(load - HOT, 0).sum())

    def figures(self, *, pod_days: float, peer_evictions: int) -> dict[str, float | None]:
        moves = [record for record in map(decode_record, self.records.values()) if record.uses_limits]
        landed = [one.destination == one.verification.node for one in moves if one.verification.node]
        return {
            "hot_pod_time": 100 * self.hot_pods / self.pods,
            "excess": 100 * self.excess / self.demand,
            "moves": 100 * (len(moves) + peer_evictions) / pod_days,
            "replacements": len(landed),
            "on_checked_node": sum(landed),
            "pending_pod_time": 100 * self.pending_pods / self.pods,
        }


def play(
    history: ClusterHistory, policy: Policy | PeerSettings | None, *, seed: int, loads: RecordedDemand | None = None
) -> dict[str, float | None]:
    """Return percentages, and moves per 100 pods and day.

    Without a policy, kube-scheduler runs alone. With `PeerSettings`, kubernetes-sigs/descheduler takes Bayplan's place.
    """
    loads, meter, pace = loads or RecordedDemand(), _Meter(), Pace()
    use = history.demand[:, np.unique(history.workload, return_index=True)[1]]
    cluster = SimulatedCluster(seed=seed, loads=loads, solve_pace=SolvePace(resident=False))
    with closing(cluster), ExitStack() as programs:
        cluster.server.join(loads)
        _populate(cluster, history, loads)
        cluster.server.join(meter)
        cluster.server.join(pace)
        _play_past(cluster, loads, use[: history.start], step=history.step)
        peer = programs.enter_context(policy.running(cluster)) if isinstance(policy, PeerSettings) else None
        if isinstance(policy, Policy):
            cluster.install(dump(enforcing(policy)))
        for slot in range(history.start, len(use)):
            loads.slot = slot
            loads.play(use[slot].tolist())
            for workload in history.rollouts.get(slot, ()):
                _roll_out(cluster, history, workload, version=slot)
            for second in range(round(history.step)):
                if pace.is_due(second, cluster.clock.monotonic()):
                    cluster.step()
                cluster.clock.advance(1)
                if second % _SAMPLE_EVERY == _SAMPLE_AT:
                    meter.sample(cluster, loads)
            cluster.server.calls.clear()  # a day of calls would take hundreds of megabytes
    pod_days = len(history.node) * (len(use) - history.start) * history.step / DAY
    return meter.figures(pod_days=pod_days, peer_evictions=0 if peer is None else peer.evictions)


def _play_past(cluster: SimulatedCluster, loads: RecordedDemand, use: Floats, *, step: float) -> None:
    """Fill Prometheus with the past. Until the last slots, one scrape at the end of each is all that is ever read."""
    scraper, usual = cluster.scraper, cluster.scraper.interval
    for slot in range(max(0, len(use) - SLOTS_PER_DAY - 1), len(use)):
        loads.slot = slot
        loads.play(use[slot].tolist())
        cluster.clock.advance(step - 1)
        scraper.interval = step if slot < len(use) - _SCRAPED_SLOTS - 1 else usual  # from the next scrape on
        cluster.clock.advance(1)


def enforcing(policy: Policy) -> Policy:
    """Return the policy as it acts on the default scheduler's pods."""
    scope = policy.scope.model_copy(update={"scheduler_names": ("default-scheduler",), "enrolment": False})
    return policy.model_copy(update={"scope": scope, "enforce": ("*",)})


def by_webhook(policy: Policy) -> Policy:
    """Return the policy as the layout `webhook` has it."""
    return policy.model_copy(update={"steering": policy.steering.model_copy(update={"by": "webhook"})})


def cpu_only(policy: Policy) -> Policy:
    """Return the policy with CPU as its only resource, as the long runs have it."""
    signals = policy.signals.model_copy(update={"resources": {CPU: policy.signals.resources[CPU]}})
    return policy.model_copy(update={"signals": signals})


def _namespace(history: ClusterHistory, workload: int) -> str:
    return f"team-{workload if history.namespace is None else history.namespace[workload]}"


def _populate(cluster: SimulatedCluster, history: ClusterHistory, loads: RecordedDemand) -> None:
    """Create the nodes, Deployments and Services, and bind each pod where the history has it."""
    cluster.server.put(*(node(f"n{at}", cores=CORES) for at in range(len(history.cores))))
    places = {}
    for workload in range(history.workloads):
        pods = np.flatnonzero(history.workload == workload)
        places[f"w{workload}"] = history.node[pods].tolist()
        veto = {} if history.movable[pods[0]] else {"bayplan.dev/no-evict": "true"}
        raw = deployment(
            f"w{workload}",
            namespace=_namespace(history, workload),
            replicas=len(pods),
            cores=history.requests[pods[0], 0],
            annotations={**veto, **loads.annotations(workload)},
        )
        probe = {"tcpSocket": {"port": 8080}, "initialDelaySeconds": START_UP}
        raw["spec"]["template"]["spec"]["containers"][0]["readinessProbe"] = probe
        if loads.has_service(workload):
            cluster.server.put(service(f"w{workload}", namespace=_namespace(history, workload)))
        # With no pod unavailable, the rollout of a large pod would wait forever for room.
        cluster.server.put(merged(raw, {"spec": {"strategy": {"rollingUpdate": {"maxUnavailable": 1}}}}))
    for pod in cluster.server.all("pods"):
        meta = pod["metadata"]
        cluster.server.bind(meta["name"], f"n{places[meta['labels']['app']].pop()}", meta["namespace"])


def _roll_out(cluster: SimulatedCluster, history: ClusterHistory, workload: int, *, version: int) -> None:
    template = {"metadata": {"annotations": {"version": str(version)}}}
    with cluster.server.writing() as writer:
        writer.patch(DEPLOYMENTS, (_namespace(history, workload), f"w{workload}"), {"spec": {"template": template}})

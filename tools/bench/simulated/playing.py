"""Replays a trace on a real and on a simulated cluster, and records what happens to its pods."""

import time
from collections import Counter
from dataclasses import dataclass, field
from typing import Final

from bench.simulated.traces import PRIORITIES, Step, Trace
from controlplane import objects
from controlplane.api import Api
from controlplane.cluster import ControlPlane
from controlplane.objects import Object
from controlplane.observer import Observer
from controlplane.waiting import wait_until
from simulator.clock import ManualClock
from simulator.controllers.standard import Kubelets
from simulator.kube.server import ApiServer
from simulator.kube.store import StoreChange
from simulator.kube.writes import Writer
from simulator.scheduling.scheduler import KubeScheduler

_TICK: Final = 0.01  # seconds of the simulated clock between two turns of its scheduler
_READY: Final = {"conditions": [{"type": "Ready", "status": "True"}]}


@dataclass(slots=True)
class SchedulingLog:
    """Scheduling outcomes by pod: node, seconds from creation or ungating to binding, preemption, failure message."""

    free_at: dict[str, float] = field(default_factory=dict)
    nodes: dict[str, str] = field(default_factory=dict)
    waited: dict[str, float] = field(default_factory=dict)
    victims: dict[str, float] = field(default_factory=dict)
    told: dict[str, str] = field(default_factory=dict)

    def free(self, pod: str, at: float) -> None:
        """Record when a pod became eligible for scheduling."""
        self.free_at[pod] = at

    def note(self, pod: Object, at: float) -> None:
        """Record a pod's state at a given time."""
        name, node = pod["metadata"]["name"], pod["spec"].get("nodeName")
        conditions = {one["type"]: one for one in (pod.get("status") or {}).get("conditions") or ()}
        if conditions.get("DisruptionTarget", {}).get("reason") == "PreemptionByScheduler":
            self.victims.setdefault(name, at)
        if node and name not in self.nodes:
            self.nodes[name] = node
            self.waited[name] = at - self.free_at.get(name, at)
            self.told.pop(name, None)
        elif not node and "message" in conditions.get("PodScheduled", {}):
            self.told[name] = conditions["PodScheduled"]["message"]

    @property
    def crowds(self) -> Counter[str]:
        """Return how many pods were bound to each node."""
        return Counter(self.nodes.values())


class RealReplay:
    """Replays a trace in its own namespace on a control plane without controllers, then deletes pods and nodes."""

    def __init__(self, plane: ControlPlane, trace: Trace) -> None:
        self._api: Api = plane.admin
        self._trace, self._namespace = trace, f"trace-{trace.name}"
        self._uids: dict[str, str] = {}

    def play(self) -> SchedulingLog:
        """Play it in real time."""
        diary = SchedulingLog()
        self._prepare()
        with Observer(self._api, self._path("pods")) as observer:
            began = time.time()
            for step in self._trace.steps:
                time.sleep(max(began + step.at - time.time(), 0.0))
                self._take(step, diary)
            time.sleep(self._trace.seconds)
            for seen in observer.changes:
                diary.note(seen.body, seen.at)
        self._clear()
        return diary

    def _prepare(self) -> None:
        self._api.create("/api/v1/namespaces", {"metadata": {"name": self._namespace}})
        path = "/apis/scheduling.k8s.io/v1/priorityclasses"
        for each in PRIORITIES:
            if self._api.find(f"{path}/{each['metadata']['name']}") is None:
                self._api.create(path, each)
        for step in self._trace.steps:
            if step.make is not None and step.at == 0 and _is_node(step):
                self._api.create("/api/v1/nodes", step.make)
        wait_until(
            lambda: all(map(objects.takes_pods, self._api.items("/api/v1/nodes"))), "the nodes to become schedulable"
        )

    def _take(self, step: Step, diary: SchedulingLog) -> None:
        if step.make is not None:
            if not (_is_node(step) and step.at == 0):
                diary.free(step.make["metadata"]["name"], time.time())
                made = self._api.create(objects.collection(step.make, self._namespace), owned(step, self._uids))
                self._uids[made["metadata"]["name"]] = made["metadata"]["uid"]
        elif step.delete:
            self._api.delete(self._path("pods", step.delete))
        else:
            diary.free(step.ungate, time.time())
            self._api.patch(self._path("pods", step.ungate), {"spec": {"schedulingGates": None}})

    def _clear(self) -> None:
        self._api.delete(self._path("pods"), gracePeriodSeconds="0")
        for step in self._trace.steps:
            if _is_node(step) and step.make is not None:
                self._api.delete(f"/api/v1/nodes/{step.make['metadata']['name']}")

    def _path(self, resource: str, name: str = "") -> str:
        return f"/api/v1/namespaces/{self._namespace}/{resource}" + (f"/{name}" if name else "")


class SimulatedReplay:
    """A trace on the simulated server, with a scheduler of this seed."""

    def __init__(self, trace: Trace, seed: int) -> None:
        self._trace = trace
        self._clock = ManualClock()
        self._api = ApiServer(self._clock, controllers=(Kubelets(), self))
        self._api.put(*PRIORITIES)
        self._scheduler = KubeScheduler(self._api, seed=seed)
        self._diary = SchedulingLog()
        self._uids: dict[str, str] = {}

    def play(self) -> SchedulingLog:
        """Play it on the simulated clock."""
        for step in self._trace.steps:
            self._pass_time(step.at)
            self._take(step)
            # Schedule each pod before the next is created, as a scheduler that keeps up with arrivals does.
            self._scheduler.step()
        self._pass_time(self._clock.monotonic() + self._trace.seconds)
        return self._diary

    def judge(self, real: SchedulingLog) -> list[str]:
        """Return the pods whose real node is not among the simulated scheduler's best in the same state.

        Each pod is bound to its real node before the next arrives. The trace must not delete or preempt pods.
        """
        odd = []
        for step in self._trace.steps:
            self._take(step)
            pod = step.ungate or ("" if step.make is None else step.make["metadata"]["name"])
            gated = step.make is not None and "schedulingGates" in step.make["spec"]
            if pod in real.nodes and not gated:
                odd += [] if real.nodes[pod] in self._scheduler.best_nodes(pod) else [pod]
                self._api.bind(pod, real.nodes[pod])
        return odd

    def react(self, change: StoreChange, writer: Writer) -> None:  # noqa: ARG002  # read-only
        """Record changes of pods."""
        if change.kind.name == "Pod":
            self._diary.note(change.now, self._clock.monotonic())

    def _pass_time(self, until: float) -> None:
        while self._clock.monotonic() < until - _TICK / 2:
            self._scheduler.step()
            self._clock.advance(_TICK)

    def _take(self, step: Step) -> None:
        pods = "/api/v1/namespaces/default/pods"
        if step.make is not None:
            self._diary.free(step.make["metadata"]["name"], self._clock.monotonic())
            if _is_node(step):
                self._api.put(step.make | {"status": step.make["status"] | _READY})
                return
            answer = self._api.request("POST", objects.collection(step.make, "default"), body=owned(step, self._uids))
            self._uids[step.make["metadata"]["name"]] = answer.body["metadata"]["uid"]
        elif step.delete:
            self._api.request("DELETE", f"{pods}/{step.delete}")
        else:
            self._diary.free(step.ungate, self._clock.monotonic())
            patch, kind = {"spec": {"schedulingGates": None}}, "application/merge-patch+json"
            self._api.request("PATCH", f"{pods}/{step.ungate}", body=patch, content_type=kind)


def owned(step: Step, uids: dict[str, str]) -> Object:
    """Return the object that a step creates, with its owner reference."""
    assert step.make is not None  # noqa: S101  # asked by the callers
    if not step.owner:
        return step.make
    owner = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": step.owner, "uid": uids[step.owner]}
    metadata = step.make["metadata"] | {"ownerReferences": [owner | {"controller": True}]}
    return step.make | {"metadata": metadata}


def _is_node(step: Step) -> bool:
    return step.make is not None and step.make["kind"] == "Node"


@dataclass(frozen=True, slots=True)
class TraceComparison:
    """A trace's outcome on both clusters. `odd` lists the pods they disagree on, None if that was not checked."""

    trace: Trace
    real: SchedulingLog
    simulated: SchedulingLog
    odd: list[str] | None


def play(plane: ControlPlane, trace: Trace, seed: int = 0) -> TraceComparison:
    """Replay a trace on the real cluster, then on the simulated one."""
    real, simulated = RealReplay(plane, trace).play(), SimulatedReplay(trace, seed).play()
    leaves = real.victims or any(step.delete for step in trace.steps)
    return TraceComparison(trace, real, simulated, None if leaves else SimulatedReplay(trace, seed).judge(real))

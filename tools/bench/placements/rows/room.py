"""The recorded arrivals of Alibaba's GPU cluster, replayed with and without room kept for two 8-GPU pods.

The filter, the planner and the validation are the shipped ones; kube-scheduler is reduced to LeastAllocated.
"""

import csv
import threading
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Final

import numpy as np

from bench.placements import datasets
from bench.placements.lab import Lab, Scale, solver
from bench.results import BenchResult
from descheduler.plans.problem.by_purpose import SolveInput
from descheduler.plans.solve.request_solver import PlanSolver
from policies.eviction.context import EvictionContext
from policies.eviction.kept_room import RoomIndex
from policies.model.loading import load
from policies.model.plan import DAY
from policies.model.policy import Policy
from policies.placement.filter import PlacementView, decide_filter
from policies.plans.lifecycle import SolvedStates
from policies.plans.purposes.registry import KEPT_ROOM
from policies.plans.validation import validate_plan
from policies.scope import PodScope
from policies.values.cluster import Cluster, Node, Workload, WorkloadRef
from policies.values.evictions import EvictionRecord, RecordState
from policies.values.plans import KEEP_ROOM, Plan, PlanEntry
from policies.values.pods import Owner, Phase, Pod
from policies.values.resources import CPU, MEMORY, PODS, Resources
from sources.runtime import SystemClock

GPU: Final = "nvidia.com/gpu"
_RESOURCES: Final = (CPU, MEMORY, GPU, PODS)
_LARGE: Final = 8
_BEGINS: Final = 115 * DAY  # only 27 pods arrive earlier; they run, and are not counted
_PLANS_EVERY: Final = 300
_POOLS: Final = (10, 8)
_POOL_CPU: Final = 128_000  # the only 8-GPU nodes that every recorded pod fits on
_POLICY: Final = """
apiVersion: bayplan.dev/v1alpha1
kind: Policy
enforce: ["*"]
scope: {schedulerNames: [default-scheduler]}
plan:
  timeLimit: 1s
  eviction: {minReadyReplicas: 0}
"""
_KEEP: Final = "  keepRoom: [{requests: {nvidia.com/gpu: 8, cpu: 88, memory: 320Gi}, count: 2}]\n"
_SETTINGS: Final = ("", _KEEP + "  room: {maxMoves: 0}\n", _KEEP)


@dataclass(frozen=True, slots=True)
class RecordedPod:
    """A pod of the trace, with the seconds of its creation and deletion."""

    name: str
    requests: Resources
    created: float
    deleted: float


class RoomReplay:
    """One replay and its counts. Each pod is a workload of its own, and a move takes no time."""

    def __init__(self, nodes: Sequence[Node], policy: Policy) -> None:
        self.moves = self.invalid = self.large = self.large_at_once = self.others_waited = 0
        self._policy = policy
        self._nodes = {node.name: node for node in nodes}
        self._names = np.array([*self._nodes], object)
        self._row = {name: row for row, name in enumerate(self._nodes)}
        self._capacity = np.array([_vector(node.allocatable) for node in nodes])
        self._free = self._capacity.copy()
        self._pods: dict[str, Pod] = {}  # by name, which a replacement keeps
        self._records: list[EvictionRecord] = []
        self._index = RoomIndex(policy.plan.keep_room, nodes, ())
        self._view = PlacementView(scope=PodScope.of(policy.scope, "bayplan"), buoyancy=policy.buoyancy)
        self._planner = PlanSolver(solver=lambda: solver("bayplan"), clock=SystemClock())
        self._solved = SolvedStates()
        self._now = 0.0

    def run(self, trace: Sequence[RecordedPod], *, begins: float) -> None:
        """Replay a trace up to its last arrival; plans and counts start at `begins`."""
        events = [(one.created, False, one) for one in trace] + [(one.deleted, True, one) for one in trace]
        ends, due = max(one.created for one in trace), begins
        for at, deleted, one in sorted((each for each in events if each[0] <= ends), key=lambda each: each[:2]):
            while due < at:
                self._now, due = due, due + _PLANS_EVERY
                self._plan()
            self._now = at
            if deleted:
                self._remove(one.name)
                self._retry()
            else:
                self._arrive(one, counted=at >= begins)

    def _arrive(self, one: RecordedPod, *, counted: bool) -> None:
        owner = Owner("ReplicaSet", one.name)
        pod = Pod(namespace="ml", name=one.name, uid=one.name, owner=owner, requests=one.requests, created_at=self._now)
        bound = self._schedule(pod)
        if not bound:
            self._pods[pod.name] = replace(pod, unschedulable_since=self._now)
        if counted and one.requests[GPU] == _LARGE:
            self.large += 1
            self.large_at_once += bound
        elif counted:
            self.others_waited += not bound

    def _retry(self) -> None:
        for pod in [pod for pod in self._pods.values() if pod.node is None]:
            self._schedule(pod)

    def _schedule(self, pod: Pod) -> bool:
        left = self._free - _vector(pod.requests)
        best_first = np.argsort(-(left[:, :2] / self._capacity[:, :2]).sum(axis=1), kind="stable")
        names = self._names[best_first[(left[best_first] >= 0).all(axis=1)]].tolist()
        if names:
            view = replace(self._view, kept_room=self._index.kept().closed_to(pod))
            self._bind(pod, decide_filter(pod, names, view).passed[0])
        return bool(names)

    def _bind(self, pod: Pod, node: str) -> None:
        now = self._now
        pod = replace(pod, node=node, phase=Phase.RUNNING, ready=True, bound_at=now, started_at=now, ready_since=now)
        self._pods[pod.name] = pod
        self._free[self._row[node]] -= _vector(pod.requests)
        self._index.set_pod(pod.uid, pod)

    def _remove(self, name: str) -> Pod:
        pod = self._pods.pop(name)
        if pod.node is not None:
            self._free[self._row[pod.node]] += _vector(pod.requests)
        self._index.set_pod(pod.uid, None)
        return pod

    def _plan(self) -> None:
        if not self._policy.plan.room.max_moves or self._index.kept().complete:
            return
        situation = self._situation()
        limit = self._policy.plan.time_limit
        question = SolveInput(context=situation, time_limit=limit, solved=self._solved, purpose=KEPT_ROOM)
        computed = self._planner.compute(question, Plan(name="room", trigger=KEEP_ROOM), threading.Event())
        if computed.solution is not None:
            self._solved = self._solved.after(computed.state, proven=computed.proven)
        if computed.plan is None:
            return
        if validate_plan(computed.plan, situation) is not None:
            self.invalid += 1
            return
        for entry in computed.plan.entries:
            self._move(entry)
        self._retry()

    def _move(self, entry: PlanEntry) -> None:
        self.moves += 1
        self._bind(replace(self._remove(entry.pod), uid=f"{entry.uid}+"), entry.target or "")
        record = EvictionRecord(
            name=entry.uid,
            pod_uid=entry.uid,
            pod=entry.pod,
            namespace=entry.namespace,
            node=entry.source or "",
            destination=entry.target,
            workload=entry.workload,
            rule=KEEP_ROOM,
            reason=entry.reason,
            state=RecordState.ACCEPTED,
            at=self._now,
        )
        self._records = [*(one for one in self._records if one.at > self._now - DAY), record]

    def _situation(self) -> EvictionContext:
        refs = {pod.uid: WorkloadRef("ReplicaSet", pod.namespace, pod.name) for pod in self._pods.values()}
        cluster = Cluster(
            now=self._now,
            nodes=self._nodes,
            pods={pod.uid: pod for pod in self._pods.values()},
            workloads={ref: Workload(ref=ref, wanted=1) for ref in refs.values()},
            workload_of=refs,
        )
        return EvictionContext(cluster=cluster, policy=self._policy, observing=False, records=tuple(self._records))


def _vector(amounts: Resources) -> list[int]:
    return [amounts[name] for name in _RESOURCES]


def _resources(amounts: datasets.Amounts, *, pods: int) -> Resources:
    cpu, memory, gpus = amounts
    return Resources({CPU: cpu, MEMORY: memory, GPU: gpus // datasets.WHOLE_GPU, PODS: pods})


def _recorded() -> tuple[list[Node], list[RecordedPod]]:
    cluster = datasets.load_openb(whole=True)
    with datasets.file("openb_pods.csv").open(encoding="utf-8", newline="") as lines:
        times = {row["name"]: (int(row["creation_time"]), int(row["deletion_time"])) for row in csv.DictReader(lines)}
    nodes = [Node(name=name, allocatable=_resources(amounts, pods=110)) for name, amounts in cluster.nodes.items()]
    return nodes, [RecordedPod(name, _resources(one, pods=1), *times[name]) for name, (one, _) in cluster.pods.items()]


def compare(what: str, nodes: Sequence[Node], trace: Sequence[RecordedPod], *, begins: float) -> BenchResult:
    """Replay without kept room, with the extender alone, and with plans too."""
    policies = [load(_POLICY + setting, file="policy.yaml").policy for setting in _SETTINGS]
    none, extender, plans = replays = [RoomReplay(nodes, policy) for policy in policies]
    for replay in replays:
        replay.run(trace, begins=begins)
    days, most = (max(one.created for one in trace) - begins) / DAY, policies[-1].plan.room.max_moves_per_day
    return BenchResult(
        row="room",
        what=f"openb arrivals of {days:.0f} days on {what}, room for two 8-GPU pods",
        target=f"at most {most} moves a day, 0 invalid plans, no fewer 8-GPU pods start at once",
        seen=f"{plans.moves / days:.1f} moves a day, {plans.invalid} invalid; {plans.large_at_once} of {plans.large} "
        f"start at once (no room kept: {none.large_at_once})",
        met=plans.moves <= most * days and not plans.invalid and plans.large_at_once >= none.large_at_once,
        remarks=f"extender alone, without moves: {extender.large_at_once}; smaller pods that had to wait: "
        f"{plans.others_waited} (no room kept: {none.others_waited})",
        cells=(
            what,
            *(f"{replay.large_at_once} of {replay.large}" for replay in replays),
            f"{plans.moves / days:.1f}",
            f"{none.others_waited} → {plans.others_waited}",
        ),
    )


def measure(lab: Lab) -> Iterator[BenchResult]:
    """Yield the whole cluster, and pools small enough for the recorded pods to fragment."""
    try:
        nodes, trace = _recorded()
    except datasets.Missing as missing:
        lab.skipped["openb-arrivals"] = str(missing)
        return
    yield compare(f"all {len(nodes):,} nodes", nodes, trace, begins=_BEGINS)
    largest = [node for node in nodes if (node.allocatable[CPU], node.allocatable[GPU]) == (_POOL_CPU, _LARGE)]
    for size in _POOLS[:1] if lab.scale is Scale.QUICK else _POOLS:
        yield compare(f"{size} of its 8-GPU nodes", largest[:size], trace, begins=_BEGINS)

"""Defines and loads scenario files (docs/reference/formats.md). Errors have the format of policy errors."""

from collections.abc import Iterator, KeysView, Mapping
from functools import lru_cache
from pathlib import Path
from typing import Annotated, Final, Literal

from pydantic import Field

from policies.model.document import parse_yaml_document
from policies.model.fields import (
    Count,
    Flag,
    LabelKey,
    LabelValue,
    Location,
    Name,
    Namespace,
    Number,
    Quantity,
    Remark,
    Seconds,
    Section,
    Share,
    duration_text,
)
from policies.model.loading import validate_document
from policies.values.formatting import format_count
from policies.values.resources import whole
from simulator.curves import CURVES
from sources.policy_file import read_yaml_text
from sources.recordings.format import MAX_DURATION, MAX_NODES, MAX_PODS

_Amount = Annotated[Number, Field(ge=0, le=1e15)]

_MOST_DEVICES: Final = 32  # of one ResourceClaim
_ACTIONS: Final = (
    "scale",
    "surge",
    "loseNode",
    "loseScrapes",
    "stopExtender",
    "throttleApi",
    "changeNode",
    "drain",
    "rollOut",
    "slowDown",
    "resize",
    "daemonSet",
)


@lru_cache(maxsize=1)  # each mention of a node is checked against them
def _node_names(count: int) -> KeysView[str]:
    return dict.fromkeys(f"node-{number}" for number in range(1, count + 1)).keys()


class NodePool(Section):
    """The nodes, all of one size, named `node-1` and so on."""

    count: Count = Field(gt=0, le=MAX_NODES, examples=[1])
    cpu: Quantity = "16"
    memory: Quantity = "64Gi"
    system_memory: Quantity = "0"
    devices: Count = Field(default=0, le=_MOST_DEVICES)
    labels: dict[LabelKey, LabelValue] = Field(default_factory=dict)

    @property
    def names(self) -> list[str]:
        return [*_node_names(self.count)]


class AutoscalerSpec(Section):
    """A model of Cluster Autoscaler, which adds and removes nodes of the pool."""

    min_nodes: Count = Field(default=1, le=MAX_NODES)
    max_nodes: Count = Field(default=MAX_NODES, gt=0, le=MAX_NODES)
    boot_time: Seconds = Field(default=120.0, le=MAX_DURATION)
    threshold: Share = 0.5

    def conflicts(self) -> Iterator[Remark]:
        """Reject a minimum above the maximum."""
        if self.min_nodes > self.max_nodes:
            message = f"expected at most maxNodes ({self.max_nodes}), got {self.min_nodes}"
            yield Remark(at=("minNodes",), message=message, about=(("minNodes",), ("maxNodes",)))


class PodRequests(Section):
    """The resource requests of each pod."""

    cpu: Quantity = "1"
    memory: Quantity = "1Gi"


class PodUsage(Section):
    """Demand for cores, MB of last-level cache, bytes per second of memory bandwidth, and the working set."""

    cpu: Quantity | None = None
    cache: _Amount = 0.0
    bandwidth: _Amount = 0.0
    memory: Quantity = "0"


class ServiceLatency(Section):
    """The p99 latency on an idle node, its objective, and the measured curve that it follows, if any."""

    idle: Seconds = Field(gt=0, examples=["30ms"])
    at_most: Seconds = Field(gt=0, examples=["250ms"])
    curve: str | None = None

    def conflicts(self) -> Iterator[Remark]:
        """Reject an unknown curve."""
        if self.curve is not None and self.curve not in CURVES:
            yield Remark(at=("curve",), message=f"expected one of {', '.join(CURVES)}, got {self.curve!r}")


class PodReadiness(Section):
    """Whether pods have a readiness probe, and how long after their start it succeeds.

    A workload with a probe also gets a Service. One without is a worker.
    """

    probe: Flag = True
    after: Seconds = Field(default=0.0, le=MAX_DURATION)

    def conflicts(self) -> Iterator[Remark]:
        """Reject a readiness delay if there is no readiness probe."""
        if self.after and not self.probe:
            yield Remark(at=("after",), message="requires `probe: true`; without a probe, pods are Ready at startup")


class WorkloadSpec(Section):
    """A workload whose pods are labelled `app: <name>`. Its first pods go to the nodes of `start_on` in turn."""

    name: Name = Field(examples=["web"])
    namespace: Namespace = "default"
    kind: Literal["Deployment", "StatefulSet", "Job"] = "Deployment"
    backoff_limit: Count | None = None
    start_on: tuple[Name, ...] = ()
    replicas: Count = Field(le=MAX_PODS, examples=[1])
    requests: PodRequests = Field(default_factory=PodRequests)
    devices: Count = Field(default=0, le=_MOST_DEVICES)
    usage: PodUsage = Field(default_factory=PodUsage)
    warm_up: Seconds = Field(default=0.0, le=MAX_DURATION)
    latency: ServiceLatency | None = None
    priority: Count = Field(default=0, le=1_000_000_000)
    max_unavailable: Count | None = None
    min_available: Count | None = None
    spread: Flag = False
    node_selector: dict[LabelKey, LabelValue] = Field(default_factory=dict)
    strategy: Literal["RollingUpdate", "Recreate"] = "RollingUpdate"
    readiness: PodReadiness = Field(default_factory=PodReadiness)
    annotations: dict[LabelKey, str] = Field(default_factory=dict)

    def conflicts(self) -> Iterator[Remark]:
        """Reject a PDB with both limits, and a strategy that the kind does not have, as the API server does."""
        if self.kind == "StatefulSet" and self.strategy == "Recreate":
            yield Remark(at=("strategy",), message="expected RollingUpdate for a StatefulSet, got Recreate")
        if self.kind == "Job" and self.strategy == "Recreate":
            yield Remark(at=("strategy",), message="expected none for a Job, got Recreate")
        if self.kind != "Job" and self.backoff_limit is not None:
            yield Remark(at=("backoffLimit",), message=f"expected kind Job, got {self.kind}")
        if self.max_unavailable is not None and self.min_available is not None:
            yield Remark(at=("minAvailable",), message="expected minAvailable or maxUnavailable, got both")


class ScaleAction(Section):
    """Sets the replicas of a workload."""

    workload: Name = Field(examples=["web"])
    replicas: Count = Field(le=MAX_PODS, examples=[1])


class SurgeAction(PodUsage):
    """Adds demand to some pods of a workload, and to their replacements.

    `memory` is reached within `over`. `leak` is memory per minute, which a restart frees.
    """

    workload: Name = Field(examples=["web"])
    pods: Count = Field(default=1, gt=0)
    over: Seconds = 0.0
    leak: Quantity = "0"


class _SlowDown(Section):
    """Multiplies the latency of all of a workload's pods, as a bad release or a slow database does."""

    workload: Name = Field(examples=["web"])
    by: Number = Field(gt=0, le=1000, examples=[3])


class ResizeAction(Section):
    """Sets the requests of some running pods of a workload in place."""

    workload: Name = Field(examples=["web"])
    pods: Count = Field(default=1, gt=0)
    cpu: Quantity | None = None
    memory: Quantity | None = None

    def conflicts(self) -> Iterator[Remark]:
        if self.cpu is None and self.memory is None:
            yield Remark(at=(), message="expected cpu or memory, got neither", about=(("cpu",), ("memory",)))


class DaemonSetAction(Section):
    """Adds an idle DaemonSet to `kube-system`, or rolls it out with other requests."""

    name: Name = Field(examples=["logs"])
    requests: PodRequests = Field(default_factory=PodRequests)


class NodeChange(Section):
    """Adds a NoSchedule taint to a node, sets its labels, or makes a condition True."""

    node: Name = Field(examples=["node-1"])
    taint: LabelKey | None = None
    labels: dict[LabelKey, LabelValue] = Field(default_factory=dict)
    condition: LabelKey | None = None

    def conflicts(self) -> Iterator[Remark]:
        if not (self.taint or self.labels or self.condition):
            about = ("taint",), ("labels",), ("condition",)
            yield Remark(at=(), message="expected taint, labels or condition, got none of them", about=about)


class DrainAction(Section):
    """Cordons a node and evicts its pods as `kubectl drain` does, which retries for ever if `timeout` is 0."""

    node: Name = Field(examples=["node-1"])
    timeout: Seconds = 0.0


class ScenarioEvent(Section):
    """One action at a given time in the scenario. Without `for`, it lasts until the end."""

    at: Seconds = Field(examples=["0s"])
    lasts: Seconds | None = Field(default=None, alias="for")
    scale: ScaleAction | None = None
    surge: SurgeAction | None = None
    lose_node: Name | None = None
    lose_scrapes: Name | None = None
    stop_extender: Literal[True] | None = Field(default=None, examples=[True])
    throttle_api: Literal[True] | None = None
    change_node: NodeChange | None = None
    drain: DrainAction | None = None
    roll_out: Name | None = None
    slow_down: _SlowDown | None = None
    resize: ResizeAction | None = None
    daemon_set: DaemonSetAction | None = None

    def conflicts(self) -> Iterator[Remark]:
        """Require exactly one action, and allow `for` only with actions that can end."""
        given = [key for key in self.model_dump(by_alias=True, exclude_none=True) if key in _ACTIONS]
        if len(given) != 1:
            message = f"expected exactly one of {', '.join(_ACTIONS)}, got {' and '.join(given) or 'no action'}"
            yield Remark(at=(), message=message, about=tuple((key,) for key in _ACTIONS))
        elif self.lasts is not None and (
            self.scale or self.lose_node or self.roll_out or self.resize or self.daemon_set
        ):
            yield Remark(at=("for",), message=f"cannot be used with {given[0]}, which cannot be undone")


class ScenarioSpec(Section):
    """A scenario: a simulated cluster and the events that occur in it."""

    api_version: Literal["bayplan.dev/v1alpha1"] = Field(examples=["bayplan.dev/v1alpha1"])
    kind: Literal["Scenario"] = Field(examples=["Scenario"])
    description: str = ""
    duration: Seconds = Field(default=900.0, gt=0, le=MAX_DURATION)
    nodes: NodePool = Field(examples=[{"count": 1}])
    autoscaler: AutoscalerSpec | None = None
    workloads: tuple[WorkloadSpec, ...] = Field(min_length=1, examples=[[{"name": "web", "replicas": 1}]])
    events: tuple[ScenarioEvent, ...] = ()

    @property
    def has_drains(self) -> bool:
        return any(event.drain for event in self.events)

    @property
    def has_services(self) -> bool:
        return any(workload.latency for workload in self.workloads)

    @property
    def uses_memory(self) -> bool:
        leaks = any(event.surge and whole(event.surge.leak) for event in self.events)
        return leaks or any(whole(usage.memory) for usage in self._usages())

    @property
    def uses_hardware_counters(self) -> bool:
        """Whether any pod uses the last-level cache or the memory bandwidth."""
        return any(usage.cache or usage.bandwidth for usage in self._usages())

    def _usages(self) -> Iterator[PodUsage]:
        yield from (workload.usage for workload in self.workloads)
        yield from (event.surge for event in self.events if event.surge is not None)

    def _device_conflicts(self) -> Iterator[Remark]:
        if self.nodes.devices and self.autoscaler:
            yield Remark(at=("autoscaler",), message="expected none beside nodes.devices, which its model ignores")
        for index, workload in enumerate(self.workloads):
            if workload.devices > self.nodes.devices:
                message = f"expected at most nodes.devices ({self.nodes.devices}), got {workload.devices}"
                yield Remark(at=("workloads", index, "devices"), message=message)

    def conflicts(self) -> Iterator[Remark]:
        """Reject duplicate names, too many pods, unknown workloads or nodes, and events after the end."""
        yield from self._device_conflicts()
        names: set[str] = set()
        for index, workload in enumerate(self.workloads):
            if workload.name in names:
                yield Remark(at=("workloads", index, "name"), message=f"duplicate name {workload.name!r}")
            names.add(workload.name)
            yield from self._unknown_nodes(
                {("workloads", index, "startOn", at): node for at, node in enumerate(workload.start_on)}
            )
        for index, event in enumerate(self.events):
            yield from self._event_conflicts(event, index)
        yield from self._size_conflicts()

    def _size_conflicts(self) -> Iterator[Remark]:
        """Count each workload at its largest, and each DaemonSet on every node that there can be."""
        most_replicas = {workload.name: workload.replicas for workload in self.workloads}
        for scale in (event.scale for event in self.events if event.scale):
            most_replicas[scale.workload] = max(most_replicas.get(scale.workload, 0), scale.replicas)
        replicas = sum(most_replicas.values())
        daemon_sets = len({event.daemon_set.name for event in self.events if event.daemon_set})
        nodes = self._most_nodes(replicas)
        pods = replicas + daemon_sets * nodes
        if pods <= MAX_PODS:
            return
        message = f"expected at most {MAX_PODS:,} pods, got {pods:,}"
        if daemon_sets:
            message += f": {format_count(replicas, 'replica')}, and {format_count(daemon_sets, 'DaemonSet')}"
            message += f" on {format_count(nodes, 'node')}"
        if daemon_sets and nodes > self.nodes.count:
            message += "; to allow fewer nodes, lower autoscaler.maxNodes"
        fits_at_first = sum(workload.replicas for workload in self.workloads) <= MAX_PODS
        yield Remark(at=("events",) if fits_at_first else ("workloads",), message=message)

    def _most_nodes(self, replicas: int) -> int:
        """The autoscaler adds a node only for a waiting replica, so a small scenario never reaches `maxNodes`."""
        if self.autoscaler is None:
            return self.nodes.count
        return max(self.nodes.count, min(self.autoscaler.max_nodes, self.nodes.count + replicas))

    def _event_conflicts(self, event: ScenarioEvent, index: int) -> Iterator[Remark]:
        here = ("events", index)
        names = [workload.name for workload in self.workloads]
        if event.at >= self.duration:
            end = duration_text(self.duration)
            message = f"expected a time before the scenario ends ({end}), got {duration_text(event.at)}"
            yield Remark(at=(*here, "at"), message=message, about=((*here, "at"), ("duration",)))
        actions = (
            ("scale", event.scale),
            ("surge", event.surge),
            ("slowDown", event.slow_down),
            ("resize", event.resize),
        )
        named: dict[Location, str | None] = {
            (*here, key, "workload"): action.workload for key, action in actions if action
        }
        named[*here, "rollOut"] = event.roll_out
        for at, name in named.items():
            if name is not None and name not in names:
                about = (at, *(("workloads", number, "name") for number in range(len(names))))
                yield Remark(at=at, message=f"expected {' or '.join(names)}, got {name!r}", about=about)
            elif name is not None and event.roll_out and self.workloads[names.index(name)].kind == "Job":
                about = (at, ("workloads", names.index(name), "kind"))
                yield Remark(at=at, message=f"expected a workload that rolls out, got the Job {name!r}", about=about)
            elif name is not None and event.slow_down and self.workloads[names.index(name)].latency is None:
                about = (at, ("workloads", names.index(name), "latency"))
                yield Remark(at=at, message=f"expected a workload with a `latency`, got {name!r}", about=about)
        nodes: dict[Location, str | None] = {
            (*here, "loseNode"): event.lose_node,
            (*here, "loseScrapes"): event.lose_scrapes,
            (*here, "changeNode", "node"): None if event.change_node is None else event.change_node.node,
            (*here, "drain", "node"): None if event.drain is None else event.drain.node,
        }
        yield from self._unknown_nodes(nodes)

    def _unknown_nodes(self, nodes: Mapping[Location, str | None]) -> Iterator[Remark]:
        for path, node in nodes.items():
            if node is not None and node not in _node_names(self.nodes.count):
                message = f"expected node-1 to node-{self.nodes.count}, got {node!r}"
                yield Remark(at=path, message=message, about=(path, ("nodes", "count")))


def shipped_scenarios() -> dict[str, Path]:
    return {path.stem: path for path in sorted(Path(__file__).parent.glob("*.yaml"))}


def read_scenario(path: Path) -> ScenarioSpec:
    """Read a scenario, or raise `PolicyErrors` with all its errors."""
    return validate_document(parse_yaml_document(read_yaml_text(path), file=str(path), kind="Scenario"), ScenarioSpec)

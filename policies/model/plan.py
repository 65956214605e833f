"""Placement plans: when one is computed, what it may cost, and how it is carried out."""

import math
from collections.abc import Iterator
from typing import Final, Literal

from pydantic import Field

from policies.model.eviction import CoolDown, Limit, duplicate_limits, limit_warnings
from policies.model.fields import (
    Count,
    CountOrAny,
    Flag,
    LabelKey,
    LabelValue,
    Quantity,
    Remark,
    Seconds,
    Section,
    duration_text,
)
from policies.values.plans import BLOCKS_FOR
from policies.values.resources import CPU, MEMORY, is_extended, milli, parse_quantity, whole

_LONG_BLOCK: Final = 5.0  # arbitrary: from here on people ask why nothing starts
MOST_ENTRIES: Final = 500  # of one plan: its object stays far below what etcd takes
USUAL_GRACE: Final = 30.0  # Kubernetes' default terminationGracePeriodSeconds
DAY: Final = 86400.0
DEFAULT_LIMITS: Final = (
    Limit(scope="workload", max=1, window=600.0),
    Limit(scope="node", max=5, window=600.0),
    Limit(scope="cluster", max=40, window=600.0),
)


class PlanEviction(Section):
    """What the moves and evictions of a plan respect, instead of the values of `eviction` with the same names."""

    limits: tuple[Limit, ...] = Field(
        default=DEFAULT_LIMITS,
        description="Evictions allowed per rolling window before a plan may take another one. Every record counts, "
        "whoever wrote it. A list given here replaces all of the default. Default: 1 a workload, 5 a node and 40 in "
        "the cluster in 10 minutes: a plan is a joint decision that was checked as a whole, so it may do more at once "
        "than single evictions.",
    )
    victims_per_workload: CountOrAny = Field(
        default=1,
        description="How many pods of one workload may be on their way at once: taken by one plan, and not yet Ready "
        "elsewhere since earlier evictions. `any`: no limit but `limits`, `minReadyReplicas` and PodDisruptionBudgets. "
        "Above 1 a replica that waits for a node does not keep its siblings where they are. Pods of a StatefulSet go "
        "one at a time whatever it says. Default 1: a workload never loses two replicas together.",
    )
    min_ready_replicas: Count = Field(
        default=1,
        description="Ready replicas a workload must keep after a plan's eviction. 0 lets single replicas go. Default "
        "1: one replica keeps serving while the other moves to a node that is reserved for it.",
    )
    min_pod_age: Seconds = Field(
        default=300.0,
        description="How long a pod must have been Ready before a plan may move it, and a node before a plan "
        "moves a running pod to it. Default 5m, as for single evictions.",
    )
    cool_down: CoolDown = Field(
        default_factory=CoolDown,
        description="How long a workload is not taken off the same node again, and how long the pairs of a failed "
        "plan rest.",
    )

    def conflicts(self) -> Iterator[Remark]:
        """Reject duplicate limits and a `victimsPerWorkload` of 0."""
        yield from duplicate_limits(self.limits)
        if self.victims_per_workload == 0:
            yield Remark(
                at=("victimsPerWorkload",),
                message="seen 0; allowed is a whole number of 1 or more, or any (maxDisruptions: 0 moves nobody)",
            )

    def warnings(self) -> Iterator[Remark]:
        """Warn about safeguards that are disabled or that block all evictions."""
        yield from limit_warnings(self.limits)
        yield from self._beyond_workload_limit()
        if self.min_ready_replicas == 0:
            yield Remark(at=("minReadyReplicas",), message="seen 0: a workload's only replica may be moved")

    def _beyond_workload_limit(self) -> Iterator[Remark]:
        most = self.victims_per_workload
        for limit in self.limits:
            if limit.scope == "workload" and most != 1 and 0 < limit.max < (math.inf if most == "any" else most):
                yield Remark(
                    at=("victimsPerWorkload",),
                    message=f"seen {most}, but plan.eviction.limits allow {limit.max} a workload in "
                    f"{duration_text(limit.window)}: no plan takes more",
                )


class RoomToleration(Section):
    """A toleration, as in a pod's spec."""

    key: str = Field(default="", description="The taint's key. Default: empty, which with `Exists` matches every key.")
    operator: Literal["Equal", "Exists"] = Field(
        default="Equal", description="Whether the taint must have `value`, or may have any. Default: Equal."
    )
    value: LabelValue = Field(default="", description="The taint's value, for `Equal`. Default: empty.")
    effect: Literal["", "NoSchedule", "PreferNoSchedule", "NoExecute"] = Field(
        default="", description="The taint's effect. Default: empty, which matches every effect."
    )

    def conflicts(self) -> Iterator[Remark]:
        """Reject the combinations that the API server rejects in a pod."""
        about = (("key",), ("operator",), ("value",))
        if self.operator == "Exists" and self.value:
            yield Remark(at=("value",), message=f"seen {self.value} with operator Exists; allowed is none", about=about)
        if self.operator == "Equal" and not self.key:
            yield Remark(at=("key",), message="seen nothing; allowed is a key, or operator Exists", about=about)


class KeepRoom(Section):
    """A size of pod that should fit at any time."""

    requests: dict[LabelKey, Quantity] = Field(
        description="What one such pod requests. Only the resources named are kept, so name its CPU and memory too.",
        examples=[{"nvidia.com/gpu": 8}],
    )
    count: Count = Field(
        default=1, gt=0, le=100, description="How many such pods should fit at once, at most 100. Default: 1."
    )
    node_selector: dict[LabelKey, LabelValue] = Field(
        default={}, description="Labels that a node must have for its room to count. Default: none."
    )
    tolerations: tuple[RoomToleration, ...] = Field(
        default=(),
        description="The taints that such a pod tolerates. A NoSchedule taint named after a requested extended "
        "resource, such as `nvidia.com/gpu`, is always tolerated. Default: no others.",
    )

    @property
    def amounts(self) -> dict[str, int]:
        """The requests in milli-cores and whole base units."""
        return {name: milli(text) if name == CPU else whole(text) for name, text in self.requests.items()}

    @property
    def size(self) -> str:
        """The requests as text: `cpu=64,nvidia.com/gpu=8`."""
        return ",".join(f"{name}={text}" for name, text in sorted(self.requests.items()))

    def conflicts(self) -> Iterator[Remark]:
        """Reject requests that no pod can have."""
        about = (("requests",),)
        if not self.requests:
            yield Remark(at=("requests",), message="seen nothing; allowed is at least one resource", about=about)
        for name, text in self.requests.items():
            if not (name in {CPU, MEMORY, "ephemeral-storage"} or name.startswith("hugepages-") or is_extended(name)):
                allowed = "cpu, memory, ephemeral-storage, hugepages-<size> or a name such as nvidia.com/gpu"
                yield Remark(at=("requests", name), message=f"seen {name}; allowed is {allowed}", about=about)
            elif is_extended(name) and parse_quantity(text).denominator != 1:
                yield Remark(at=("requests", name), message=f"seen {text}; allowed is a whole number", about=about)


class RoomLimits(Section):
    """When and how many pods are moved for `keepRoom` alone. `maxDisruptions` and `plan.eviction` apply as well."""

    quiet_for: Seconds = Field(
        default=300.0,
        description="How long no pod must have been bound to any node that could provide the missing room. 0s: do not "
        "wait. Default 5m: a rollout or a burst of jobs is over by then.",
    )
    max_moves: Count = Field(
        default=4,
        description="Moves of one plan for room. 0: existing room is kept, and none is made. Default 4: a fifth of "
        "`maxDisruptions`, as no pod is waiting.",
    )
    max_moves_per_day: Count = Field(
        default=12, description="Moves of all plans for room in any 24 hours. Default 12: three plans of full size."
    )


class Plan(Section):
    """Cross-node placement plans. Shipped as `off`: needs an extender that every pod in scope passes."""

    trigger: Literal["off", "periodic", "stable-queue", "scheduling-failure"] = Field(
        default="off",
        description="When a plan is computed: never, each `interval`, once the pending pods stayed the same for "
        "`stableFor`, or when a pod is reported unschedulable. Default: off, until you have read what "
        "`bayplan plan solve` would do in your cluster.",
    )
    mode: Literal["observe", "enforce"] = Field(
        default="observe",
        description="Whether plans are only shown, with a record of each disruption, or carried out. They are carried "
        "out only where `eviction.mode` is `enforce` too. Default: observe, so that plans can be read for days while "
        "single evictions are enforced already.",
    )
    relief: Flag = Field(
        default=False,
        description="Whether a congested node is relieved by a plan where no single eviction has a destination. "
        "Default: false; it works without any other trigger.",
    )
    blocking: Flag = Field(
        default=False,
        description="Whether pods in scope wait while a plan is computed, for `blockFor` at most. Default: false; a "
        "plan that the cluster has overtaken meanwhile is repaired.",
    )
    repairs: Count = Field(
        default=2,
        le=10,
        description="How often a plan is solved again, at most 10, when its validation finds that pods or nodes have "
        "changed. 0: it is dropped, as in the paper. Default 2: each repair keeps the reservations about 1.5 s longer.",
    )
    block_for: Seconds = Field(
        default=BLOCKS_FOR,
        gt=0.75,
        description="How long `blocking` keeps pods waiting at most. The solve ends 0.75 s before that, or at "
        "`timeLimit`: a second more than that is the paper's way, which blocks for the whole solve. Default 2s: hardly "
        "longer than a pod takes to start anyway.",
    )
    interval: Seconds = Field(
        default=8.0,
        gt=0,
        description="The pace of `periodic`, and of `scheduling-failure` while the same pods are tried in vain or "
        "others free room. A state that was solved before is skipped. Default 8s, as in the paper.",
    )
    stable_for: Seconds = Field(
        default=8.0,
        gt=0,
        description="How long `stable-queue` waits for the set of pending pods to stay the same; a change cancels a "
        "running solve. Default 8s, as in the paper.",
    )
    time_limit: Seconds = Field(
        default=10.0,
        gt=0,
        description="How long one solve may take. Default 10s: at that time most small clusters are solved to the "
        "proof and large ones well repaired.",
    )
    solver: Literal["bayplan", "released", "repaired", "command"] = Field(
        default="bayplan",
        description="Who solves: Bayplan, the paper's Algorithm 8 as released or repaired (both for comparison), or "
        "`command`. Every answer passes the same independent check. Default: bayplan.",
    )
    command: tuple[str, ...] = Field(
        default=(),
        description="An external solver: program and arguments. It reads a problem as JSON from its standard input "
        "and writes its answers to the standard output (docs/reference/solver.md); it is ended when late, and the last "
        "whole one counts. Default: none.",
        examples=[["/usr/local/bin/my-solver", "--fast"]],
    )
    order: Literal["placement-first", "frozen"] = Field(
        default="placement-first",
        description="What is better: most pods placed, whoever is moved for it, or the paper's way, in which a tier "
        "that is settled is not moved again for a less important one. Default: placement-first.",
    )
    evict_for_count: Flag = Field(
        default=False,
        description="Whether a pod may lose its place for more pods of its own or a less important priority. Default: "
        "false, Kubernetes' own rule: only for a strictly higher priority.",
    )
    for_negative_priority: Flag = Field(
        default=False,
        description="Whether plans move pods so that a pending pod of negative priority fits. Default: false; such a "
        "pod is meant to wait, often so that an autoscaler adds a node.",
    )
    price: CountOrAny = Field(
        default=8,
        description="How many more disruptions one more placed pod may cost; `any`: no limit but `maxDisruptions`. "
        "Under a number the pods that cost least come first, and those that would cost more stay pending. Default 8: "
        "in full clusters of 32 nodes that was 62 of 64 pods for nine tenths of the disruptions.",
    )
    max_disruptions: Count = Field(
        default=20,
        le=MOST_ENTRIES,
        description="Moves and evictions of one plan, at most 500. 0: only placements. Default 20: half of what the "
        "default limits of plans allow in 10 minutes.",
    )
    max_grace: Seconds = Field(
        default=60.0,
        description="Pods with a longer termination grace period are not moved by plans, as the whole plan would wait "
        "for them. Default 1m: twice Kubernetes' own default.",
    )
    hold: Literal["reservations", "all"] = Field(
        default="reservations",
        description="What other pods may do while a plan is carried out: go wherever they do not use up what is "
        "reserved, or wait until it is over, as in the paper. Default: reservations.",
    )
    max_held: Count = Field(
        default=50,
        description="How many pods `hold: all` keeps waiting; further ones are treated as under `reservations`. "
        "Default 50: each held pod costs a filter call whenever any pod is bound.",
    )
    before_preemption: Seconds = Field(
        default=0.0,
        description="How long the first preempt calls of a pod are refused so that a plan can come first. Never for "
        "system-critical pods, and not while no plan could be computed. If no plan comes, kube-scheduler tries the "
        "pod again at the next event in the cluster, or after 5:30 minutes on a quiet one. Default 0s: preemption "
        "goes first.",
    )
    realise_within: Seconds = Field(
        default=30.0,
        gt=0,
        description="How long after the last evicted pod's grace period the planned pods may take to be bound before "
        "the plan is given up. Default 30s: a bind takes milliseconds, a controller's back-off seconds.",
    )
    nominate: Flag = Field(
        default=False,
        description="Whether planned pods also get `status.nominatedNodeName`, which makes kube-scheduler look at the "
        "planned node first. Needs a ClusterRole of its own (docs/install.md). Default: false; only clusters of over "
        "100 nodes whose scheduler samples nodes need it.",
    )
    keep_room: tuple[KeepRoom, ...] = Field(
        default=(),
        description="Sizes of pods to keep room for, the most important first (docs/keeping-room.md). In any mode the "
        "extender keeps smaller pods off that room while they fit elsewhere; plans make missing room in quiet times, "
        "without any other trigger. Default: none.",
    )
    room: RoomLimits = Field(default_factory=RoomLimits, description="The limits of plans for `keepRoom` alone.")
    eviction: PlanEviction = Field(
        default_factory=PlanEviction, description="What the disruptions of a plan must respect."
    )

    def conflicts(self) -> Iterator[Remark]:
        """Refuse a solver without its command, and a command without its solver."""
        if self.solver == "command" and not self.command:
            yield Remark(
                at=("command",),
                message="seen nothing with plan.solver command; allowed is a program and its arguments",
                about=(("solver",),),
            )
        if self.command and self.solver != "command":
            yield Remark(
                at=("solver",),
                message=f"seen {self.solver} with a plan.command; allowed is command, or no plan.command",
                about=(("command",),),
            )

    @property
    def active(self) -> bool:
        """Whether plans are computed at all."""
        return self.trigger != "off" or self.relief or bool(self.keep_room)

    def serves(self, priority: int) -> bool:
        """Tell whether plans are made for pending pods of a priority."""
        return priority >= 0 or self.for_negative_priority

    @property
    def waits_for(self) -> float:
        """Return how long (s) a pod may be pending before its plan is begun."""
        waits = {"periodic": self.interval, "stable-queue": self.stable_for}
        return waits.get(self.trigger, 0.0)

    def warnings(self) -> Iterator[Remark]:
        """Warn about settings that have no effect or leave plans nothing to do."""
        yield from self._without_trigger()
        if self.active:
            yield from self._nothing_to_do()
        yield from self._room_limits()
        if self.hold == "all" and self.max_held == 0:
            yield Remark(at=("maxHeld",), message="seen 0: hold all holds nobody, as if it were reservations")

    def _room_limits(self) -> Iterator[Remark]:
        if not self.keep_room:
            if any(getattr(self.room, name) != one.default for name, one in RoomLimits.model_fields.items()):
                yield Remark(at=("room",), message="seen limits without plan.keepRoom: no room is kept")
            return
        for name, most in (
            ("maxDisruptions", self.max_disruptions),
            ("room.maxMovesPerDay", self.room.max_moves_per_day),
        ):
            if 0 < most < self.room.max_moves:
                message = f"seen {self.room.max_moves}, but plan.{name} is {most}: no plan for room is larger"
                yield Remark(at=("room", "maxMoves"), message=message)

    def _without_trigger(self) -> Iterator[Remark]:
        if self.blocking and self.trigger == "off" and not self.relief:
            yield Remark(at=("blocking",), message="seen true with trigger off and no relief: nothing is computed")
        elif self.blocking and self.block_for > _LONG_BLOCK:
            message = f"seen {duration_text(self.block_for)}: for so long no pod in scope gets a node, at every plan"
            yield Remark(at=("blockFor",), message=message)
        if not self.before_preemption:
            return
        seen = f"seen {duration_text(self.before_preemption)}"
        if self.trigger == "off":
            message = f"{seen} with trigger off: no plan comes, so nothing is waited for"
            yield Remark(at=("beforePreemption",), message=message)
        elif self.mode == "observe":
            message = f"{seen} with mode observe: no plan is carried out, so nothing is waited for"
            yield Remark(at=("beforePreemption",), message=message)
        elif self.before_preemption <= self.waits_for:
            message = (
                f"{seen}, but trigger {self.trigger} begins a plan only after {duration_text(self.waits_for)}: "
                "preemption goes first"
            )
            yield Remark(at=("beforePreemption",), message=message)

    def _nothing_to_do(self) -> Iterator[Remark]:
        if self.max_disruptions == 0:
            gain = "no node is relieved" if self.relief else "plans place only pods that fit without them"
            yield Remark(at=("maxDisruptions",), message=f"seen 0: {gain}")
        elif self.price == 0:
            yield Remark(at=("price",), message="seen 0: no pod is moved so that another one fits")
        if self.max_grace < USUAL_GRACE:
            message = (
                f"seen {duration_text(self.max_grace)}: pods with Kubernetes' own default of "
                f"{duration_text(USUAL_GRACE)} are not moved"
            )
            yield Remark(at=("maxGrace",), message=message)
        yield from self._beyond_limits()

    def _beyond_limits(self) -> Iterator[Remark]:
        for limit in self.eviction.limits:
            if limit.scope == "cluster" and 0 < limit.max < self.max_disruptions:
                yield Remark(
                    at=("maxDisruptions",),
                    message=f"seen {self.max_disruptions}, but plan.eviction.limits allow {limit.max} evictions in "
                    f"{duration_text(limit.window)}: no plan is larger",
                )

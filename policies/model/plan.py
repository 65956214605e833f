"""Placement plans: when one is computed, what it may cost, and how it is carried out."""

import math
from collections.abc import Iterator, Mapping
from typing import Annotated, Final, Literal

from pydantic import BeforeValidator, Field

from policies.model.eviction import CoolDown, Limit, duplicate_limits, limit_warnings
from policies.model.fields import (
    Count,
    CountOrAny,
    Flag,
    LabelKey,
    LabelValue,
    Number,
    Quantity,
    Remark,
    Seconds,
    Section,
    Share,
    duration_text,
    shown,
)
from policies.model.scope import Selector
from policies.values.plans import BLOCKS_FOR
from policies.values.resources import CPU, MEMORY, is_extended, milli, parse_quantity, whole

INSTANCE_TYPE: Final = "node.kubernetes.io/instance-type"
_DEFAULT_LIMITS: Final = (
    Limit(scope="workload", max=3, window=600.0),
    Limit(scope="cluster", max=60, window=600.0),
)
_LONG_BLOCK: Final = 5.0  # seconds; arbitrary: longer blocking is noticeable
MOST_ENTRIES: Final = 500  # per plan, to stay far below etcd's object size limit
USUAL_GRACE: Final = 30.0  # Kubernetes' default terminationGracePeriodSeconds
DAY: Final = 86400.0
DEFAULT_LIMITS: Final = (
    Limit(scope="workload", max=1, window=600.0),
    Limit(scope="node", max=5, window=600.0),
    Limit(scope="cluster", max=40, window=600.0),
)


def _victims(value: object) -> object:
    if value in ("any", "rolling-update") or (type(value) is int and value >= 0):
        return value
    raise ValueError(f"expected a positive integer, 'any' or 'rolling-update', got {shown(value)}")


class PlanEviction(Section):
    """Overrides of `eviction` for the moves and evictions of a plan."""

    limits: tuple[Limit, ...] = Field(
        default=DEFAULT_LIMITS,
        description="Evictions allowed per rolling window, counting single evictions too. Your list replaces the "
        "whole default. Default limits are higher than for single evictions, as a plan is checked as a whole.",
    )
    victims_per_workload: Annotated[int | Literal["any", "rolling-update"], BeforeValidator(_victims)] = Field(
        default=1,
        description="How many pods of one workload may be moving at once, including earlier evictions. With `any`, "
        "the only bounds are `limits`, `minReadyReplicas` and PodDisruptionBudgets. Above 1, a pending replica does "
        "not block its siblings. With `rolling-update`, plans for waiting pods follow a Deployment's `maxSurge` and "
        "`maxUnavailable` and count only against those `eviction.limits` that are stricter than the default; "
        "other plans move one. "
        "StatefulSet pods always move one at a time. Default 1.",
    )
    min_ready_replicas: Count = Field(
        default=1,
        description="Ready replicas that a workload must keep; 0 allows moving single replicas. Default 1, as the "
        "moving replica has a reserved node.",
    )
    min_pod_age: Seconds = Field(
        default=300.0,
        description="How long a pod must be Ready before it is moved, and how long a node must be Ready to receive a "
        "moved pod. Default 5m.",
    )
    cool_down: CoolDown = Field(
        default_factory=CoolDown,
        description="The cool-down after an eviction, and for the moves of a failed plan.",
    )

    @property
    def follows_rolling_update(self) -> bool:
        """Whether plans for waiting pods move a Deployment's pods at the pace of its rolling update."""
        return self.victims_per_workload == "rolling-update"

    @property
    def fixed_victims(self) -> float:
        """How many pods of a workload may be moving where no rolling update decides that."""
        most = self.victims_per_workload
        return most if isinstance(most, int) else math.inf if most == "any" else 1

    def conflicts(self) -> Iterator[Remark]:
        """Reject duplicate limits and a `victimsPerWorkload` of 0."""
        yield from duplicate_limits(self.limits)
        if self.victims_per_workload == 0:
            yield Remark(
                at=("victimsPerWorkload",),
                message="expected a positive integer or 'any', got 0 (to move no pods, set maxDisruptions: 0)",
            )

    def warnings(self) -> Iterator[Remark]:
        """Warn about safeguards that are disabled or that block all evictions."""
        yield from limit_warnings(self.limits)
        yield from self._beyond_workload_limit()
        if self.min_ready_replicas == 0:
            yield Remark(at=("minReadyReplicas",), message="with 0, a workload's only replica may be moved")

    def _beyond_workload_limit(self) -> Iterator[Remark]:
        most = self.victims_per_workload
        for limit in self.limits:
            if limit.scope == "workload" and 0 < limit.max < self.fixed_victims:
                yield Remark(
                    at=("victimsPerWorkload",),
                    message=f"set to {most}, but plan.eviction.limits allow {limit.max} per workload in "
                    f"{duration_text(limit.window)}",
                )


class RoomToleration(Section):
    """A toleration, as in a pod's spec."""

    key: str = Field(default="", description="The taint's key. Default empty, which with `Exists` matches every key.")
    operator: Literal["Equal", "Exists"] = Field(
        default="Equal", description="Whether the taint must have `value`, or may have any. Default `Equal`."
    )
    value: LabelValue = Field(default="", description="The taint's value, for `Equal`. Default: empty.")
    effect: Literal["", "NoSchedule", "PreferNoSchedule", "NoExecute"] = Field(
        default="", description="The taint's effect. Default: empty, which matches every effect."
    )

    def conflicts(self) -> Iterator[Remark]:
        """Reject the combinations that the API server rejects in a pod."""
        about = (("key",), ("operator",), ("value",))
        if self.operator == "Exists" and self.value:
            yield Remark(
                at=("value",), message=f"expected no value with operator Exists, got {self.value}", about=about
            )
        if self.operator == "Equal" and not self.key:
            yield Remark(at=("key",), message="expected a key, or operator Exists", about=about)


class KeepRoom(Section):
    """A pod size for which the cluster should always have room."""

    requests: dict[LabelKey, Quantity] = Field(
        description="The requests of one pod of this size. Room is kept only for the listed resources, so include "
        "CPU and memory.",
        examples=[{"nvidia.com/gpu": 8}],
    )
    count: Count = Field(
        default=1, gt=0, le=100, description="How many such pods should fit at once, at most 100. Default: 1."
    )
    node_selector: dict[LabelKey, LabelValue] = Field(
        default={}, description="Room is kept only on nodes with these labels. Default: none."
    )
    tolerations: tuple[RoomToleration, ...] = Field(
        default=(),
        description="The taints that such a pod tolerates. Default: only NoSchedule taints named after a requested "
        "extended resource, such as `nvidia.com/gpu`, which are always tolerated.",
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
            yield Remark(at=("requests",), message="expected at least one resource", about=about)
        for name, text in self.requests.items():
            if not (name in {CPU, MEMORY, "ephemeral-storage"} or name.startswith("hugepages-") or is_extended(name)):
                allowed = "cpu, memory, ephemeral-storage, hugepages-<size> or a name such as nvidia.com/gpu"
                yield Remark(at=("requests", name), message=f"expected {allowed}, got {name}", about=about)
            elif is_extended(name) and parse_quantity(text).denominator != 1:
                yield Remark(at=("requests", name), message=f"expected a whole number, got {text}", about=about)


class RoomLimits(Section):
    """Limits on moves made only for `keepRoom`. `maxDisruptions` and `plan.eviction` also apply."""

    quiet_for: Seconds = Field(
        default=300.0,
        description="How long to wait after a pod was bound to any node that could provide the room; 0s disables the "
        "wait. Default 5m, which outlasts most rollouts.",
    )
    max_moves: Count = Field(
        default=4,
        description="Moves per plan; 0 protects existing room but moves no pods to make more. Default 4: low, as no "
        "pod is waiting.",
    )
    max_moves_per_day: Count = Field(default=12, description="Moves in any 24 hours. Default 12: three full plans.")


class ConsolidationSettings(Section):
    """Empties nodes, so that an autoscaler removes them (docs/consolidation.md)."""

    mode: Literal["off", "observe", "enforce"] = Field(
        default="off",
        description="Whether nodes that could go are reported, or emptied where Bayplan acts. Default `off`.",
    )
    node_selector: Selector = Field(
        default_factory=Selector, description="The nodes that the autoscaler may remove. Default: all."
    )
    requested_below: dict[LabelKey, Share] = Field(
        default={},
        description="A node is emptied only if it has each of these resources, and at most this share of it is "
        "requested. Default: any.",
        examples=[{"cpu": "50%"}],
    )
    margin: Share = Field(
        default=0.1, description="The share of the remaining nodes' CPU and memory that stays unrequested. Default 10%."
    )
    peak_window: Seconds = Field(
        default=3600.0, description="A node goes only if the margin would have held throughout this time. Default 1h."
    )
    prices: dict[LabelValue, Annotated[Number, Field(gt=0)]] = Field(
        default={},
        description="A node's cost by instance type. Unlisted types count as the cheapest. Default: none, and nodes "
        "are weighed by their size and accelerators.",
    )
    keep_zones: Flag = Field(
        default=True,
        description="Whether each workload must stay spread over as many zones as it is now. Default true.",
    )
    last_pods: Literal["pin", "leave"] = Field(
        default="pin",
        description="What becomes of pods that are critical, protected, out of scope or slow to end. With `pin` their "
        "node stays; with `leave` the autoscaler drains them, if that causes no gap. Default `pin`.",
    )
    max_daemon_share: Share | None = Field(
        default=None,
        description="A node stays if its DaemonSet and static pods request more than this share, since Cluster "
        "Autoscaler would not remove it. Default: 50% if that runs in the cluster, else no limit.",
    )
    pack: Flag = Field(
        default=False,
        description="Whether, while enforcing, the extender prefers the fullest node that has room for a new pod at "
        "its expected peak. Default false.",
    )
    quiet_for: Seconds = Field(
        default=600.0,
        description="How long to wait before closing a node after another was opened again. The wait also follows an "
        "added node, and a pod that was unschedulable, drained or stuck on an overloaded node, but then only for "
        "nodes that could take the pods concerned. Default 10m.",
    )
    max_nodes: Count = Field(
        default=2, gt=0, description="How many nodes may be closed (tainted, to be emptied) at once. Default 2."
    )
    limits: tuple[Limit, ...] = Field(
        default=_DEFAULT_LIMITS,
        description="Replaces `plan.eviction.limits` for these moves. Default: enough for a node of 60 pods.",
    )
    remove_within: Seconds = Field(
        default=1800.0, gt=0, description="How long a node may stay closed before it is opened again. Default 30m."
    )

    @property
    def enabled(self) -> bool:
        """Whether the descheduler looks for nodes to empty."""
        return self.mode != "off"

    def price_of(self, labels: Mapping[str, str]) -> float:
        """Return the price of a node with these labels, which is 1 if no prices are set."""
        return self.prices.get(labels.get(INSTANCE_TYPE, "")) or min(self.prices.values(), default=1.0)

    def conflicts(self) -> Iterator[Remark]:
        """Reject duplicate limits."""
        yield from duplicate_limits(self.limits)

    def warnings(self) -> Iterator[Remark]:
        """Warn about safeguards that are disabled or that block all moves."""
        yield from limit_warnings(self.limits)
        if self.margin == 1:
            yield Remark(at=("margin",), message="with 100%, no node is emptied")


class Plan(Section):
    """Cross-node placement plans. The extender reserves their room against the pods that it sees."""

    trigger: Literal["off", "periodic", "stable-queue", "scheduling-failure"] = Field(
        default="off",
        description="When a plan is computed: never, every `interval`, once the pending pods are unchanged for "
        "`stableFor`, or when a pod is unschedulable. Default `off`; try `bayplan plan solve` first.",
    )
    mode: Literal["observe", "enforce"] = Field(
        default="observe",
        description="Whether plans are only shown and recorded, or carried out where Bayplan acts. "
        "Swaps obey `eviction.mode` alone, and consolidation has its own `mode`. Default `observe`, so that "
        "you can review plans while enforcing single evictions.",
    )
    relief: Flag = Field(
        default=False,
        description="Whether a plan relieves an overloaded node when no single eviction has a destination. Needs no "
        "`trigger`. Default false.",
    )
    violations: Flag = Field(
        default=False,
        description="Whether a plan makes room for a pod that breaks a hard constraint and has no destination. Needs "
        "no `trigger`. Default false.",
    )
    blocking: Flag = Field(
        default=False,
        description="Whether pods in scope wait, up to `blockFor`, while a plan is computed. Default false: an "
        "outdated plan is repaired instead.",
    )
    repairs: Count = Field(
        default=2,
        le=10,
        description="How many times (at most 10) a plan is solved again if validation finds changed pods or nodes; "
        "0 discards an outdated plan, as in the paper. Default 2, since each repair extends the reservations by "
        "about 1.5 s.",
    )
    block_for: Seconds = Field(
        default=BLOCKS_FOR,
        gt=0.75,
        description="The longest that pods wait under `blocking`. The solver stops 0.75 s before then, or at "
        "`timeLimit`. Set it to `timeLimit` plus 1s to block for the whole solve, as in the paper. Default 2s, "
        "about a pod's start-up time.",
    )
    interval: Seconds = Field(
        default=8.0,
        gt=0,
        description="The time between plans for the `periodic` trigger. It also applies to `scheduling-failure` "
        "while the same pods keep failing or other pods free up room. A cluster state that was already solved is "
        "skipped. Default 8s, as in the paper.",
    )
    stable_for: Seconds = Field(
        default=8.0,
        gt=0,
        description="How long the pending pods must stay unchanged for `stable-queue`; a change cancels a running "
        "solve. Default 8s, as in the paper.",
    )
    time_limit: Seconds = Field(
        default=10.0,
        gt=0,
        description="How long one solve may take. Default 10s, enough to solve most small clusters optimally and "
        "large ones well.",
    )
    solver: Literal["bayplan", "released", "repaired", "command"] = Field(
        default="bayplan",
        description="The solver to use: Bayplan's own, the paper's Algorithm 8 in its original or corrected form "
        "(for comparison), or `command`. Every answer is checked independently. Default `bayplan`.",
    )
    command: tuple[str, ...] = Field(
        default=(),
        description="An external solver and its arguments (docs/reference/solver.md). It reads a JSON problem from "
        "stdin and writes answers to stdout. If it runs late, it is stopped and its last complete answer counts. "
        "Default none.",
        examples=[["/usr/local/bin/my-solver", "--fast"]],
    )
    order: Literal["placement-first", "frozen"] = Field(
        default="placement-first",
        description="`placement-first` places as many pods as possible. `frozen` solves one priority at a time "
        "and never moves a pod to make room for one of lower priority. Default `placement-first`.",
    )
    evict_for_count: Flag = Field(
        default=False,
        description="Whether a pod may be displaced to fit a larger number of pods of equal or lower priority. "
        "Default false: as in Kubernetes, only a higher-priority pod can displace it.",
    )
    for_negative_priority: Flag = Field(
        default=False,
        description="Whether plans move pods to fit a pending pod of negative priority. Default false: such pods are "
        "meant to wait, often for an autoscaler.",
    )
    also_for: tuple[Literal["other-schedulers", "daemon-sets", "resizes", "devices"], ...] = Field(
        default=(),
        description="Whom plans make room for, besides pending pods that the extender places: pods of "
        "kube-scheduler that no extender sees (`other-schedulers`), a DaemonSet's pods (`daemon-sets`), pods whose "
        "resize the kubelet has deferred (`resizes`), and pods that claim whole devices (`devices`). Default none.",
    )
    price: CountOrAny = Field(
        default=8,
        description="The most disruptions that placing one more pod may cost. Cheaper pods come first; costlier "
        "ones stay pending. With `any`, only `maxDisruptions` applies. Default 8, which in full 32-node clusters "
        "placed 62 of 64 pods with 10% fewer disruptions.",
    )
    max_disruptions: Count = Field(
        default=20,
        le=MOST_ENTRIES,
        description="Moves and evictions per plan, at most 500; 0 allows only placements. Default 20, half the "
        "default cluster limit.",
    )
    max_grace: Seconds = Field(
        default=60.0,
        description="Plans do not move pods with a longer termination grace period, which would delay the whole plan. "
        "Default 1m, twice Kubernetes' default.",
    )
    wait_for_slow_pods: Seconds = Field(
        default=0.0,
        description="Raises `maxGrace` to this in plans for waiting pods, but not in swaps or other plans. Default 0s.",
    )
    wait_for_jobs: Seconds = Field(
        default=0.0,
        description="How long a plan may wait for a Job's pod to end and be replaced; for such pods it takes the place "
        "of `maxGrace`. Only Jobs annotated `bayplan.dev/checkpoints` move. Default 0s: none does.",
    )
    wait_for_autoscaler: Seconds = Field(
        default=0.0,
        description="How long a pending pod is left to Cluster Autoscaler or Karpenter while that adds a node for it "
        "(docs/autoscalers.md). Needs the component `plan-autoscalers`. Default 0s: plans do not ask.",
    )
    hold: Literal["reservations", "all"] = Field(
        default="reservations",
        description="Whether other pods may use unreserved room while a plan runs, or all wait, as in the paper. "
        "Default `reservations`.",
    )
    max_held: Count = Field(
        default=50,
        description="How many pods `hold: all` keeps waiting; the rest may use unreserved room. Default 50: each "
        "costs a filter call whenever any pod is bound.",
    )
    before_preemption: Seconds = Field(
        default=0.0,
        description="How long to delay a pod's preemption to give a plan time to place it. There is no delay for "
        "system-critical pods, or while planning is impossible. If no plan is made, kube-scheduler retries at the "
        "next cluster event, or after 5.5 minutes. Default 0s.",
    )
    realise_within: Seconds = Field(
        default=30.0,
        gt=0,
        description="How long planned pods may take to be bound, after the last victim's grace period, before the "
        "plan is abandoned. Default 30s, to cover controllers' back-off.",
    )
    nominate: Flag = Field(
        default=False,
        description="Whether planned pods get `status.nominatedNodeName`, so that kube-scheduler tries that node "
        "first. Needs the component `plan-nominate`. Default false: needed only above 100 nodes, if the "
        "scheduler samples nodes.",
    )
    keeper: Flag = Field(
        default=False,
        description="Whether an idle pod closes a node to rivals while it is freed for a pod that no extender sees. "
        "Needs the component `plan-keeper`. Default false: it takes the right to create Jobs, and an older "
        "kube-scheduler may leave a refused pod waiting for five more minutes.",
    )
    keep_room: tuple[KeepRoom, ...] = Field(
        default=(),
        description="Pod sizes to keep room for, most important first (docs/keeping-room.md). In any mode, the "
        "extender keeps smaller pods off that room if they fit elsewhere. If room is missing, plans free it up "
        "while the cluster is quiet; this needs no `trigger`. Default none.",
    )
    room: RoomLimits = Field(default_factory=RoomLimits, description="Limits for `keepRoom`.")
    consolidation: ConsolidationSettings = Field(
        default=ConsolidationSettings.model_construct(), description="Empties nodes for an autoscaler to remove."
    )
    eviction: PlanEviction = Field(
        default_factory=PlanEviction, description="Safeguards for a plan's moves and evictions."
    )

    def conflicts(self) -> Iterator[Remark]:
        """Reject `solver: command` without a `command`, and the reverse."""
        if self.solver == "command" and not self.command:
            yield Remark(
                at=("command",),
                message="expected a program and its arguments, as plan.solver is 'command'",
                about=(("solver",),),
            )
        if self.command and self.solver != "command":
            yield Remark(
                at=("solver",),
                message=f"expected 'command', as plan.command is set, got {self.solver}",
                about=(("command",),),
            )

    @property
    def active(self) -> bool:
        """Whether plans are computed at all."""
        wanted = self.trigger != "off" or self.relief or self.violations or bool(self.keep_room)
        return wanted or self.consolidation.enabled

    @property
    def asks_autoscalers(self) -> bool:
        """Whether pending pods may be left to an autoscaler."""
        return self.trigger != "off" and self.wait_for_autoscaler > 0

    def serves(self, priority: int) -> bool:
        """Return whether pending pods of this priority are eligible for a plan."""
        return priority >= 0 or self.for_negative_priority

    @property
    def waits_for(self) -> float:
        """Return how many seconds a pod may be pending before planning starts."""
        waits = {"periodic": self.interval, "stable-queue": self.stable_for}
        return waits.get(self.trigger, 0.0)

    def warnings(self) -> Iterator[Remark]:
        """Warn about settings that have no effect or leave plans nothing to do."""
        yield from self._without_trigger()
        if self.active:
            yield from self._nothing_to_do()
        yield from self._room_limits()
        if self.hold == "all" and self.max_held == 0:
            yield Remark(at=("maxHeld",), message="with 0, 'hold: all' acts like 'hold: reservations'")

    def _room_limits(self) -> Iterator[Remark]:
        if not self.keep_room:
            if any(getattr(self.room, name) != field.default for name, field in RoomLimits.model_fields.items()):
                yield Remark(at=("room",), message="has no effect without plan.keepRoom")
            return
        for name, most in (
            ("maxDisruptions", self.max_disruptions),
            ("room.maxMovesPerDay", self.room.max_moves_per_day),
        ):
            if 0 < most < self.room.max_moves:
                message = f"{self.room.max_moves} cannot be reached: plan.{name} is {most}"
                yield Remark(at=("room", "maxMoves"), message=message)

    def _without_trigger(self) -> Iterator[Remark]:
        if self.blocking and self.trigger == "off" and not self.relief:
            yield Remark(at=("blocking",), message="has no effect while trigger is off and relief is false")
        elif self.blocking and self.block_for > _LONG_BLOCK:
            message = f"every plan may keep all pods in scope waiting for {duration_text(self.block_for)}"
            yield Remark(at=("blockFor",), message=message)
        if not self.before_preemption:
            return
        no_effect = f"{duration_text(self.before_preemption)} has no effect"
        if self.trigger == "off":
            message = f"{no_effect} with trigger off: no plan is computed"
            yield Remark(at=("beforePreemption",), message=message)
        elif self.mode == "observe":
            message = f"{no_effect} with mode observe: no plan is carried out"
            yield Remark(at=("beforePreemption",), message=message)
        elif self.before_preemption <= self.waits_for:
            message = (
                f"{no_effect}: trigger {self.trigger} starts a plan only after {duration_text(self.waits_for)}, "
                "so preemption comes first"
            )
            yield Remark(at=("beforePreemption",), message=message)

    def _nothing_to_do(self) -> Iterator[Remark]:
        if self.max_disruptions == 0:
            gain = "no node is relieved" if self.relief else "plans place only pods that already fit"
            yield Remark(at=("maxDisruptions",), message=f"with 0, {gain}")
        elif self.price == 0:
            yield Remark(at=("price",), message="with 0, no pod is moved to make room for another")
        if max(self.max_grace, self.wait_for_slow_pods) < USUAL_GRACE:
            message = (
                f"with {duration_text(self.max_grace)}, pods with the default grace period of "
                f"{duration_text(USUAL_GRACE)} are not moved"
            )
            yield Remark(at=("maxGrace",), message=message)
        yield from self._beyond_limits()
        if self.trigger != "off":
            yield from self._below_price()

    def _below_price(self) -> Iterator[Remark]:
        """Warn about limits that no pod's full price fits in. Only the defaults are left to disagree."""
        price = self.price
        eviction = self.eviction
        unchanged = eviction.limits == DEFAULT_LIMITS and price == Plan.model_fields["price"].default
        if price == "any" or (unchanged and not eviction.follows_rolling_update):
            return
        scopes = {"node", "namespace", "workload"} if eviction.follows_rolling_update else {"node", "namespace"}
        for limit in eviction.limits:
            if limit.scope in scopes and 0 < limit.max < min(price, self.max_disruptions) and limit.or_share is None:
                yield Remark(
                    at=("eviction", "limits"),
                    message=f"{limit.max} per {limit.scope} in {duration_text(limit.window)} is less than plan.price "
                    f"({price}): a pod that needs more moves there stays pending",
                )

    def _beyond_limits(self) -> Iterator[Remark]:
        for limit in self.eviction.limits:
            if limit.scope == "cluster" and 0 < limit.max < self.max_disruptions:
                yield Remark(
                    at=("maxDisruptions",),
                    message=f"{self.max_disruptions} cannot be reached: plan.eviction.limits allow {limit.max} "
                    f"evictions in {duration_text(limit.window)}",
                )

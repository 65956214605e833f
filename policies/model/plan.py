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
    """For the moves of a plan, these settings replace those of the same name under `eviction`."""

    limits: tuple[Limit, ...] = Field(
        default=DEFAULT_LIMITS,  # higher than for single evictions, because a plan is checked as a whole
        description="How many pods plans may evict in a given time. Bayplan's other evictions count too.",
    )
    # Earlier evictions count too. Above 1, a pending replica does not block its siblings.
    victims_per_workload: Annotated[int | Literal["any", "rolling-update"], BeforeValidator(_victims)] = Field(
        default=1,
        description="How many pods of one workload may move at once. With `rolling-update`, plans for Pending pods "
        "follow the Deployment's `maxSurge` and `maxUnavailable`, and other plans move one. StatefulSets always move "
        "one pod at a time.",
    )
    min_ready_replicas: Count = Field(
        default=1,  # the moving replica has a reserved node
        description="How many Ready replicas must remain after an eviction.",
    )
    min_pod_age: Seconds = Field(
        default=300.0,
        description="How long a pod must be Ready before it may move, and a node before it receives one.",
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

    key: str = Field(default="", description="The taint's key. Empty with `Exists` matches every key.")
    operator: Literal["Equal", "Exists"] = Field(
        default="Equal", description="Whether the taint must have `value`, or may have any."
    )
    value: LabelValue = Field(default="", description="The taint's value, for `Equal`.")
    effect: Literal["", "NoSchedule", "PreferNoSchedule", "NoExecute"] = Field(
        default="", description="The taint's effect. Empty matches every effect."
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
        description="The requests of one such pod. Include CPU and memory.", examples=[{"nvidia.com/gpu": 8}]
    )
    count: Count = Field(default=1, gt=0, le=100, description="How many such pods should fit at once, up to 100.")
    node_selector: dict[LabelKey, LabelValue] = Field(default={}, description="Only nodes with these labels count.")
    tolerations: tuple[RoomToleration, ...] = Field(
        default=(),
        description="The taints that such a pod tolerates. A taint that is named after a requested resource, such as "
        "`nvidia.com/gpu`, needs no entry.",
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
        default=300.0,  # outlasts most rollouts
        description="Bayplan moves pods for `keepRoom` only if no pod was scheduled on a suitable node for this long.",
    )
    max_moves: Count = Field(
        default=4,  # low, because no pod is waiting
        description="The most moves in one plan for `keepRoom`. With `0`, Bayplan only protects capacity that is "
        "already free.",
    )
    max_moves_per_day: Count = Field(
        default=12,  # three full plans
        description="The most moves for `keepRoom` in any 24 hours.",
    )


class ConsolidationSettings(Section):
    """Bayplan empties underused nodes, so that Cluster Autoscaler or Karpenter can remove them."""

    mode: Literal["off", "observe", "enforce"] = Field(
        default="off",
        description="`observe` reports the nodes that could go. `enforce` empties them, and needs the chart's "
        "`consolidation.enabled`.",
    )
    node_selector: Selector = Field(default_factory=Selector, description="The nodes that the autoscaler may remove.")
    requested_below: dict[LabelKey, Share] = Field(
        default={},
        description="Empties only nodes that have each of these resources, with at most this share requested.",
        examples=[{"cpu": "50%"}],
    )
    margin: Share = Field(
        default=0.1, description="The share of CPU and memory that stays unrequested on the remaining nodes."
    )
    peak_window: Seconds = Field(
        default=3600.0, description="A node goes only if the margin would have held for all of this past time."
    )
    prices: dict[LabelValue, Annotated[Number, Field(gt=0)]] = Field(
        default={},
        description="Node prices by instance type. An unlisted type counts as the cheapest. Without prices, Bayplan "
        "weighs nodes by size and accelerators.",
    )
    keep_zones: Flag = Field(default=True, description="Keeps each workload in as many zones as it has now.")
    last_pods: Literal["pin", "leave"] = Field(
        default="pin",
        description="For pods that are critical, protected, out of scope or slow to end: `pin` keeps their node. "
        "`leave` lets the autoscaler drain them, if that causes no downtime.",
    )
    max_daemon_share: Share | None = Field(
        default=None,
        description="A node stays if its DaemonSet and static pods request more than this share. If it is not set, "
        "50% where Bayplan sees Cluster Autoscaler. Match that autoscaler's threshold, or write `100%` if it has "
        "`--ignore-daemonsets-utilization`.",
    )
    pack: Flag = Field(
        default=False,
        description="Bin packing: while consolidation is enforced, the extender prefers the fullest node that can "
        "take a new pod at its expected peak.",
    )
    # After these, it waits only for nodes that could take the pods concerned.
    quiet_for: Seconds = Field(
        default=600.0,
        description="How long Bayplan waits to empty a node after it gave up on another. It also waits after a node "
        "was added, or a pod was unschedulable, drained or stuck on an overloaded node.",
    )
    max_nodes: Count = Field(default=2, gt=0, description="How many nodes may be tainted for removal at once.")
    limits: tuple[Limit, ...] = Field(
        default=_DEFAULT_LIMITS,  # enough for a node of 60 pods
        description="The rate limits for these moves, instead of `plan.eviction.limits`.",
    )
    remove_within: Seconds = Field(
        default=1800.0, gt=0, description="Bayplan removes its taint if the node still exists after this long."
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
    """A plan is several moves that are chosen together, usually to make room for a Pending pod."""

    trigger: Literal["off", "periodic", "stable-queue", "scheduling-failure"] = Field(
        default="off",
        description="When Bayplan computes a plan: never, every `interval`, when the Pending pods have not changed "
        "for `stableFor`, or as soon as a pod is unschedulable. `off` does not stop `relief` or consolidation.",
    )
    mode: Literal["observe", "enforce"] = Field(
        default="enforce",
        description="With `observe`, plans are only shown, even in the namespaces of `enforce`. This does not affect "
        "consolidation.",
    )
    relief: Flag = Field(
        default=False,
        description="If no single move ends an overload, moves other pods out of the way, or lets pods trade places. "
        "Needs no `trigger`.",
    )
    violations: Flag = Field(
        default=False, description="Computes a plan for a misplaced pod that has no node to go to. Needs no `trigger`."
    )
    blocking: Flag = Field(
        default=False,
        description="Makes new pods wait while a plan is computed. If false, an outdated plan is computed again.",
    )
    repairs: Count = Field(
        default=2,  # each time extends the reservations by about 1.5 s
        le=10,
        description="How often an outdated plan is computed again, at most 10.",
    )
    block_for: Seconds = Field(
        default=BLOCKS_FOR,  # about a pod's start-up time; the paper blocks for `timeLimit` plus 1s
        gt=0.75,
        description="The longest wait under `blocking`. The solver stops 0.75 s earlier.",
    )
    interval: Seconds = Field(
        default=8.0,  # as in the paper
        gt=0,
        description="The time between plans with `periodic`, and between retries with `scheduling-failure`.",
    )
    stable_for: Seconds = Field(
        default=8.0,  # as in the paper
        gt=0,
        description="How long the Pending pods must stay the same with `stable-queue`.",
    )
    time_limit: Seconds = Field(
        default=10.0,  # enough to solve most small clusters optimally, and large ones well
        gt=0,
        description="How long the solver may work on one plan.",
    )
    solver: Literal["bayplan", "released", "repaired", "command"] = Field(
        default="bayplan",
        description="`released` and `repaired` are the paper's algorithm, for comparisons. `command` runs your own "
        "solver.",
    )
    command: tuple[str, ...] = Field(
        default=(),
        description="Your own solver and its arguments.",
        examples=[["/usr/local/bin/my-solver", "--fast"]],
    )
    order: Literal["placement-first", "frozen"] = Field(
        default="placement-first",
        description="`placement-first` schedules as many pods as possible. `frozen` never moves a pod for one of "
        "lower priority.",
    )
    evict_for_count: Flag = Field(
        default=False,  # as in Kubernetes, only a higher priority displaces a pod
        description="Lets a plan displace a pod so that several pods of equal or lower priority fit.",
    )
    for_negative_priority: Flag = Field(
        default=False,  # such pods are meant to wait, often for an autoscaler
        description="Makes room for Pending pods of negative priority too.",
    )
    price: CountOrAny = Field(
        default=8,
        description="The most moves that a plan may make to schedule one more pod, weighted by `eviction.moveCost`. A "
        "pod that needs more stays Pending.",
    )
    max_disruptions: Count = Field(
        default=20,  # half the default cluster limit
        le=MOST_ENTRIES,
        description="The most moves and evictions in one plan, up to 500.",
    )
    max_grace: Seconds = Field(
        default=60.0,  # twice Kubernetes' default
        description="Plans move no pod with a longer termination grace period, which would delay the whole plan.",
    )
    wait_for_slow_pods: Seconds = Field(
        default=600.0,  # a pod that waits is better scheduled late than never
        description="Raises `maxGrace` to this in plans for Pending pods.",
    )
    wait_for_jobs: Seconds = Field(
        default=900.0,  # time to save a checkpoint and to restart
        description="How long a plan may wait for the pod of a Job with checkpoints to be replaced. With `0s`, no Job "
        "moves.",
    )
    wait_for_autoscaler: Seconds = Field(
        default=600.0,  # time for a node to join
        description="How long Bayplan leaves a Pending pod to Cluster Autoscaler or Karpenter while they add a node "
        "for it.",
    )
    hold: Literal["reservations", "all"] = Field(
        default="reservations",
        description="While a plan runs, other Pending pods may use unreserved capacity (`reservations`), or must all "
        "wait (`all`).",
    )
    max_held: Count = Field(
        default=50,  # each costs a filter call whenever any pod is bound
        description="How many pods wait at most with `all`.",
    )
    before_preemption: Seconds = Field(
        default=0.0,
        description="Delays the preemption for a pod that is not system-critical, so that a plan can make room "
        "instead. Without a plan, kube-scheduler may take 5.5 minutes to try again.",
    )
    realise_within: Seconds = Field(
        default=30.0,  # covers the controllers' back-off
        gt=0,
        description="Bayplan abandons a plan whose pods are not scheduled this long after the last grace period.",
    )
    nominate: Flag = Field(
        default=False,  # it needs the component `plan-nominate`
        description="Sets `status.nominatedNodeName` on planned pods, so that kube-scheduler tries that node first. "
        "This helps above 100 nodes.",
    )
    keeper: Flag = Field(
        default=False,  # an older kube-scheduler may leave a rejected pod waiting for five more minutes
        description="Reserves the node with a pause pod while a plan frees it for a pod that no extender sees.",
    )
    keep_room: tuple[KeepRoom, ...] = Field(
        default=(),
        description="Pod sizes for which Bayplan keeps capacity free, the most important first. Entries do not share "
        "capacity. The extender keeps smaller pods out of it. Plans free it, and need no `trigger`.",
    )
    room: RoomLimits = Field(default_factory=RoomLimits, description="Limits on the moves for `keepRoom`.")
    consolidation: ConsolidationSettings = Field(
        default=ConsolidationSettings.model_construct(), description="Empties nodes for an autoscaler to remove."
    )
    eviction: PlanEviction = Field(
        default_factory=PlanEviction, description="Rate limits and safety checks for the moves of a plan."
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
    def makes_room(self) -> bool:
        """Whether plans make room for pods that wait: Pending ones, and those whose resize is deferred."""
        return self.trigger != "off"

    @property
    def asked_for(self) -> list[str]:
        """The keys that ask for plans. Not `relief`, whose requests bring all that they need."""
        asking = {"trigger": self.makes_room, "violations": self.violations}
        asking |= {"consolidation": self.consolidation.enabled, "keepRoom": bool(self.keep_room)}
        return [key for key, asks in asking.items() if asks]

    @property
    def asks_autoscalers(self) -> bool:
        """Whether pending pods may be left to an autoscaler."""
        return self.makes_room and self.wait_for_autoscaler > 0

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

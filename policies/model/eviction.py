"""The `eviction` and `steering` sections: budgets, replica floors, debounce and cool-down."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Final, Literal

from pydantic import Field

from policies.model.fields import (
    ApiVersion,
    Count,
    Flag,
    KindName,
    Name,
    Namespace,
    Number,
    Remark,
    Seconds,
    Section,
    Share,
    SizeOrOff,
    ThresholdOrOff,
    duration_text,
)
from policies.model.scratch import MountMatch
from policies.values.cluster import BUILT_IN
from policies.values.pods import EVICT, NodeVolume
from policies.values.resources import whole
from policies.values.workload_kinds import ROLLOUT, WorkloadKind

DEFAULT_READY_FOR: Final = 30.0  # seconds; catches most crashes at start-up


class Limit(Section):
    """A rate limit allows `max` evictions in any `window`.

    All rate limits of a list apply at once.
    """

    scope: Literal["workload", "namespace", "node", "cluster"] = Field(
        description="What the evictions are counted for.", examples=["cluster"]
    )
    max: Count = Field(
        description="The evictions allowed, including those with an unknown outcome. `0` blocks all.", examples=[10]
    )
    # It is measured by the API server's clock.
    window: Seconds = Field(gt=0, description="The length of the rolling window.", examples=["10m"])
    or_share: Share | None = Field(
        default=None,
        exclude_if=lambda share: share is None,
        description="Raises `max` to this share of the pods in the `scope`, rounded down. With a large share, hours "
        "of evictions can reach `eviction.maxRecords`.",
    )

    def for_size(self, pods: int) -> Limit:
        """Return the limit as a plain `max`, for a workload, namespace, node or cluster with this many pods."""
        if self.or_share is None or not self.max:
            return self
        allowed = max(self.max, int(self.or_share * pods + 1e-9))  # 29% of 100 is 28.999…
        return self.model_copy(update={"max": allowed, "or_share": None})


def duplicate_limits(limits: Sequence[Limit]) -> Iterator[Remark]:
    """Reject limits with the same scope and window. Locations are relative to the section that has `limits`."""
    seen: dict[tuple[str, float], int] = {}
    for index, limit in enumerate(limits):
        first = seen.setdefault((limit.scope, limit.window), index)
        if first != index:
            yield Remark(
                at=("limits", index),
                message=f"duplicate of limits[{first}] (scope {limit.scope}, window {duration_text(limit.window)}): "
                "expected one limit per scope and window",
                about=tuple(("limits", place, key) for place in (first, index) for key in ("scope", "window")),
            )


def limit_warnings(limits: Sequence[Limit]) -> Iterator[Remark]:
    """Warn if there is no cluster-wide limit, or if a limit is 0."""
    if not any(limit.scope == "cluster" for limit in limits):
        yield Remark(at=("limits",), message="no limit has scope cluster, so total evictions are unlimited")
    for index, limit in enumerate(limits):
        if limit.max == 0:
            yield Remark(at=("limits", index, "max"), message=f"a {limit.scope} limit of 0 blocks all evictions")


class CoolDown(Section):
    """The time that must pass before a workload is evicted from the same node again."""

    initial: Seconds = Field(
        default=600.0,  # long enough to see whether a move helped
        description="How long Bayplan waits before it moves a pod of the same workload off the same node again.",
    )
    factor: Number = Field(default=2.0, ge=1, description="Multiplies that wait after each move that did not help.")
    max: Seconds = Field(default=86400.0, description="The longest wait.")

    def conflicts(self) -> Iterator[Remark]:
        """Reject a `max` shorter than `initial`."""
        if self.max < self.initial:
            yield Remark(
                at=("max",),
                message=f"expected at least initial ({duration_text(self.initial)}), got {duration_text(self.max)}",
                about=(("max",), ("initial",)),
            )


_MISPLACED_FOR: Final = 180.0
DEFAULT_LIMITS: Final = (
    Limit(scope="workload", max=1, window=600.0),
    Limit(scope="namespace", max=5, window=600.0),
    Limit(scope="node", max=1, window=180.0),
    Limit(scope="cluster", max=10, window=600.0),
)
_DEFAULT_OF: Final = {limit.scope: limit for limit in DEFAULT_LIMITS}
# The limits of `recommended-v2`. They let a move for load show its effect, and a fix has no effect to wait for.
PRESET_LIMITS: Final = frozenset({*DEFAULT_LIMITS[:-1], Limit(scope="cluster", max=10, window=600.0, or_share=0.01)})
# Takes their place for each rule's fixes that start the replacement first.
FIX_LIMIT: Final = Limit(scope="cluster", max=50, window=600.0, or_share=0.01)


def tightened(limits: Sequence[Limit]) -> list[Limit]:
    """Return the limits that allow less than the default of their scope, at once or over time."""
    pairs = ((limit, _DEFAULT_OF[limit.scope]) for limit in limits)
    return [
        limit for limit, usual in pairs if limit.max < usual.max or limit.max * usual.window < usual.max * limit.window
    ]


class EmptyDirs(Section):
    """An emptyDir keeps its pod in place, unless these settings allow it to be lost."""

    all: Flag = Field(
        default=False,  # some hold the only copy of hours of work
        description="Every emptyDir may be lost, as with `kubectl drain --delete-emptydir-data`.",
    )
    memory: Flag = Field(
        default=False,  # they may hold a cache that is slow to fill
        description="Those with `medium: Memory` may be lost.",
    )
    injected: Flag = Field(
        default=False,  # an agent may buffer logs or uploads there
        description="Those that a webhook added, as for a service mesh, may be lost.",
    )
    max_size_limit: SizeOrOff = Field(
        default="off",  # small data may matter too
        description="Those with a `sizeLimit` up to this, such as `500Mi`, may be lost.",
    )
    matching: tuple[MountMatch, ...] = Field(
        default=(),
        description="An emptyDir may be lost if each of its mounts matches an entry, also in init containers. An "
        "empty field of an entry matches anything.",
    )

    def cover(self, volume: NodeVolume, *, owner_kind: str = "") -> bool:
        """Return whether the content of a volume may be lost, `injected` aside: only the template shows that."""
        if volume.host_path:
            return False
        if self.all or (self.memory and volume.memory) or not self.unmatched(volume, owner_kind=owner_kind):
            return True
        limit = volume.size_limit
        return self.max_size_limit != "off" and limit is not None and limit <= whole(self.max_size_limit)

    def unmatched(self, volume: NodeVolume, *, owner_kind: str) -> list[str | None]:
        """Return the mount paths that no entry of `matching` covers. None stands for a volume without known mounts."""
        paths: Sequence[str | None] = volume.mounts or (None,)
        return [
            path
            for path in paths
            if not any(pattern.matches(volume.name, path, owner_kind=owner_kind) for pattern in self.matching)
        ]


class MoveCost(Section):
    """The cost of moving a pod, relative to a stateless pod, which costs 1. The highest applicable value is used."""

    stateful_set: int = Field(
        default=4,
        ge=1,
        le=100,
        strict=True,
        description="The cost of moving a StatefulSet's pod, where an ordinary pod costs 1. Bayplan prefers the "
        "cheapest move that helps.",
    )
    claims: int = Field(
        default=3,
        ge=1,
        le=100,
        strict=True,
        description="The cost of moving a pod whose volume must be attached again. If both costs apply, the higher "
        "one counts.",
    )


class DeschedulerAnnotations(Section):
    """What the annotations `descheduler.alpha.kubernetes.io/…` of kubernetes-sigs/descheduler mean."""

    evict_lifts_rails: Flag = Field(
        default=False,
        description="Lets the annotation `descheduler.alpha.kubernetes.io/evict` override the safety checks "
        "`local-storage`, `claims` and `ready-floor`.",
    )
    no_eviction_policy: Literal["Mandatory", "Preferred"] = Field(
        default="Mandatory",
        description="Whether that project's annotation `prefer-no-eviction` blocks a move, or only adds 1 to its cost.",
    )

    def release(self, annotations: Mapping[str, str]) -> bool:
        """Return whether a pod with these annotations is exempt from the three safety checks."""
        return self.evict_lifts_rails and annotations.get(EVICT) == "true"


class Surging(Section):
    """Settings for surges, which evict a Deployment's pod only after its replacement is Ready."""

    enabled: Flag = Field(
        default=False,  # a program may assume that it runs alone
        description="Starts the new pod before the old one is evicted, wherever possible. Two copies then run for a "
        "while.",
    )
    without_probe: Flag = Field(
        default=False,
        description="Does so for any pod without a readiness probe too, although such a pod is Ready before it serves.",
    )
    argo_rollouts: Flag = Field(
        default=False,  # their single replicas would begin to move
        description="Does so for Argo Rollouts with a plain canary strategy too.",
    )

    def covers(self, kind: WorkloadKind) -> bool:
        return self.enabled and kind.surges and (self.argo_rollouts or kind is not ROLLOUT)


class ScalableOwner(Section):
    """A namespaced kind that controls pods directly and has a `scale` subresource."""

    api_version: ApiVersion = Field(
        description="The kind's API group and version.", examples=["apps.kruise.io/v1alpha1"]
    )
    kind: KindName = Field(description="The kind, as in the pods' owner references.", examples=["CloneSet"])
    resource: Name = Field(description="The kind's plural name, as in `kubectl api-resources`.", examples=["clonesets"])

    def conflicts(self) -> Iterator[Remark]:
        """Reject a kind that has the name of a built-in kind.

        The API group makes no difference, because workloads are identified by kind and name alone.
        """
        if self.kind in BUILT_IN:
            yield Remark(
                at=("kind",),
                message=f"expected a custom kind, got {self.kind}; built-in kinds: " + ", ".join(sorted(BUILT_IN)),
                about=(("kind",),),
            )


class Eviction(Section):
    """Which pods Bayplan may evict, and how often."""

    paused: Flag = Field(
        default=False,
        description="Blocks all of Bayplan's evictions, as `bayplan pause` does.",
    )
    limits: tuple[Limit, ...] = Field(
        default=DEFAULT_LIMITS,  # low, because a move takes minutes to show its effect
        description="How many pods Bayplan may evict in a given time. Plans, the rule `evenOut` and fixes that start "
        "the new pod first have their own rate limits. A limit that you make stricter here binds them too, except for "
        "consolidation.",
    )
    victims_per_node: int = Field(
        default=1,  # the next pod is chosen on fresh samples
        ge=1,
        strict=True,
        description="How many pods may leave one node in one cycle.",
    )
    min_ready_replicas: Count = Field(
        default=2,  # one may fail while another moves
        description="How many Ready replicas must remain after an eviction. This does not stop a move that starts the "
        "new pod first. `0` allows downtime for single replicas.",
    )
    min_pod_age: Seconds = Field(
        default=300.0,  # early samples are not representative
        description="How long a pod must be Ready before it may move. A destination must also be Ready for this long, "
        "or for two minutes if it is new.",
    )
    misplaced_for: Seconds | None = Field(
        default=None,  # three minutes outlast the restart of a node's agent
        description="How long a pod must break a taint, affinity or spread before it moves. If it is not set, 3 "
        "minutes, or `minPodAge` if that is shorter.",
    )
    ready_for: Seconds = Field(
        default=DEFAULT_READY_FOR,
        description="How long the new pod must be Ready before its workload loses another pod. A surge's old pod "
        "waits as long. Unless you raise this, it waits only 5 s if it has a readiness probe and `minReadyReplicas` "
        "other replicas serve.",
    )
    consecutive: int = Field(
        default=3,  # one outlier evicts nothing
        ge=1,
        strict=True,
        description="How many cycles in a row a pod must miss an objective before it moves.",
    )
    cool_down: CoolDown = Field(
        default_factory=CoolDown,
        description="The cool-down after an eviction.",
    )
    rest_after: Count = Field(
        default=5,
        description="After this many moves in a row that did not help, a rule backs off for 30 minutes. `0` means "
        "never.",
    )
    only_if_node_below: ThresholdOrOff = Field(
        default=0.3,  # about where queueing begins
        description="A missed objective counts only on a node with less spare capacity than this: `0.3` means a load "
        "above 70%. With `off`, it counts on every node.",
    )
    max_breached_share: Share = Field(
        default=0.5,
        description="If a larger share of three or more replicas misses an objective, placement is not the cause, and "
        "the rule `soft-slo` moves none.",
    )
    fall_back: Literal["next", "none"] = Field(
        default="next",  # one protected pod must not keep a node overloaded
        description="What Bayplan tries if the heaviest pod of a node cannot move: the next pod, or none.",
    )
    destination: Literal["required", "off"] = Field(
        default="required",
        description="Evicts a pod only if another node can take it. With `off`, the new pod may stay Pending or come "
        "back.",
    )
    net_gain: Literal["required", "off"] = Field(
        default="required",
        description="Moves a pod only if both nodes end up less loaded than the busier one was. With `off`, a move "
        "may only shift the overload.",
    )
    min_relief: Share = Field(
        default=0.5,  # a small pod is not evicted in place of a protected large one
        description="A move must remove this share of the node's excess load, together with the pods that can follow "
        "within an hour. A pod that uses a quarter of its node always qualifies. Needs `netGain`.",
    )
    placeholder_room: Flag = Field(
        default=False,  # a move into such capacity preempts a second pod
        description="Counts the requests of overprovisioning pods (idle, unprotected, of negative priority) as free "
        "capacity, also for `plan.keepRoom`.",
    )
    max_unusable_nodes: Share = Field(
        default=0.35,  # one node in three is an ordinary drain
        description="Evictions stop while a larger share of the nodes is cordoned, not Ready or being removed.",
    )
    max_failed_workloads: Count = Field(
        default=1,  # two failures suggest a shared cause
        description="If new pods fail to start in more workloads than this, evictions stop (`pods-not-starting`).",
    )
    evict_pods_with_claims: Flag = Field(
        default=True,  # destinations are checked for zones and attach limits
        description="Lets pods with a PersistentVolumeClaim (PVC) move, unless the volume is bound to its node.",
    )
    protected_storage_classes: tuple[str, ...] = Field(
        default=(), description="Pods with a PVC of these StorageClasses never move."
    )
    evict_pods_with_host_paths: Flag = Field(
        default=False, description="Lets pods move and leave their hostPath volumes behind."
    )
    discard_empty_dirs: EmptyDirs = Field(
        default_factory=EmptyDirs, description="The emptyDir volumes that may be lost."
    )
    like_rolling_update: Flag = Field(
        default=False,
        description="Lets a Deployment's pod surge without a readiness probe, as in its own rolling update, but with "
        "four times `readyFor`. Pods that show a sign of state are excepted.",
    )
    only_safe_moves: Flag = Field(
        default=False,  # the paper and kubernetes-sigs/descheduler evict outright
        description="Turns on the safety checks `evicts-first`, `floating-tag`, `other-version`, `node-traffic` and "
        "`local-state`. A pod without a Service then counts as a worker, and a single worker gets no second copy.",
    )
    move_cost: MoveCost = Field(default=MoveCost(), description="Which pods Bayplan prefers to move.")
    stateful_sets_for_load: Literal["always", "opt-in"] = Field(
        default="opt-in",
        description="With `opt-in`, a StatefulSet moves for load, latency or consolidation only if you annotate it "
        'with `bayplan.dev/move-for-load: "true"`. With `always`, `onlySafeMoves` lets its pods be evicted too.',
    )
    descheduler_annotations: DeschedulerAnnotations = Field(
        default=DeschedulerAnnotations(),
        description="How Bayplan reads the annotations of kubernetes-sigs/descheduler. `bayplan policy import` sets "
        "this.",
    )
    surge: Surging = Field(default=Surging(), description="Whether the new pod starts before the old one is evicted.")
    scalable_owners: tuple[ScalableOwner, ...] = Field(
        default=(),  # such a pod may be a database's primary
        description="Custom resources whose pods may move. They must be namespaced, own their pods directly, and have "
        "a `scale` subresource that Bayplan may read.",
    )
    protected_namespaces: tuple[Namespace, ...] = Field(
        default=("kube-system", "bayplan-system", "monitoring"),  # what Bayplan itself depends on
        description="Bayplan moves no pods in these namespaces, whatever `scope` says, but see `drains.enforce`.",
    )
    # A running descheduler stops at its next cycle or after 30 s, whichever is later.
    retry_for: Seconds = Field(
        default=30.0,
        description="How long Bayplan retries an eviction that a PodDisruptionBudget or a busy API server blocks. "
        "Longer values matter only for a CronJob.",
    )
    landing_timeout: Seconds = Field(
        default=600.0,  # image pulls and volumes take minutes
        gt=0,
        description="How long Bayplan waits for the new pod to be Ready before the move counts as `TimedOut`. A pod "
        "that is known to start slowly gets longer.",
    )
    max_records: int = Field(
        default=5000,  # about 10 MB in etcd, or three days at the default limits
        ge=1,
        strict=True,
        description="Evictions stop while this many EvictionRecords are needed for rate limits and cool-downs.",
    )

    @property
    def misplaced_wait(self) -> float:
        """The seconds of `misplacedFor`, or of its default."""
        return min(_MISPLACED_FOR, self.min_pod_age) if self.misplaced_for is None else self.misplaced_for

    def conflicts(self) -> Iterator[Remark]:
        """Reject duplicate limits."""
        yield from duplicate_limits(self.limits)

    def warnings(self) -> Iterator[Remark]:
        """Warn about safeguards that are disabled or that block all evictions."""
        if self.paused:
            yield Remark(at=("paused",), message="nothing is evicted while this is true", chosen=True)
        yield from limit_warnings(self.limits)
        if self.min_ready_replicas == 0:
            yield Remark(at=("minReadyReplicas",), message="with 0, a workload's only replica may be evicted")
        if self.only_safe_moves and not self.surge.enabled:
            message = "without surges, onlySafeMoves keeps every Ready pod that has not opted in"
            yield Remark(at=("surge", "enabled"), message=message, chosen=True)
        yield from self._too_many_records()

    def _too_many_records(self) -> Iterator[Remark]:
        kept = max([self.cool_down.max, *(limit.window for limit in self.limits)])
        possible = [limit.max * max(1.0, kept / limit.window) for limit in self.limits if limit.scope == "cluster"]
        if possible and min(possible) > self.max_records:
            yield Remark(
                at=("maxRecords",),
                message=f"the limits allow {min(possible):.0f} evictions in the {duration_text(kept)} that records "
                f"are kept, more than {self.max_records}: evictions may stop when that many records exist",
            )


class Steering(Section):
    """How Bayplan sends the new pod to the node that it chose."""

    by: Literal["extender", "webhook"] = Field(
        default="extender",
        description="Which component does it. The webhook filters no nodes, and reserves no capacity for plans.",
    )
    gates: Flag = Field(
        default=False,  # a gated pod waits for Bayplan
        description="Lets the webhook delay the new pod by a scheduling gate until its node is nominated. This helps "
        "above 100 nodes. Set it with the chart's own `steering.gates`.",
    )
    avoid_source: Seconds = Field(
        default=600.0,  # the replacement is bound by then, while the node is probably still loaded
        description="How long the extender keeps a workload off the node that it was evicted from, if another node is "
        "available.",
    )
    reserve_destination: Flag = Field(
        default=True,  # the paper leaves the choice to kube-scheduler
        description="Sends the new pod to the chosen node; the extender also keeps other pods off that node "
        "meanwhile. If false, kube-scheduler chooses.",
    )
    require_extender: Flag = Field(
        default=True,  # kube-scheduler alone ignores load. Plans always need a running replica.
        description="Moves a pod for load only while an extender serves its scheduler.",
    )

    def conflicts(self) -> Iterator[Remark]:
        """Reject gates without the webhook, and a webhook that would have nothing to do."""
        if self.gates and self.by != "webhook":
            yield Remark(at=("gates",), message="only the webhook sets gates: set steering.by: webhook")
        if self.by == "webhook" and not self.reserve_destination:
            yield Remark(at=("by",), message="the webhook needs steering.reserveDestination: true")

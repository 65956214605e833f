"""The `eviction` and `steering` sections: mode, budgets, replica floors, debounce and cool-down."""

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


class Limit(Section):
    """At most `max` evictions per `window` for each workload, namespace or node, or for the cluster.

    A `max` of 0 blocks all evictions.
    """

    scope: Literal["workload", "namespace", "node", "cluster"] = Field(
        description="Whether evictions are counted per workload, namespace, node or cluster.",
        examples=["cluster"],
    )
    max: Count = Field(
        description="Evictions allowed in the window, including those with an unknown outcome.", examples=[10]
    )
    window: Seconds = Field(
        gt=0, description="The rolling window, measured by the API server's clock.", examples=["10m"]
    )
    or_share: Share | None = Field(
        default=None,
        exclude_if=lambda share: share is None,
        description="Raises `max` to this share, rounded down, of the workload's replicas or of the pods in the "
        "namespace, node or cluster. Default none.",
    )

    def for_size(self, pods: int) -> "Limit":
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
        default=600.0,
        description="The first cool-down; 0s disables it. Default 10m, long enough to see whether a move helped.",
    )
    factor: Number = Field(
        default=2.0,
        ge=1,
        description="The multiplier after each move that did not help; 1 keeps it constant. Default 2.",
    )
    max: Seconds = Field(
        default=86400.0,
        description="The longest cool-down; it also caps the `moved-in-vain` rail. At least `initial`. Default 1d.",
    )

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


def tightened(limits: Sequence[Limit]) -> list[Limit]:
    """Return the limits that allow less than the default of their scope, at once or over time."""
    pairs = ((limit, _DEFAULT_OF[limit.scope]) for limit in limits)
    return [
        limit for limit, usual in pairs if limit.max < usual.max or limit.max * usual.window < usual.max * limit.window
    ]


class EmptyDirs(Section):
    """The emptyDir volumes whose content may be discarded. A volume needs to match only one of these settings."""

    all: Flag = Field(
        default=False,
        description="Every emptyDir volume, like `kubectl drain --delete-emptydir-data`. Default false: some hold the "
        "only copy of hours of work.",
    )
    memory: Flag = Field(
        default=False,
        description="Volumes with `medium: Memory`, which sidecars use for sockets and certificates. Default false: "
        "they may hold a slow-to-fill cache.",
    )
    injected: Flag = Field(
        default=False,
        description="Volumes that the pod's template lacks, because admission added them for a mesh or an agent. "
        "Default false: an agent may buffer logs or uploads there.",
    )
    max_size_limit: SizeOrOff = Field(
        default="off",
        description="Volumes with a `sizeLimit` of at most this, such as `500Mi`. Default off: small data may matter "
        "too.",
    )
    matching: tuple[MountMatch, ...] = Field(
        default=(),
        description="An emptyDir volume may be discarded if its mounts, in every container and init container, all "
        "match an entry. Default none; the preset `recommended` has a list.",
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
        default=1,
        ge=1,
        le=100,
        strict=True,
        description="The cost of moving a StatefulSet's pod, which must terminate before its replacement starts. "
        "Default 1, like any pod.",
    )
    claims: int = Field(
        default=1,
        ge=1,
        le=100,
        strict=True,
        description="The cost of moving a pod whose PersistentVolumeClaim or disk must be reattached. Default 1, like "
        "any pod.",
    )


class DeschedulerAnnotations(Section):
    """What the annotations `descheduler.alpha.kubernetes.io/…` of kubernetes-sigs/descheduler mean."""

    evict_lifts_rails: Flag = Field(
        default=False,
        description='Whether `evict: "true"` lifts `local-storage`, `claims` and `ready-floor`. Default false.',
    )
    no_eviction_policy: Literal["Mandatory", "Preferred"] = Field(
        default="Mandatory",
        description="Whether `prefer-no-eviction` is a veto, or only adds 1 to `moveCost`. Default `Mandatory`.",
    )

    def release(self, annotations: Mapping[str, str]) -> bool:
        """Return whether a pod with these annotations is exempt from the three rails."""
        return self.evict_lifts_rails and annotations.get(EVICT) == "true"


class Surging(Section):
    """Settings for surges, which evict a Deployment's pod only after its replacement is Ready."""

    enabled: Flag = Field(
        default=False,
        description="Whether a move starts the replacement first (a surge) wherever possible, even for single "
        "replicas. Needs permission to patch pods. Default: false, since a program may assume that it runs alone.",
    )
    without_probe: Flag = Field(
        default=False,
        description="Whether pods without a readiness probe or gate surge too. Default: false, since such a pod is "
        "Ready before it serves.",
    )
    argo_rollouts: Flag = Field(
        default=False,
        description="Whether Argo Rollouts with a plain canary strategy surge too. Needs `surge.fence=extended` in "
        "the chart, or the component `surge-extended`. Default: false, since their single replicas would begin to "
        "move.",
    )

    def covers(self, kind: WorkloadKind) -> bool:
        """Return whether workloads of a kind may surge."""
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
    """What the descheduler may evict, and how often."""

    mode: Literal["observe", "enforce"] = Field(
        default="observe",
        description="Whether the selected pods are evicted, or only checked and recorded. Default `observe`, so "
        "that you can review decisions first.",
    )
    paused: Flag = Field(
        default=False,
        description="Refuses every eviction, for use in incidents; evaluation, reporting and scheduling continue. "
        "Default false.",
    )
    limits: tuple[Limit, ...] = Field(
        default=DEFAULT_LIMITS,
        description="Evictions allowed per rolling window; all limits apply at once. A plain list replaces the whole "
        "default. Default limits are low, as a move takes minutes to show its effect. A stricter one also binds "
        "`evenOut`, and plans under `victimsPerWorkload: rolling-update`.",
    )
    victims_per_node: int = Field(
        default=1,
        ge=1,
        strict=True,
        description="How many pods may be evicted from a node in one cycle. Default 1, so that the next pod is chosen "
        "on fresh samples.",
    )
    min_ready_replicas: Count = Field(
        default=2,
        description="How many Ready replicas an eviction must leave; 0 allows evicting single replicas. Default 2: "
        "one may fail while another moves.",
    )
    min_pod_age: Seconds = Field(
        default=300.0,
        description="How long a pod must be Ready before it is evicted, and how long a node must be Ready to be a "
        "destination. Default 5m: early samples are not representative.",
    )
    misplaced_for: Seconds | None = Field(
        default=None,
        description="How long a pod must be misplaced, by a hard or a soft constraint, before it moves. Default: 3m, "
        "which outlasts the restart of a node's agent, or `minPodAge` if that is less.",
    )
    ready_for: Seconds = Field(
        default=30.0,
        description="How long a replacement must be Ready before its workload loses another pod. Default 30s, which "
        "catches most start-up crashes.",
    )
    consecutive: int = Field(
        default=3,
        ge=1,
        strict=True,
        description="How many evaluations in a row, `signals.step` apart, must breach an SLO before a pod is evicted. "
        "Default 3, so that one outlier evicts nothing.",
    )
    cool_down: CoolDown = Field(
        default_factory=CoolDown,
        description="The cool-down after an eviction.",
    )
    rest_after: Count = Field(
        default=0,
        description="How many of a rule's moves in a row may fail to help before the rule stops for 30 minutes. "
        "Default 0: never.",
    )
    only_if_node_below: ThresholdOrOff = Field(
        default=0.3,
        description="An SLO breach counts only on nodes with less headroom than this; elsewhere a move would not "
        "help. With `off`, it counts on all nodes, as in the paper. Default 0.3, about where queueing begins.",
    )
    max_breached_share: Share = Field(
        default=0.5,
        description="If more than this share of a workload's measured replicas (three or more) breach an SLO at once, "
        "placement is not the cause and none is evicted. 100% disables the check. Default 50%.",
    )
    fall_back: Literal["next", "none"] = Field(
        default="next",
        description="What to try if the heaviest pod is protected or has no destination: the next pod, or nothing, as "
        "in the paper. Default `next`, so that one protected pod cannot keep a node overloaded.",
    )
    destination: Literal["required", "off"] = Field(
        default="required",
        description="Whether an eviction requires a node that can take the replacement. `off` is the paper's rule. "
        "Default `required`; otherwise the pod may stay Pending or come back.",
    )
    net_gain: Literal["required", "off"] = Field(
        default="required",
        description="Whether a move must leave both nodes less loaded than the busier one was. With `off`, as in the "
        "preset `paper`, a move may just shift the overload to another node. Default `required`.",
    )
    min_relief: Share = Field(
        default=0.5,
        description="The share of a node's excess load (above 100%, or a lower limit) that a move must remove. "
        "Other pods that can be evicted within an hour count towards it. A pod using a quarter of its node always "
        "qualifies. Needs `netGain: required`; 0% disables it. Default 50%, so that a small pod is not evicted in "
        "place of a protected large one.",
    )
    placeholder_room: Flag | None = Field(
        default=None,
        description="Whether room taken by placeholders (idle, unprotected pods of negative priority) counts as free "
        "for evictions, plans and `plan.keepRoom`. Default: only for `plan.keepRoom`, where it saves moves; a move "
        "into such room would preempt a second pod.",
    )
    max_unusable_nodes: Share = Field(
        default=0.35,
        description="Evictions stop while more than this share of nodes is cordoned, not Ready or being removed. 100% "
        "disables the check. Default 35%: one node in three is an ordinary drain.",
    )
    max_failed_workloads: Count = Field(
        default=1,
        description="If replacements fail to start in more workloads than this, evictions stop until new pods start "
        "again: in their namespace, or in all if they span several. Default 1: two failures suggest a shared cause.",
    )
    evict_pods_with_claims: Flag = Field(
        default=True,
        description="Whether pods with PersistentVolumeClaims may be evicted; pods with node-bound volumes never "
        "are. Default true, as destinations are checked for zones and attach limits.",
    )
    protected_storage_classes: tuple[str, ...] = Field(
        default=(), description="Pods with claims of these classes are not evicted. Default none."
    )
    evict_pods_with_host_paths: Flag = Field(
        default=False, description="Whether pods may leave their hostPath volumes behind. Default false."
    )
    discard_empty_dirs: EmptyDirs = Field(
        default_factory=EmptyDirs,
        description="The emptyDir volumes that may be discarded; any other protects its pod from evictions and "
        "plans. Default none.",
    )
    like_rolling_update: Flag = Field(
        default=False,
        description="Whether a Deployment's pod without a sign of state may lose its emptyDirs, and surge without a "
        "readiness probe, as in its own rolling update. Default false; true in `recommended-v2`.",
    )
    move_cost: MoveCost = Field(
        default=MoveCost(),
        description="If several pods could each relieve a node, the cheapest to move is evicted. Plans minimise the "
        "total cost, which also counts against `plan.price`. Default: all pods cost the same.",
    )
    stateful_sets_for_load: Literal["always", "opt-in"] = Field(
        default="always",
        description="Whether StatefulSets' pods may always be moved for load, an SLO or consolidation, or only if "
        'annotated `bayplan.dev/move-for-load: "true"`. Default `always`, as the other rails guard their order and '
        "volumes.",
    )
    descheduler_annotations: DeschedulerAnnotations = Field(
        default=DeschedulerAnnotations(),
        description="How the annotations of kubernetes-sigs/descheduler are read; `bayplan policy import` sets this. "
        "Default: they can only protect a pod.",
    )
    surge: Surging = Field(
        default=Surging(), description="Whether the replacement starts before a pod is evicted. Default: no."
    )
    scalable_owners: tuple[ScalableOwner, ...] = Field(
        default=(),
        description="Further owner kinds whose pods may be evicted, also by plans. The descheduler needs `get` on "
        "`<resource>/scale`. Default none: such a pod may be a database's primary.",
    )
    protected_namespaces: tuple[Namespace, ...] = Field(
        default=("kube-system", "bayplan-system", "monitoring"),
        description="Pods in these namespaces are never evicted, regardless of `scope`. Default: what Bayplan itself "
        "depends on.",
    )
    retry_for: Seconds = Field(
        default=30.0,
        description="How long to retry an eviction that a PodDisruptionBudget or busy API server refused, with "
        "back-off and fresh checks; other victims proceed meanwhile. A continuously running descheduler stops "
        "retrying at its next cycle or after 30 s, whichever is later. Default 30s; an infrequent CronJob may want "
        "minutes.",
    )
    landing_timeout: Seconds = Field(
        default=600.0,
        gt=0,
        description="How long to wait for a Ready replacement before the outcome is TimedOut. Default 10m: image "
        "pulls and volumes take minutes. A pod that starts slowly gets more (docs/surge.md).",
    )
    max_records: int = Field(
        default=5000,
        ge=1,
        strict=True,
        description="Evictions stop once this many EvictionRecords exist; none is deleted while a limit or "
        "cool-down needs it. Plans that exhaust their limits all day can reach it. Default 5000: about 10 MB in "
        "etcd, or three days at the default limits.",
    )

    @property
    def misplaced_wait(self) -> float:
        """The seconds of `misplacedFor`, or of its default."""
        return min(_MISPLACED_FOR, self.min_pod_age) if self.misplaced_for is None else self.misplaced_for

    @property
    def placeholders_keep_room(self) -> bool:
        """Whether the room that placeholders hold counts towards `plan.keepRoom`."""
        return self.placeholder_room is not False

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
        yield from self._too_many_records()

    def _too_many_records(self) -> Iterator[Remark]:
        kept = max([self.cool_down.max, *(limit.window for limit in self.limits)])
        possible = [limit.max * max(1.0, kept / limit.window) for limit in self.limits if limit.scope == "cluster"]
        if possible and min(possible) > self.max_records:
            yield Remark(
                at=("maxRecords",),
                message=f"the limits allow {min(possible):.0f} evictions in the {duration_text(kept)} that records "
                f"are kept, more than {self.max_records}: evictions may stop when the ledger is full",
            )


class Steering(Section):
    """Settings that guide the replacement of an evicted pod to a better node."""

    by: Literal["extender", "webhook"] = Field(
        default="extender",
        description="What steers replacements. `webhook` needs no change to any scheduler, and serves the namespaces "
        "in `enforce`, or without that list the labelled ones; it leaves other new pods alone, and reserves no room "
        "for plans. Default `extender`.",
    )
    gates: Flag = Field(
        default=False,
        description="Whether the webhook delays a surge's replacement by a scheduling gate until it has nominated the "
        "checked node, which kube-scheduler may overlook above 100 nodes. Default false: a gated pod waits for "
        "Bayplan, and this needs the component `steering-gates`.",
    )
    avoid_source: Seconds = Field(
        default=600.0,
        description="How long the extender keeps a workload's pods off the node they were evicted from, if another "
        "is available; 0s disables it. Default 10m: long enough for the replacement to be bound, while the node is "
        "probably still loaded.",
    )
    reserve_destination: Flag = Field(
        default=False,
        description="Whether the extender sends a replacement to the node that was checked for it, and keeps other "
        "pods off that node meanwhile. No pod waits for room there. Default false: kube-scheduler chooses.",
    )
    sample_nodes: Flag = Field(
        default=False,
        description="Whether kube-scheduler may offer the extender only a sample of the nodes: 100, or its default "
        "share. A replacement or a planned pod whose node is not among them is nominated to it, which takes about a "
        "second. In the layout `base`, the chart then sets `percentageOfNodesToScore: 1`, unless consolidation is "
        "enforced. The cluster's own scheduler needs the chart's value `extender.nominate`. Default false.",
    )
    require_extender: Flag = Field(
        default=True,
        description="Whether evictions for load require a running extender replica that serves the pod's scheduler. "
        "Plans always require a running replica. Default true: kube-scheduler alone ignores load.",
    )

    def conflicts(self) -> Iterator[Remark]:
        """Reject gates without the webhook, and a webhook that would have nothing to do."""
        if self.gates and self.by != "webhook":
            yield Remark(at=("gates",), message="only the webhook sets gates: set steering.by: webhook")
        if self.by == "webhook" and not self.reserve_destination:
            yield Remark(at=("by",), message="the webhook needs steering.reserveDestination: true")

"""The `eviction` and `steering` sections: mode, budgets, replica floors, debounce and cool-down."""

from collections.abc import Iterator, Sequence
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
from policies.values.cluster import BUILT_IN
from policies.values.pods import NodeVolume
from policies.values.resources import whole


class Limit(Section):
    """At most `max` evictions per `window` for each member of the scope; 0 means none, not unlimited."""

    scope: Literal["workload", "namespace", "node", "cluster"] = Field(
        description="Whose evictions are counted: each workload's, each namespace's, each node's, or all.",
        examples=["cluster"],
    )
    max: Count = Field(
        description="Evictions allowed in the window; an eviction whose fate is unknown counts.", examples=[10]
    )
    window: Seconds = Field(
        gt=0, description="The rolling window, ending now by the API server's clock.", examples=["10m"]
    )


def duplicate_limits(limits: Sequence[Limit]) -> Iterator[Remark]:
    """Reject limits with the same scope and window. Locations are relative to the section that has `limits`."""
    seen: dict[tuple[str, float], int] = {}
    for index, limit in enumerate(limits):
        first = seen.setdefault((limit.scope, limit.window), index)
        if first != index:
            yield Remark(
                at=("limits", index),
                message=f"scope {limit.scope} with window {duration_text(limit.window)} stands in limits[{first}] "
                "already; allowed is one limit for the two together",
                about=tuple(("limits", place, key) for place in (first, index) for key in ("scope", "window")),
            )


def limit_warnings(limits: Sequence[Limit]) -> Iterator[Remark]:
    """Warn if there is no cluster-wide limit, or if a limit is 0."""
    if not any(limit.scope == "cluster" for limit in limits):
        yield Remark(
            at=("limits",), message="none for scope cluster: nothing bounds the evictions of the whole cluster"
        )
    for index, limit in enumerate(limits):
        if limit.max == 0:
            yield Remark(at=("limits", index, "max"), message=f"seen 0: no {limit.scope} allows any eviction")


class CoolDown(Section):
    """How long a (workload, node) pair rests after an eviction; grows by `factor` while moves do not help."""

    initial: Seconds = Field(
        default=600.0,
        description="The first rest. 0s: none. Default 10m: the time a moved pod needs to show whether the move "
        "helped.",
    )
    factor: Number = Field(
        default=2.0,
        ge=1,
        description="What the rest is multiplied by after each move that did not help. 1: it stays the same. Default "
        "2: a workload that no node helps is left in peace after a few tries.",
    )
    max: Seconds = Field(
        default=86400.0,
        description="The longest rest, also for a pod that was moved in vain and waits for a better chance. Not less "
        "than initial. Default 1d: what did not help for a day is tried again.",
    )

    def conflicts(self) -> Iterator[Remark]:
        """Reject a `max` shorter than `initial`."""
        if self.max < self.initial:
            yield Remark(
                at=("max",),
                message=f"seen {duration_text(self.max)}, less than initial ({duration_text(self.initial)}); allowed "
                "is initial or longer",
                about=(("max",), ("initial",)),
            )


DEFAULT_LIMITS: Final = (
    Limit(scope="workload", max=1, window=600.0),
    Limit(scope="namespace", max=5, window=600.0),
    Limit(scope="node", max=1, window=180.0),
    Limit(scope="cluster", max=10, window=600.0),
)


class EmptyDirs(Section):
    """The emptyDir volumes whose content may be lost; a volume needs to meet only one of the settings."""

    all: Flag = Field(
        default=False,
        description="Every emptyDir volume, as with `kubectl drain --delete-emptydir-data`. Default: false, since "
        "some hold the only copy of hours of work.",
    )
    memory: Flag = Field(
        default=False,
        description="Those with `medium: Memory`, which sidecars use for sockets and certificates. Default: false, "
        "since they may hold a cache that is slow to fill.",
    )
    max_size_limit: SizeOrOff = Field(
        default="off",
        description="Those with a `sizeLimit` of at most this size, such as `500Mi`; a volume without a limit is not "
        "among them. Default: off, since small data may matter too.",
    )

    def cover(self, volume: NodeVolume) -> bool:
        """Return whether the content of a volume may be lost."""
        if volume.host_path:
            return False
        if self.all or (self.memory and volume.memory):
            return True
        limit = volume.size_limit
        return self.max_size_limit != "off" and limit is not None and limit <= whole(self.max_size_limit)


class Surging(Section):
    """Starting a Deployment's replacement pod first, and evicting the old one once it is Ready."""

    enabled: Flag = Field(
        default=False,
        description="Whether pods move this way wherever they can, single replicas included. Needs the right to patch "
        "pods. Default: false, since a program may assume that it runs alone.",
    )
    without_probe: Flag = Field(
        default=False,
        description="Whether pods without a readiness probe or gate surge too. Default: false, since such a pod is "
        "Ready before it serves.",
    )


class ScalableOwner(Section):
    """A namespaced kind that controls pods directly and has a `scale` subresource."""

    api_version: ApiVersion = Field(description="Its API group and version.", examples=["apps.kruise.io/v1alpha1"])
    kind: KindName = Field(description="The kind, as the pods' owner references spell it.", examples=["CloneSet"])
    resource: Name = Field(description="Its plural name, as in `kubectl api-resources`.", examples=["clonesets"])

    def conflicts(self) -> Iterator[Remark]:
        """Refuse the names of built-in kinds, in whatever group: workloads are told apart by kind and name."""
        if self.kind in BUILT_IN:
            yield Remark(
                at=("kind",),
                message=f"seen {self.kind}, which has rules of its own; allowed is a kind that is not named like "
                "one of these: " + ", ".join(sorted(BUILT_IN)),
                about=(("kind",),),
            )


class Eviction(Section):
    """The descheduler's limits. Shipped as `observe`: everything is decided, nothing is evicted."""

    mode: Literal["observe", "enforce"] = Field(
        default="observe",
        description="Whether victims are evicted (`enforce`) or only recorded by the identical path (`observe`). "
        "Default: observe, so that an installation is read before it acts.",
    )
    paused: Flag = Field(
        default=False,
        description="Refuses every eviction while true; deciding, recording refusals and scheduling go on. Default: "
        "false; it is the switch for an incident.",
    )
    limits: tuple[Limit, ...] = Field(
        default=DEFAULT_LIMITS,
        description="Evictions allowed per rolling window; all of them hold at once. A list given here replaces all "
        "of the default. Default: 1 a workload, 5 a namespace and 10 in the cluster in 10 minutes, 1 a node in 3 "
        "minutes, because a moved pod needs minutes to show whether the move helped.",
    )
    victims_per_node: int = Field(
        default=1,
        ge=1,
        strict=True,
        description="Victims of one node in one cycle. Default 1: the next one is chosen on samples without the first.",
    )
    min_ready_replicas: Count = Field(
        default=2,
        description="Ready replicas a workload must keep after the eviction. 0 lets single replicas go. Default 2: one "
        "may fail while another moves.",
    )
    min_pod_age: Seconds = Field(
        default=300.0,
        description="How long a pod must have been Ready before it may be evicted, and a node before it is a "
        "destination. Default 5m: start-up load is not contention, a pod just moved is left alone, and the first "
        "samples of a node do not show the load that is starting there.",
    )
    ready_for: Seconds = Field(
        default=30.0,
        description="How long a replacement must have been Ready before the next pod of its workload may go. Default "
        "30s: longer than most pods that die at once take to die.",
    )
    consecutive: int = Field(
        default=3,
        ge=1,
        strict=True,
        description="Evaluations in a row, `signals.step` apart, that must all find the soft limit broken. Default "
        "3: one value far off does not evict by itself.",
    )
    cool_down: CoolDown = Field(
        default_factory=CoolDown,
        description="How long a workload is not evicted again from the node it was evicted from.",
    )
    only_if_node_below: ThresholdOrOff = Field(
        default=0.3,
        description="A broken soft limit counts only where the node's headroom is below this; on a roomier node the "
        "cause is elsewhere (a release, a backend) and no other node helps. `off`: everywhere, as in the paper. "
        "Default 0.3: well before saturation, where queueing begins to be felt.",
    )
    max_breached_share: Share = Field(
        default=0.5,
        description="When more than this share of a workload's measured replicas (of at least three) break the soft "
        "limit at once, none is evicted: it is not a placement problem. 100%: never a reason. Default 50%.",
    )
    fall_back: Literal["next", "none"] = Field(
        default="next",
        description="What is tried when the pod that takes most is protected or has no destination: the next one, or "
        "nothing, as in the paper. Default: next, so that one protected pod does not keep a node under water.",
    )
    destination: Literal["required", "off"] = Field(
        default="required",
        description="Whether a node must be known that can take the replacement. Default: required; a pod evicted "
        "without one stays Pending or returns. `off`: the paper's rule.",
    )
    net_gain: Literal["required", "off"] = Field(
        default="required",
        description="Whether the larger of the two nodes' scores must be smaller after the move. Default: required; "
        "otherwise the trouble only moves. `off`: the paper's rule.",
    )
    min_relief: Share = Field(
        default=0.5,
        description="How much of the gap between an oversubscribed node's headroom and `buoyancy.descheduleBelow` a "
        "move must close, alone or with other pods that may go within an hour. Applies only under `netGain: required`. "
        "A pod that takes a quarter of its node always counts as enough. 0%: no minimum. Default 50%: a small pod "
        "beside a protected large one stays.",
    )
    placeholder_room: Flag = Field(
        default=True,
        description="Whether room held by placeholders (idle, unprotected pods of negative priority) counts as free "
        "for evictions, plans and kept room. Default: true, as kube-scheduler preempts them.",
    )
    max_unusable_nodes: Share = Field(
        default=0.35,
        description="Nothing is evicted while more than this share of the nodes is cordoned, not Ready or about to be "
        "removed; it goes on by itself afterwards. 100%: never a reason. Default 35%: one node of three is an ordinary "
        "drain, four of ten are an upgrade or an outage.",
    )
    max_failed_workloads: Count = Field(
        default=1,
        description="Nothing is evicted once replacements have failed to start in more workloads than this, until new "
        "pods start again. Default 1: one failure is that workload's own, two suggest a registry or a webhook.",
    )
    evict_pods_with_claims: Flag = Field(
        default=True,
        description="Whether pods with PersistentVolumeClaims that can follow them may be evicted; volumes bound to a "
        "node always protect. Default: true, as the volume's zone and attach limits are part of the destination check.",
    )
    discard_empty_dirs: EmptyDirs = Field(
        default_factory=EmptyDirs,
        description="Which emptyDir volumes do not protect their pod from evictions and plans. Default: none.",
    )
    surge: Surging = Field(
        default=Surging(), description="Whether the replacement starts before a pod is evicted. Default: no."
    )
    scalable_owners: tuple[ScalableOwner, ...] = Field(
        default=(),
        description="Further kinds of owner whose pods may be evicted, singly and by plans. Their replicas are read "
        "through the `scale` subresource, for which the descheduler needs `get` on `<resource>/scale`. Default: none, "
        "since such a pod may be a database's primary.",
    )
    protected_namespaces: tuple[Namespace, ...] = Field(
        default=("kube-system", "bayplan-system", "monitoring"),
        description="Pods of these namespaces are never evicted, whatever `scope` says. Default: the cluster's own "
        "components, Bayplan and its metrics; evicting these would blind or stop the ones who decide.",
    )
    retry_for: Seconds = Field(
        default=30.0,
        description="How long one run tries an eviction again that a PodDisruptionBudget or a busy API server refused "
        "for now, with growing pauses and all checks anew; afterwards it is given up. Other victims go meanwhile. "
        "Default 30s: a loop decides again soon anyway, so it never tries longer than until its next cycle is due, or "
        "30 s; a CronJob that runs rarely may wait for minutes.",
    )
    landing_timeout: Seconds = Field(
        default=600.0,
        gt=0,
        description="How long after an eviction a Ready replacement is waited for before the outcome is TimedOut. "
        "Default 10m: image pulls and volumes take minutes, and a limit must exist.",
    )
    max_records: int = Field(
        default=5000,
        ge=1,
        strict=True,
        description="EvictionRecords kept; over it nothing is evicted, and none is forgotten before its windows and "
        "cool-downs end. Default 5000: about 10 MB in etcd, three times what the default limits allow in a day. "
        "Plans that use up their own limits all day long reach it and stop.",
    )

    def conflicts(self) -> Iterator[Remark]:
        """Refuse a limit given twice."""
        yield from duplicate_limits(self.limits)

    def warnings(self) -> Iterator[Remark]:
        """Warn about safeguards that are disabled or that block all evictions."""
        if self.paused:
            yield Remark(at=("paused",), message="seen true: nothing is evicted until it is false")
        yield from limit_warnings(self.limits)
        if self.min_ready_replicas == 0:
            yield Remark(at=("minReadyReplicas",), message="seen 0: a workload's only replica may be evicted")
        yield from self._too_many_records()

    def _too_many_records(self) -> Iterator[Remark]:
        kept = max([self.cool_down.max, *(limit.window for limit in self.limits)])
        possible = [limit.max * max(1.0, kept / limit.window) for limit in self.limits if limit.scope == "cluster"]
        if possible and min(possible) > self.max_records:
            yield Remark(
                at=("maxRecords",),
                message=f"seen {self.max_records}, but the limits allow {min(possible):.0f} evictions in the "
                f"{duration_text(kept)} that records are kept: evictions may stop for want of records",
            )


class Steering(Section):
    """Keeping a replacement off the node its predecessor was taken from."""

    avoid_source: Seconds = Field(
        default=600.0,
        description="How long the extender keeps pods of a workload off the node that one of them was evicted from, "
        "while another node is left. 0s: not at all. Default 10m: longer than a replacement takes to bind, shorter "
        "than the load of a node stays what it was.",
    )
    require_extender: Flag = Field(
        default=True,
        description="Whether evictions for load wait for a live extender replica that serves the pod's scheduler. "
        "Plans always need a live replica. Default: true; kube-scheduler alone does not see load, and may put the "
        "replacement on a node that is as busy.",
    )

"""Reads what must be current before an eviction, and builds the context in which it is checked again.

That is the cluster, from a watch or from lists, and the controls: state outside the policy that can halt evictions.

Filtered lists stand in for `get`, because they need no further rights. Siblings are found by the controller's selector:
their shared labels would miss a pending one, since binding adds zone labels. Under an attach limit all
VolumeAttachments are listed, as they cannot be selected by node. Records are listed, since a watch would add a second.

Listing the whole cluster would take seconds. So only both nodes, the pod's owners, siblings, volumes and PDBs, the
destination's pods and the recent records are read again. Everything else comes from the watch.
"""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field, replace
from functools import partial
from itertools import filterfalse
from typing import Any, Final, Protocol

from descheduler.moves.surge.obstacles import ObstacleFinder
from descheduler.records.store import RecordList, on_one_clock
from policies.eviction.checks.cluster import NO_EXTENDER, READABLE
from policies.eviction.checks.order import first_halt
from policies.eviction.checks.pod import SCOPE
from policies.eviction.context import EvictionContext, live_context
from policies.eviction.known_load import KnownLoad
from policies.model.policy import Policy
from policies.scope import excluded_namespaces, opted_in_namespaces, relies_on_enrolment
from policies.values.cluster import PODS, Cluster
from policies.values.controls import Controls
from policies.values.enrolment import SECOND_SCHEDULER
from policies.values.evictions import Candidate, EvictionRecord, Refusal, Scope, Victim
from policies.values.indexer import changed_keys
from policies.values.pods import Pod
from sources.kube import listing
from sources.kube.api import ApiError, KubeApi
from sources.kube.catching_up import LONG_LIST, catch_up
from sources.kube.enrolment import PROBED_NAMESPACES, EnrolmentReader, admission_enrols, scheduler_is_live
from sources.kube.informers import ClusterWatch
from sources.kube.leases import heartbeat_prefix, read_controls, replicas_without_reservation
from sources.kube.refreshing import RefreshTarget, refresh, with_changes
from sources.kube.steering_probe import why_unreached
from sources.kube.workloads import ScaleReader, Stores, WorkloadResolver, assemble_cluster, controller_refs
from sources.runtime import COLLECTOR, Clock

_LASTING: Final = 60.0  # seconds; longer than a restart of the extender or the API server
# Listing ten thousand pods takes seconds, so victims evicted in quick succession share one list.
_FRESH_FOR: Final = 5.0
_LONGEST_REUSE: Final = 15.0  # seconds; far less than a watch may lag


class StopTracker:
    """Remembers for how long each cluster-wide check has refused all evictions. The cycle writes, any thread reads.

    `lasting` has the refusals that have held for a minute. A shorter stop is not worth undoing any work for.
    `unreached` is why the last probe of the steering webhook failed.
    """

    def __init__(self) -> None:
        self.lasting: tuple[Refusal, ...] = ()
        self.unreached: str | None = None
        self._since: dict[str, float] = {}

    def note(self, stops: Iterable[Refusal], *, at: float) -> None:
        """Take the stops that hold at `at` (monotonic seconds)."""
        holding = {stop.check: stop for stop in stops}
        self._since = {check: self._since.get(check, at) for check in holding}
        self.lasting = tuple(stop for check, stop in holding.items() if at - self._since[check] >= _LASTING)


@dataclass(frozen=True, slots=True, kw_only=True)
class ControlsReader:
    """Reads the `Controls`, such as a pause, from the Leases in Bayplan's namespace. Nothing is cached.

    `rejection` returns why the newest policy was rejected, if it was. `schedulers` returns the schedulers that live
    extender replicas serve, for a caller that tracks the replicas itself, as plans do.
    """

    api: KubeApi
    namespace: str
    clock: Clock
    rejection: Callable[[], str | None] = lambda: None
    schedulers: Callable[[], frozenset[str] | None] | None = None
    stops: StopTracker = field(default_factory=StopTracker)

    def read(self, policy: Policy) -> Controls:
        """Return the controls as they are now."""
        controls = read_controls(
            self.api,
            self.namespace,
            schedulers=policy.scope.scheduler_names,
            now=self.clock.now(),
            prefix=heartbeat_prefix(policy),
        )
        served = controls.schedulers if self.schedulers is None else self.schedulers()
        if served and policy.steers_by_webhook and (unreached := self.stops.unreached):
            controls = replace(controls, unreached=unreached)
            served = frozenset()
        return replace(controls, schedulers=served, rejection=self.rejection(), lasting_stops=self.stops.lasting)

    def probe_webhook(self, cluster: Cluster, policy: Policy) -> None:
        """Test whether the API server reaches the steering webhook, which no heartbeat shows. `read` then tells."""
        excluded = excluded_namespaces(policy, self.namespace)
        why = None
        covered = filter(policy.scope.namespaces.cover, opted_in_namespaces(cluster, policy))
        for namespace in [name for name in covered if name not in excluded][:PROBED_NAMESPACES]:
            if (why := why_unreached(self.api, namespace)) is None:
                break
        self.stops.unreached = why

    def check(self, candidate: Candidate, policy: Policy) -> Refusal | None:
        """Return why the current controls forbid this eviction, or None. Called right before the eviction call."""
        pod = candidate.pod
        steered = not policy.serves_every_scheduler(candidate.rule)
        if not policy.acts_in(pod.namespace):  # whatever the safety checks have said
            return Refusal(SCOPE, policy.why_observing(pod.namespace))
        enrolled = frozenset({pod.namespace} if steered and relies_on_enrolment(pod, policy) else ())
        cluster = Cluster(now=0.0, enrolled=enrolled)
        context = live_context(
            cluster,
            policy,
            observing=False,
            controls=self.read(policy),
            own_namespace=self.namespace,
            records=(),  # they have just been checked, and only the controls are asked here
            load=KnownLoad(),
            lookups=None,
        )
        if (halt := first_halt(candidate, context)) is not None:
            return halt
        if policy.steers_by_webhook and candidate.needs_extender and policy.steering.require_extender:
            why = why_unreached(self.api, pod.namespace)
            return None if why is None else Refusal(NO_EXTENDER, why)
        return self._check_enrolment(pod.namespace) if enrolled else None

    def confirm(self, record: EvictionRecord, policy: Policy) -> Refusal | None:
        """Refuse an eviction whose reservation the webhook would not follow, as nothing else steers its replacement."""
        if not policy.steers_by_webhook or record.reserved_for is None:
            return None
        behind = replicas_without_reservation(self.api, self.namespace, record.name, now=self.clock.now())
        why = f"{behind[0]} has not acknowledged the move" if behind else why_unreached(self.api, record.namespace)
        return None if why is None else Refusal(NO_EXTENDER, why)

    def _check_enrolment(self, namespace: str) -> Refusal | None:
        try:
            # Evictions stop before enrolment gives up on a standby.
            if not scheduler_is_live(self.api, self.namespace, now=self.clock.now(), grace=5.0):
                return Refusal(SCOPE, f"{SECOND_SCHEDULER} does not renew its Lease")
            if not admission_enrols(self.api, namespace):
                return Refusal(SCOPE, f"admission no longer enrols the pods of {namespace}")
        except ApiError as error:
            return Refusal(READABLE, f"enrolment could not be checked: {error}")
        return None


class ClusterSource(Protocol):
    """Provides cluster snapshots, from a watch or from list requests. A read that fails raises `ApiError`."""

    def snapshot(self) -> Cluster:
        """Return a cluster snapshot. Its `unreadable` lists the object kinds that could not be read."""
        ...

    def fresh(self, victim: Victim) -> Cluster:
        """Return the cluster after rereading every object that could forbid this victim's eviction."""
        ...


@dataclass(slots=True)
class WatchedClusters:
    """Cluster snapshots from a watch. That can stall for a minute, so objects are reread before an eviction."""

    watch: ClusterWatch

    def snapshot(self) -> Cluster:
        return self.watch.snapshot()

    def fresh(self, victim: Victim) -> Cluster:
        return self.watch.refreshed(_target(victim))


def _target(victim: Victim) -> RefreshTarget:
    return RefreshTarget(pod=victim.candidate.pod, workload=victim.candidate.workload, destination=victim.destination)


@dataclass(slots=True)
class ListedClusters:
    """Cluster snapshots from list requests.

    In a large cluster the pods are listed once, and only their changes are read afterwards.
    """

    api: KubeApi
    clock: Clock
    _last: tuple[float, Cluster] | None = field(default=None, init=False)
    _listed_at: float | None = field(default=None, init=False)  # when `_last` was complete, if `_stores` are its
    _stores: Stores = field(default_factory=dict, init=False)
    _resolver: WorkloadResolver = field(default_factory=WorkloadResolver, init=False)
    _pods: listing.DecodedList[Pod] | None = field(default=None, init=False)
    _kinds: tuple[listing.WatchedKind[Any], ...] = field(
        default_factory=lambda: tuple(map(listing.remembering, listing.DESCHEDULER_KINDS)), init=False
    )

    def snapshot(self) -> Cluster:
        """List the cluster. A later call is in no hurry, so it lists the pods again only if they fit on one page."""
        self._listed_at = None
        return self._caught_up(listing.PODS.page) or self._list()

    def _list(self) -> Cluster:
        lists = listing.list_kinds(self.api, self._kinds)
        self._pods = lists.listed.get(PODS)
        return self._assemble(lists)

    def _assemble(self, lists: listing.ClusterLists) -> Cluster:
        """In a large cluster, take over the indexes of the last lists."""
        if not self._is_large():
            return lists.cluster()
        stores: dict[str, Mapping[str, Any]] = {}
        for kind, decoded in lists.listed.items():
            known = self._stores.get(kind, {})
            read = {key: decoded.values[key] for key in changed_keys(decoded.values, known)} if known else {}
            gone = dict.fromkeys(filterfalse(decoded.values.__contains__, known))
            stores[kind] = with_changes(known or decoded.values, {**gone, **read})
        self._stores = stores
        skipped = {kind: decoded.skipped for kind, decoded in lists.listed.items()}
        return assemble_cluster(
            stores, now=lists.now, unreadable=lists.unreadable, skipped=skipped, resolver=self._resolver
        )

    def _is_large(self) -> bool:
        return self._pods is not None and len(self._pods.values) >= LONG_LIST

    def fresh(self, _victim: Victim) -> Cluster:
        """Read the cluster again before an eviction.

        A result of this method is reused for a few seconds. Results of `snapshot` are never reused. Where
        listing takes those seconds itself, it serves for as long again, with the objects of each eviction read anew.
        """
        began = self.clock.monotonic()
        if self._last is not None:
            (at, last) = self._last
            ended = self._listed_at
            if began - at < _FRESH_FOR:
                return last
            if ended is not None and self._is_large() and began - ended < min(ended - at, _LONGEST_REUSE):
                read = refresh(self.api, self._stores, _target(_victim))
                now = last.now + began - ended
                return assemble_cluster(
                    read.stores, now=now, unreadable=last.unreadable, skipped=read.skipped, resolver=self._resolver
                )
        with COLLECTOR.paused():
            self._last = began, self._caught_up(LONG_LIST) or self._list()
        self._listed_at = self.clock.monotonic()
        return self._last[1]

    def _caught_up(self, least: int) -> Cluster | None:
        """Apply the pod changes since the last list, then list all other objects. Return None if that fails.

        The other objects are listed last so that they are as fresh as possible. Below `least` pods this also returns
        None, and the caller lists everything.
        """
        if self._pods is None or len(self._pods.values) < least:
            return None
        self._pods = catch_up(self.api, listing.PODS, self._pods)
        if self._pods is None:
            return None
        others = listing.list_kinds(self.api, (kind for kind in self._kinds if kind.name != PODS))
        return self._assemble(replace(others, listed={**others.listed, PODS: self._pods}))


@dataclass(frozen=True, slots=True)
class ContextReader:
    """Rereads the cluster and the controls for the last check of a pod, whether a rule or a plan moves it.

    `scales` reads the pod's owner of a kind in `eviction.scalableOwners`, for a source that does not.
    """

    clusters: ClusterSource
    controls: ControlsReader
    scales: ScaleReader | None = None

    def reread(
        self, victim: Victim, record_list: RecordList, policy: Policy, load: KnownLoad, *, observing: bool = False
    ) -> EvictionContext | Refusal:
        """Return the current context of a victim's eviction, or a refusal if the cluster cannot be read."""
        controls = self.controls
        try:
            cluster = self.clusters.fresh(victim)
        except ApiError as error:
            return Refusal(READABLE, f"the cluster could not be read again: {error}", Scope.CLUSTER)
        if self.scales is not None:
            cluster = self.scales.add_to(cluster, policy, only=controller_refs(victim.candidate.pod), fresh=True)
        if policy.enrols:
            cluster = EnrolmentReader(controls.api, controls.namespace, controls.clock).add_to(cluster, policy)
        cluster, record_list = on_one_clock(cluster, record_list)
        context = live_context(
            cluster,
            policy,
            own_namespace=controls.namespace,
            observing=observing,
            controls=controls.read(policy),
            records=record_list.records,
            load=load,
            lookups=None,  # `SurgeRunner.prepare` asks anew before a surge starts
        )
        # A pod that has opted in is evicted first only if no passing error keeps it from surging.
        obstacles = ObstacleFinder(controls.api, clock=controls.clock, namespace=controls.namespace)
        patching = not observing and policy.acts_in(victim.candidate.pod.namespace)
        return replace(context, surge_obstacle=partial(obstacles.find, patching=patching))

"""The input of every rail: the indexed cluster and ledger, the policy, and the victims chosen so far."""

from collections.abc import Callable, Collection, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, fields, replace
from functools import cached_property
from itertools import filterfalse
from typing import Any, Protocol

from policies.buoyancy.expected_use import ExpectedUse
from policies.eviction.known_load import KnownLoad, Samples
from policies.feasibility.node_filters import ignored_resources
from policies.feasibility.occupancy import Occupancy
from policies.feasibility.replacement import Replacements
from policies.model.eviction import Limit
from policies.model.policy import Policy
from policies.scope import PodScope, left_out_nodes, service_of
from policies.values.cluster import Cluster, Workload, WorkloadRef
from policies.values.controls import Controls
from policies.values.evictions import Action, Candidate, EvictionRecord, RecordState, Refusal, Urgency, Victim
from policies.values.index import ClusterIndex
from policies.values.pods import Pod
from policies.values.recent_cpu import RecentCpu
from policies.values.scale_ups import AutoscalerWait
from policies.values.sightings import Sightings
from policies.values.signals import NodeStanding
from policies.values.surges import Autoscaler
from policies.values.tolerances import NO_TOLERANCES, Tolerances


class VictimIndex:
    """Lookups into the victims of a cycle, so that a rail does not take longer with each victim."""

    def __init__(self, victims: tuple[Victim, ...], cluster: Cluster) -> None:
        self.victims = victims
        self.cluster = cluster

    @cached_property
    def uids(self) -> frozenset[str]:
        """The UIDs of the victims' pods."""
        return frozenset(victim.candidate.pod.uid for victim in self.victims)

    def of_workload(self, ref: WorkloadRef | None) -> list[Victim]:
        """Return the victims of a workload, in order."""
        namesakes = self._by_name.get(None if ref is None else ref.name, ())
        return [victim for victim in namesakes if self._ref(victim) == ref]

    @cached_property
    def _by_name(self) -> Mapping[str | None, list[Victim]]:
        found: dict[str | None, list[Victim]] = {}
        for victim in self.victims:
            ref = self._ref(victim)
            found.setdefault(None if ref is None else ref.name, []).append(victim)
        return found

    def _ref(self, victim: Victim) -> WorkloadRef | None:
        return victim.candidate.workload or self.cluster.workload_of.get(victim.candidate.pod.uid)


_USUAL_NAMESPACE = "bayplan-system"
_EMPTY_INDEX = ClusterIndex(Cluster(now=0.0), ())
_NO_VICTIMS = VictimIndex((), _EMPTY_INDEX.cluster)


@dataclass(frozen=True, slots=True, kw_only=True)
class EvictionContext:
    """The state against which a candidate is checked. Build it with `live_context` or `preview_context`.

    `records` is the whole ledger, including refused and observed evictions. `victims` are the pods already chosen in
    this cycle, which count as if they had a record. `proposed` holds the UIDs of all candidates in the cycle.

    If `observing` is set, evictions that were only observed in earlier runs count too. If `hypothetical` is set as
    well, other schedulers' pods are treated as if they were in scope.

    `own_namespace` is the namespace that Bayplan runs in. `section` is the policy section to name in refusal messages:
    `eviction`, or `plan.eviction` for plans. `per_workload` is how many evictions of one workload may be in flight at
    once. Only plans may allow more than one. `purpose` names the plan's purpose, and `for_rule` the rule that asked for
    a relief plan. `single_limits` keeps `eviction.limits` where the policy has those of plans in their place.

    `measured` holds the nodes known to have metrics. Fargate, virtual-kubelet and Windows nodes are ignored unless they
    are among these nodes. `controls` says whether evictions are paused, which extenders are live and whether the newest
    policy was rejected. `idle` names the workloads (`namespace/name`) that use almost no CPU. `surge_obstacle` looks
    for obstacles to a surge that are not visible in a snapshot. It is called only for pods that would otherwise be
    chosen, as is `autoscaler_of`. `beside_plan` narrows a candidate's destinations to those that the running plan
    leaves it.
    """

    cluster: Cluster
    policy: Policy
    observing: bool
    records: tuple[EvictionRecord, ...] = ()
    victims: tuple[Victim, ...] = ()
    proposed: frozenset[str] = frozenset()
    own_namespace: str = _USUAL_NAMESPACE
    section: str = "eviction"
    per_workload: float = 1
    purpose: str = ""
    for_rule: str = ""
    unheld: bool = False  # whether the plan is for pods whose room no extender holds
    single_limits: tuple[Limit, ...] = ()
    hypothetical: bool = False
    controls: Controls = field(default_factory=Controls)
    measured: Container[str] = field(default=(), repr=False, compare=False)
    standings: Mapping[str, NodeStanding] = field(default_factory=dict, repr=False, compare=False)
    sightings: Sightings | None = None  # None if nothing is known of earlier cycles, so that nothing waits
    idle: frozenset[str] = frozenset()
    heating: frozenset[str] = frozenset()  # overloaded nodes whose debounce has yet to pass
    expected: ExpectedUse = field(default_factory=ExpectedUse, repr=False, compare=False)
    surge_obstacle: Callable[[Pod], str | None] = field(default=lambda _: None, repr=False, compare=False)
    autoscaler_of: Callable[[WorkloadRef], Autoscaler | None] = field(default=lambda _: None, repr=False, compare=False)
    beside_plan: Callable[[Candidate, Sequence[str]], Sequence[str] | Refusal] | None = field(
        default=None, repr=False, compare=False
    )
    troubled: Collection[str] = ()  # nodes with a sustained overload
    samples: Samples = field(default_factory=Samples, repr=False, compare=False)
    has_ledger: bool = True
    autoscaler_waits: Mapping[str, AutoscalerWait] = field(default_factory=dict)  # for plans, by pending pod
    tolerances: Tolerances = field(default=NO_TOLERANCES, repr=False, compare=False)
    view: ClusterIndex = field(default=_EMPTY_INDEX, repr=False, compare=False)
    chosen: VictimIndex = field(default=_NO_VICTIMS, repr=False, compare=False)

    def __post_init__(self) -> None:
        """Rebuild the indexes, unless they were built from the same cluster, records and victims."""
        if self.chosen.victims is not self.victims or self.chosen.cluster is not self.cluster:
            object.__setattr__(self, "chosen", VictimIndex(self.victims, self.cluster))
        if not self.view.shows(self.cluster, self.records):
            left_out = left_out_nodes(self.cluster.nodes, self.policy, measured=self.measured)
            object.__setattr__(self, "view", ClusterIndex(self.cluster, self.records, left_out=left_out))

    @property
    def now(self) -> float:
        """The current time in Unix seconds by the API server's clock, which records use too."""
        return self.cluster.now

    @property
    def scope(self) -> PodScope:
        """The pods that may move. While observing, every namespace is taken to be in `enforce`."""
        policy = self.policy
        own = self.own_namespace
        observing = self.observing
        # The memo keeps the policy, so that no other can get its id.
        key = PodScope, id(policy), own, observing
        return self.view.memo(key, lambda: (policy, PodScope.under(policy, own, self.cluster, observing=observing)))[1]

    @property
    def kept_records(self) -> Sequence[EvictionRecord]:
        """The records that count against `eviction.maxRecords`. Under `enforce`, no observed one stops a real move."""
        if self.observing or self.policy.enforce is None:
            return self.records
        return self.view.records.where(_is_real)

    def plus(self, victim: Victim) -> "EvictionContext":
        """Return the context with one more victim."""
        return replace(self, victims=(*self.victims, victim))

    def with_load(self, load: KnownLoad) -> "EvictionContext":
        """Return the context under newer measurements."""
        return replace(self, **_fields_of(load))

    def with_recent_cpu(self, recent_cpu: Mapping[str, RecentCpu]) -> "EvictionContext":
        """Return the context with these measurements of workers in place of its own."""
        return replace(self, samples=replace(self.samples, recent_cpu=recent_cpu))

    def new_occupancy(self) -> Occupancy:
        """Return a working copy of what occupies each node, without the resources that kube-scheduler ignores."""
        scheduler = self.policy.scheduler
        ignored = self.view.memo((ignored_resources, id(scheduler)), lambda: ignored_resources(self.cluster, scheduler))
        return Occupancy(self.view, ignored=ignored)

    @property
    def replacements(self) -> Replacements:
        """Predicts the pod that would replace an evicted pod. It is that new pod which must fit on a destination."""
        scheduler = self.policy.scheduler
        return self.view.memo((Replacements, id(scheduler)), lambda: Replacements(self.cluster, scheduler))

    def ref(self, candidate: Candidate) -> WorkloadRef | None:
        """Return a reference to the candidate's workload, or None for a bare pod or an unknown workload."""
        return candidate.workload or self.cluster.workload_of.get(candidate.pod.uid)

    def urgency(self, candidate: Candidate) -> Urgency:
        """Return the urgency of the plan that a candidate is checked for, or else that of its rule."""
        return self.policy.urgency_of(self.purpose or candidate.rule)

    def is_steered(self, pod: Pod) -> bool:
        """Return whether a live extender or webhook would steer the pod's replacement."""
        scheduler = self.scope.steered_scheduler(pod)
        return scheduler in self.policy.scope.scheduler_names and scheduler in (self.controls.schedulers or ())

    def is_reserved(self, pod: Pod) -> bool:
        """Return whether the pod's replacement would be sent to the destination of its move."""
        return self.policy.steering.reserve_destination and self.is_steered(pod)

    def workload(self, candidate: Candidate) -> Workload | None:
        """Return the candidate's workload, or None if it is not in the snapshot."""
        ref = self.ref(candidate)
        return None if ref is None else self.cluster.workloads.get(ref)

    def siblings(self, candidate: Candidate) -> tuple[Pod, ...]:
        """Return the other live pods of the candidate's workload, victims excluded."""
        pods = self.view.pods_in(self.ref(candidate)) if self.ref(candidate) else ()
        return tuple(self._others(pods, candidate))

    def own_limit(self, pod: Pod) -> float:
        """Return the CPU use of a node up to which a pod meets its objective; infinity if it has no limit."""
        return self.tolerances.own_limit(service_of(pod, self.tolerances))

    def ready_siblings(self, candidate: Candidate) -> int:
        """Count the workload's other pods that are Ready and not terminating.

        The time this takes does not grow with the size of the workload.
        """
        ready = self.view.ready_in(self.ref(candidate)) if self.ref(candidate) else frozenset()
        # Another thread may be about to evict the pod of a record that it has just written.
        since = self.now - self.policy.eviction.landing_timeout
        recent = (one for one in self.view.workload_records(self.ref(candidate)) if one.at > since and not one.surge)
        leaving = {one.pod_uid for one in recent if one.state is RecordState.INTENT}
        return len(ready) - len(ready & self.chosen.uids | ready & {candidate.pod.uid, *leaving})

    def unready_siblings(self, candidate: Candidate) -> Iterator[Pod]:
        """Yield the workload's other pods that are neither Ready nor terminating."""
        pods = self.view.unready_of.get(self.ref(candidate), ()) if self.ref(candidate) else ()
        return self._others(pods, candidate)

    def _others(self, pods: Iterable[Pod], candidate: Candidate) -> Iterator[Pod]:
        return (pod for pod in pods if pod.uid != candidate.pod.uid and pod.uid not in self.chosen.uids)

    def counts(self, record: EvictionRecord) -> bool:
        """Return whether a record counts against the eviction limits.

        Real evictions always count. Evictions that were only observed count only in observe mode.
        """
        if record.hypothetical and not self.hypothetical:
            return False
        observed = self.observing and record.state is RecordState.OBSERVED
        return record.counts or (observed and record.action is not Action.CLEAN_UP)

    def counts_as_clean_up(self, record: EvictionRecord) -> bool:
        """Return whether a record counts as a clean-up. Clean-ups are counted apart, so that they delay no move."""
        observed = self.observing and record.state is RecordState.OBSERVED
        return (record.happened or observed) and record.action is Action.CLEAN_UP

    def uses_limits(self, record: EvictionRecord) -> bool:
        """Return whether a record counts against the rolling limits. A surge counts even if it was undone."""
        return record.uses_limits or self.counts(record)

    def unrecorded_victims(self) -> tuple[Victim, ...]:
        """Return this cycle's victims that have no record yet, so that no victim is counted twice."""
        return tuple(filterfalse(self.is_recorded, self.victims))

    def is_recorded(self, victim: Victim) -> bool:
        """Return whether a victim already has a record that counts against the limits."""
        records = self.view.pod_records(victim.candidate.pod.uid)
        return any(self.counts(record) or self.counts_as_clean_up(record) for record in records)


def _is_real(record: EvictionRecord) -> bool:
    return record.state is not RecordState.OBSERVED


class SurgeLookups(Protocol):
    """Asks the API server for what a snapshot does not show about a surge."""

    def obstacle(self, pod: Pod, /) -> str | None:
        """Return why a pod cannot surge, or None if it can."""
        ...

    def find_autoscaler(self, ref: WorkloadRef, /) -> Autoscaler | None:
        """Return a workload's autoscaler, if it has one."""
        ...


def live_context(  # noqa: PLR0913  # none has a default, so that none can be forgotten
    cluster: Cluster,
    policy: Policy,
    *,
    own_namespace: str,
    observing: bool,
    controls: Controls | None,
    records: tuple[EvictionRecord, ...] | None,
    load: KnownLoad,
    lookups: SurgeLookups | None,
) -> EvictionContext:
    """Return the context of a service that may act. An input of None was not read, and refuses Bayplan's own moves."""
    return EvictionContext(
        cluster=cluster,
        policy=policy,
        own_namespace=own_namespace,
        observing=observing,
        controls=controls or Controls(unreadable="they were not asked for"),
        records=records or (),
        has_ledger=records is not None,
        surge_obstacle=lookups.obstacle if lookups else lambda _: "the objects around the pod were not read",
        autoscaler_of=lookups.find_autoscaler if lookups else lambda _: None,
        **_fields_of(load),
    )


def preview_context(  # noqa: PLR0913  # all but two by keyword
    cluster: Cluster,
    policy: Policy,
    *,
    observing: bool,
    own_namespace: str = _USUAL_NAMESPACE,
    records: tuple[EvictionRecord, ...] = (),
    load: KnownLoad | None = None,
    hypothetical: bool = False,
) -> EvictionContext:
    """Return the context of a question on which nothing acts. Whatever is not given is taken to allow a move."""
    return EvictionContext(
        cluster=cluster,
        policy=policy,
        own_namespace=own_namespace,
        observing=observing,
        records=records,
        hypothetical=hypothetical,
        **_fields_of(load or KnownLoad()),
    )


def _fields_of(load: KnownLoad) -> dict[str, Any]:
    return {one.name: getattr(load, one.name) for one in fields(load)}

"""The input of every safety check: the indexed cluster and records, the policy, and the victims chosen so far."""

from collections.abc import Callable, Collection, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, fields, replace
from functools import cached_property
from itertools import filterfalse
from typing import Any, Final, Protocol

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
from policies.values.messages import CheckCause, with_cause
from policies.values.pods import Pod
from policies.values.recent_cpu import RecentCpu
from policies.values.scale_ups import AutoscalerWait
from policies.values.sightings import Sightings
from policies.values.signals import NodeStanding
from policies.values.surges import Autoscaler
from policies.values.tolerances import NO_TOLERANCES, Tolerances

_NOT_READ: Final = with_cause("the objects around the pod were not read", CheckCause.API_ERROR)


class VictimIndex:
    """Lookups into the victims of a cycle, so that a safety check does not take longer with each victim."""

    def __init__(self, victims: tuple[Victim, ...], cluster: Cluster) -> None:
        self.victims = victims
        self.cluster = cluster

    @cached_property
    def uids(self) -> frozenset[str]:
        return frozenset(victim.candidate.pod.uid for victim in self.victims)

    def of_workload(self, ref: WorkloadRef | None) -> list[Victim]:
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

    A context never changes. Choosing a victim makes a new one, with `plus`.
    """

    # --- The cluster and the policy ---

    cluster: Cluster
    policy: Policy
    # Whether evictions are only reported. Those that earlier cycles reported then count as if they had happened.
    observing: bool
    # Whether other schedulers' pods are treated as if they were in scope. This is set only while observing.
    hypothetical: bool = False
    # The namespace that Bayplan runs in.
    own_namespace: str = _USUAL_NAMESPACE
    # Whether evictions are paused, which extenders are live, and whether the newest policy was rejected.
    controls: Controls = field(default_factory=Controls)

    # --- What happened earlier, and what this cycle has decided so far ---

    # The records of all evictions, including those that were refused or only observed.
    records: tuple[EvictionRecord, ...] = ()
    # False if the records were not read. An empty `records` then does not mean that nothing was evicted.
    has_records: bool = True
    # Since when earlier cycles have seen each problem. None if nothing is known of them, so that nothing waits.
    sightings: Sightings | None = None
    # The UIDs of all candidates in this cycle.
    proposed: frozenset[str] = frozenset()
    # The pods already chosen in this cycle. They count as if they had a record.
    victims: tuple[Victim, ...] = ()

    # --- The measured load. These are the fields of `KnownLoad`, and `with_load` replaces them together. ---

    # The nodes known to have metrics. Fargate, virtual-kubelet and Windows nodes are ignored unless they are here.
    measured: Container[str] = field(default=(), repr=False, compare=False)
    # The newest scores of each node, by its name.
    standings: Mapping[str, NodeStanding] = field(default_factory=dict, repr=False, compare=False)
    # The nodes that have stayed saturated, and have not recovered yet.
    recovering: Collection[str] = ()
    # The nodes that are saturated, but not yet for long enough for a rule to act.
    newly_saturated: frozenset[str] = frozenset()
    # The workloads (`namespace/name`) that use almost no CPU.
    idle: frozenset[str] = frozenset()
    # What the pods of each workload are expected to use.
    expected: ExpectedUse = field(default_factory=ExpectedUse, repr=False, compare=False)
    # The measurements behind the scores. They tell which pods' load a score already includes.
    samples: Samples = field(default_factory=Samples, repr=False, compare=False)
    # How much CPU use on a node each service tolerates, and which nodes are suspected of being slow.
    tolerances: Tolerances = field(default=NO_TOLERANCES, repr=False, compare=False)

    # --- Questions that a snapshot cannot answer. They are asked only about pods that would otherwise be chosen. ---

    # Returns why a pod cannot surge, or None if it can.
    surge_obstacle: Callable[[Pod], str | None] = field(default=lambda _: None, repr=False, compare=False)
    # Returns a workload's autoscaler, if it has one.
    autoscaler_of: Callable[[WorkloadRef], Autoscaler | None] = field(default=lambda _: None, repr=False, compare=False)

    # --- For a single move while a plan runs ---

    # Narrows a candidate's destinations to those that the running plan leaves it.
    beside_plan: Callable[[Candidate, Sequence[str]], Sequence[str] | Refusal] | None = field(
        default=None, repr=False, compare=False
    )

    # --- For the moves of a plan. The defaults are those of a single move. ---

    # The plan's purpose, such as consolidation.
    purpose: str = ""
    # The rule that asked for the plan, if the plan is to relieve a node.
    for_rule: str = ""
    kept_settings: frozenset[str] = frozenset()  # the fields of `eviction` that hold in a plan too
    # The policy section to name in a refusal: `eviction`, or `plan.eviction` for plans.
    section: str = "eviction"
    # How many evictions of one workload may be in flight at once. Only plans may allow more than one.
    per_workload: float = 1
    # For a plan, `policy` has the limits of plans in place of `eviction.limits`. This keeps the original ones.
    single_limits: tuple[Limit, ...] = ()
    # Whether the plan is for pending pods whose room no extender holds, so that another pod could take it.
    unreserved: bool = False
    # Each pending pod's wait for the node autoscaler.
    autoscaler_waits: Mapping[str, AutoscalerWait] = field(default_factory=dict)

    # --- Indexes. `__post_init__` builds them, and a copy of the context reuses them while they are still valid. ---

    # Lookups into `cluster` and `records`.
    view: ClusterIndex = field(default=_EMPTY_INDEX, repr=False, compare=False)
    # Lookups into `victims`.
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
        own_namespace = self.own_namespace
        observing = self.observing
        # The key has the policy's id, which Python reuses once an object is freed. So the memo holds on to the policy
        # too, or else a new policy could be given the scope of an old one.
        key = (PodScope, id(policy), own_namespace, observing)
        _, scope = self.view.memo(
            key, lambda: (policy, PodScope.under(policy, own_namespace, self.cluster, observing=observing))
        )
        return scope

    @property
    def kept_records(self) -> Sequence[EvictionRecord]:
        """The records that count against `eviction.maxRecords`. No observed one stops a real move."""
        if self.observing:
            return self.records
        return self.view.records.where(_is_real)

    def plus(self, victim: Victim) -> EvictionContext:
        """Return the context with one more victim."""
        return replace(self, victims=(*self.victims, victim))

    def with_load(self, load: KnownLoad) -> EvictionContext:
        return replace(self, **_fields_of(load))

    def with_recent_cpu(self, recent_cpu: Mapping[str, RecentCpu]) -> EvictionContext:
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
        ref = self.ref(candidate)
        return None if ref is None else self.cluster.workloads.get(ref)

    def siblings(self, candidate: Candidate) -> tuple[Pod, ...]:
        """Return the other live pods of the candidate's workload, victims excluded."""
        pods = self.view.pods_in(self.ref(candidate)) if self.ref(candidate) else ()
        return tuple(self._others(pods, candidate))

    def section_of(self, setting: str) -> str:
        """Return the section of the policy from which a field of `eviction` has its value."""
        return "eviction" if setting in self.kept_settings else self.section

    def own_limit(self, pod: Pod) -> float:
        """Return the CPU use of a node up to which a pod meets its objective; infinity if it has no limit."""
        return self.tolerances.own_limit(service_of(pod, self.tolerances))

    def ready_siblings(self, candidate: Candidate) -> int:
        """Count the workload's other pods that are Ready and not terminating.

        The time this takes does not grow with the size of the workload.
        """
        ref = self.ref(candidate)
        ready = self.view.ready_in(ref) if ref else frozenset()
        # A record is written just before its eviction. Another thread may be between the two, so that its pod still
        # looks Ready. Counting that pod could let both threads evict the workload's last two replicas.
        since = self.now - self.policy.eviction.landing_timeout
        recent = (record for record in self.view.workload_records(ref) if record.at > since and not record.surge)
        about_to_go = {record.pod_uid for record in recent if record.state is RecordState.INTENT}
        leaving = (ready & self.chosen.uids) | (ready & {candidate.pod.uid, *about_to_go})
        return len(ready) - len(leaving)

    def unready_siblings(self, candidate: Candidate) -> Iterator[Pod]:
        """Yield the workload's other pods that are neither Ready nor terminating."""
        pods = self.view.unready_of.get(self.ref(candidate), ()) if self.ref(candidate) else ()
        return self._others(pods, candidate)

    def _others(self, pods: Iterable[Pod], candidate: Candidate) -> Iterator[Pod]:
        return (pod for pod in pods if pod.uid != candidate.pod.uid and pod.uid not in self.chosen.uids)

    def counts(self, record: EvictionRecord) -> bool:
        """Return whether a record counts against the eviction limits.

        Real evictions always count. Evictions that were only observed count only while observing.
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
        has_records=records is not None,
        surge_obstacle=lookups.obstacle if lookups else lambda _: _NOT_READ,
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
    return {load_field.name: getattr(load, load_field.name) for load_field in fields(load)}

"""The state of one cycle (cluster, records and signals) and the pure functions that derive proposals from it.

An input that could not be read is marked unreadable, and every safety check that needs it refuses.
"""

import itertools
from collections.abc import Collection, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any, Final

import numpy as np

from descheduler.plans.measurements import NOTHING_MEASURED, LoadMeasurements
from descheduler.records import verifying
from descheduler.records.store import RecordList
from policies.buoyancy import departed_load
from policies.buoyancy.assumed_load import (
    LoadEstimator,
    PodTransition,
    WorkloadPod,
    estimate_use_of,
    estimate_use_of_all,
    full_capacity,
    recent_bindings,
)
from policies.buoyancy.expected_use import ExpectedUse
from policies.buoyancy.leftovers import doubt_leftovers
from policies.buoyancy.node_scores import score_nodes
from policies.buoyancy.saturation import Anchors
from policies.eviction.benefit import MeasuredUse
from policies.eviction.checks.limits import check_node_limits
from policies.eviction.checks.order import first_halt
from policies.eviction.checks.workload import check_source_node
from policies.eviction.context import EvictionContext, SurgeLookups, live_context
from policies.eviction.known_load import UNKNOWN_LOAD, KnownLoad, Samples
from policies.eviction.observed_namespaces import is_observed_node
from policies.eviction.placeholders import idle_workloads
from policies.eviction.verdict.intents import NO_DESTINATION, NO_USEFUL_MOVE
from policies.model.objectives import AVERAGED_OVER, RANGES
from policies.model.policy import Policy, with_rate_windows
from policies.model.rules.expected_overload import ExpectedOverloadRule
from policies.model.rules.load import BUOYANCY
from policies.model.rules.memory import MemoryRule
from policies.objectives import evaluation
from policies.objectives.evaluation import LiveBoundPods
from policies.rules import analysis
from policies.rules.analysis import SignalAnalysis, pod_scores
from policies.rules.load import memory, saturated_nodes
from policies.rules.load.arriving_load import load_to_come
from policies.rules.registry import Rule, RuleInput, rules_for
from policies.scope import is_unbound, workload_of
from policies.values.cluster import Cluster, WorkloadRef
from policies.values.controls import Controls
from policies.values.evictions import Action, Candidate, EvictionRecord, Outcome, Proposal, Refusal, Scope, Verification
from policies.values.indexer import select
from policies.values.messages import RemarkCause, cause_of
from policies.values.pods import Pod, live_pods
from policies.values.records import is_surging
from policies.values.resources import CPU
from policies.values.signals import Grid, NodeStanding, SignalHistory, Traces, UseHistory
from policies.values.tolerances import NO_TOLERANCES
from sources.signals.reader import HistoryScope, Inventory, TraceScope

_UNTRACED: Final = "skipped because recent pod usage could not be read; the load may come from departed pods"

SEVERAL_CLUSTERS: Final = "several-clusters"
"""Prometheus mixes a node or pod with one of the same name in another cluster.

What to do: Add the label from the message to `signals.prometheus.selector`.
"""
type Landed = tuple[tuple[EvictionRecord, Verification], ...]
_FIRST_RATE: Final = 180.0  # seconds until a new pod has surely been scraped twice
_RELIEF_TRIES: Final = 3  # arbitrary; each try is a separate solve


class _NoLookups:
    """For a state without an API server. `SurgeRunner.prepare` looks for itself before any surge starts."""

    def obstacle(self, _pod: Pod, /) -> None:
        return None

    def find_autoscaler(self, _ref: WorkloadRef, /) -> None:
        return None


@dataclass(frozen=True, slots=True, kw_only=True)
class CycleState:
    """The inputs of one cycle and what was computed from them.

    `analysis` is None if the signal history is empty. `troubles` has a message for each input that could not be read.
    `mixed` is an error message if the signals include series of other clusters, and otherwise None.
    `top_users` is only reported; no decision depends on it. `passed_over` has the outcomes of the overloaded nodes
    whose pods are not looked at.
    """

    cluster: Cluster
    record_list: RecordList
    policy: Policy
    history: SignalHistory
    analysis: SignalAnalysis | None = None
    standings: Mapping[str, NodeStanding] = field(default_factory=dict)
    troubles: Mapping[str, str] = field(default_factory=dict)
    mixed: str | None = None
    idle: frozenset[str] = frozenset()
    expected: ExpectedUse = field(default_factory=ExpectedUse)
    controls: Controls = field(default_factory=Controls)
    top_users: tuple[Mapping[str, Any], ...] = ()
    samples: Samples = field(default_factory=Samples)
    lookups: SurgeLookups = field(default_factory=_NoLookups)
    passed_over: tuple[Outcome, ...] = ()
    repeated: frozenset[str | None] = frozenset()  # the stuck nodes, which have not changed since their last look
    replacements: Mapping[str, MeasuredUse] = field(default_factory=dict)  # by resource, if moves were judged
    for_unlisted: bool = False  # whether this is the second pass, for the namespaces outside `enforce`

    @property
    def observing(self) -> bool:
        """Whether this cycle only records what it would do."""
        return self.for_unlisted or not self.policy.moves_pods

    @property
    def recovering(self) -> frozenset[str]:
        """The nodes with a sustained overload on any resource, which must not receive moved pods."""
        return frozenset() if self.analysis is None else self.analysis.contention.recovering

    @property
    def measured_resources(self) -> list[str]:
        """The additive resources of which some node has a fresh score."""
        if self.analysis is None:
            return []
        saturation = self.analysis.saturation
        signals = self.policy.signals.resources
        newest = zip(saturation.resources, saturation.scores[:, :, -1], strict=True)
        return [name for name, scores in newest if signals[name].additive and np.isfinite(scores).any()]

    @property
    def wanted(self) -> tuple[str, ...]:
        """The resources whose per-pod usage the rules need."""
        return () if self.analysis is None else tuple(sorted(analysis.resources_to_query(self.analysis)))

    @property
    def compared(self) -> frozenset[str]:
        """The pods whose usage the rules need."""
        return frozenset() if self.analysis is None else analysis.pods_to_compare(self.analysis)

    @property
    def load(self) -> KnownLoad:
        """What the safety checks need to know of the signals."""
        measured = () if self.analysis is None else self.analysis.saturation.row
        return KnownLoad(
            measured=measured,
            standings=self.standings,
            recovering=self.recovering,
            newly_saturated=frozenset() if self.analysis is None else self.analysis.contention.newly_saturated,
            idle=self.idle,
            expected=self.expected,
            samples=self.samples,
            tolerances=NO_TOLERANCES if self.analysis is None else self.analysis.tolerances,
        )

    def context(self, *, own_namespace: str) -> EvictionContext:
        """Return the context in which the safety checks judge candidates."""
        return live_context(
            self.cluster,
            self.policy,
            own_namespace=own_namespace,
            observing=self.observing,
            controls=self.controls,
            records=self.record_list.records,
            load=self.load,
            lookups=self.lookups,
        )

    def leavers(self, seen: SignalAnalysis) -> Inventory:
        """Return the inventory for reading the usage of pods that recently left a node: those pods, and all nodes."""
        since = self.cluster.now - self.policy.debounce - settling_time(self.policy)
        return Inventory(nodes=self.cluster.nodes, pods=departed_load.DepartedSince(seen.bound_pods.by_name, since))

    def trace_scope(self, seen: SignalAnalysis) -> TraceScope:
        """Return the nodes whose load must be corrected for departed pods, and the pods that are leaving them.

        Only the nodes that the rules evaluate or that `measure_landed` measures are included.
        """
        nodes = _nodes_of(_unmeasured(self))
        nodes |= analysis.nodes_of_concern(seen)
        return TraceScope(nodes=nodes, pods=departed_load.leaving_pods(self.cluster, nodes))

    def passing_over(self, outcomes: Iterable[Outcome]) -> CycleState:
        """Return the state in which the rules for nodes skip those of these outcomes, unless memory is running out."""
        if self.analysis is None or not (new := [*outcomes]):
            return self
        urgent = memory.running_out(self.analysis)
        known = (*self.passed_over, *(outcome for outcome in new if outcome.proposal.node not in urgent))
        nodes = frozenset(outcome.proposal.node or "" for outcome in known)
        return replace(self, passed_over=known, analysis=replace(self.analysis, passed_over=nodes))

    def only_for(self, node: str) -> CycleState:
        """Return the state in which the rules for nodes skip all others. Those still count as overloaded."""
        if (seen := self.analysis) is None:
            return self
        others = seen.passed_over.union(seen.cluster.nodes.keys() - {node})
        return replace(self, analysis=replace(seen, passed_over=others))

    def without_gone(self, traces: Mapping[str, Traces | None]) -> CycleState:
        """Return the state reanalysed without the load of pods that have already left on their own."""
        if self.analysis is None:
            return self
        lost = {f"signal/{name}.pod": _UNTRACED for name, found in traces.items() if found is None}
        judged = analysis.without_departed_load(self.analysis, self.history, traces)
        return replace(self, analysis=judged, troubles={**self.troubles, **lost})

    def with_failures(self, failures: Mapping[str, str], asked: Iterable[str]) -> CycleState:
        """Return the state with an entry in `troubles` for each query in `asked` that failed.

        Existing entries are not overwritten.
        """
        found = {f"signal/{name}": failures[name] for name in asked if name in failures}
        return replace(self, troubles={**found, **self.troubles}) if found else self

    def with_pod_use(self, use: Mapping[str, Grid]) -> CycleState:
        """Return the state with the per-pod usage that the rules need added to it."""
        return self if self.analysis is None else replace(self, analysis=analysis.with_pod_use(self.analysis, use))

    def with_standings(
        self, workloads: Mapping[str, Grid], *, arrivals: Mapping[str, Candidate] | None = None
    ) -> CycleState:
        """Return the state with the node scores that are used to choose destinations.

        The scores include the estimated load of pods that were bound too recently to be measured. `workloads` maps a
        resource to its usage by workload, if the policy has a query for that. `arrivals` are the replacements of
        recent moves by UID, as measured; they count with the load of their predecessors.
        """
        if self.analysis is None:
            return self
        turns = recent_bindings(self.analysis.bound_pods, signals=self.policy.signals, now=self.cluster.now)
        expected = _expected_use(self.analysis, self.history_with(workloads), turns)
        standings = _standings(
            self.analysis, expected, turns, arrivals=arrivals or {}, records=self.record_list.records
        )
        samples = replace(
            self.samples,
            saturation=analysis.present_saturation(self.analysis),
            rate_windows={name: signal.rate_window for name, signal in self.policy.signals.resources.items()},
            since=self.cluster.now - self.policy.signals.stale_after,
            assumed={turn.pod.uid for turn in turns},
        )
        idle = idle_workloads(workloads.get(CPU)) if self.policy.eviction.placeholder_room else frozenset()
        return replace(self, standings=standings, expected=expected, idle=idle, samples=samples)

    def history_with(self, workloads: Mapping[str, Grid]) -> SignalHistory:
        """Return the signals together with the present usage by workload of each resource."""
        resources = {
            name: replace(readings, workload=workloads.get(name)) for name, readings in self.history.resources.items()
        }
        return replace(self.history, resources=resources)

    def with_use_history(self, past: Mapping[str, UseHistory]) -> CycleState:
        """Return the state with the workloads' past usage of each resource."""
        resources = {
            name: replace(readings, history=past.get(name)) for name, readings in self.history.resources.items()
        }
        return replace(self, history=replace(self.history, resources=resources)) if past else self

    def with_verifications(self, written: Iterable[tuple[EvictionRecord, Verification]]) -> CycleState:
        changed = [replace(record, verification=verification) for record, verification in written]
        return replace(self, record_list=replace(self.record_list, records=self.record_list.records.updated(changed)))


def evaluate(
    cluster: Cluster,
    record_list: RecordList,
    history: SignalHistory,
    policy: Policy,
    *,
    bound_pods: LiveBoundPods | None = None,
) -> CycleState:
    """Analyse the signals and return the cycle's state.

    The state has no pod usage or node scores yet. `CycleSignals` adds them if a decision needs them.
    """
    policy = with_rate_windows(policy, history.rate_windows)
    state = CycleState(
        cluster=cluster, record_list=record_list, policy=policy, history=history, troubles=_troubles(cluster, history)
    )
    if not len(history.times):
        return state
    seen = analysis.analyse_signals(cluster, history, records=record_list.records, policy=policy, bound_pods=bound_pods)
    return replace(state, analysis=seen)


def without_signals(cluster: Cluster, record_list: RecordList, policy: Policy) -> CycleState:
    """Return the state of a cycle whose policy measures nothing."""
    history = SignalHistory(times=np.array([cluster.now]), step=policy.signals.step)
    return CycleState(
        cluster=cluster, record_list=record_list, policy=policy, history=history, troubles=_troubles(cluster, history)
    )


def _expected_use(seen: SignalAnalysis, history: SignalHistory, turns: Sequence[PodTransition]) -> ExpectedUse:
    """Return the expected use of workloads.

    Ratios are needed for newly bound pods, so other namespaces get none. But an optional move may take any pod, whose
    own use is not read.
    """
    if any(rule.enabled and rule.needs_destination for rule in seen.policy.rules.values()):
        return estimate_use_of_all(seen.cluster.pods, history, signals=seen.policy.signals)
    namespaces = {turn.pod.namespace for turn in turns}
    neighbours = [pod for pod in seen.bound_pods if pod.namespace in namespaces] if turns else []
    return estimate_use_of(seen.bound_pods.by_node, history, signals=seen.policy.signals, ratios_for=neighbours)


def _standings(
    seen: SignalAnalysis,
    expected: ExpectedUse,
    turns: Sequence[PodTransition],
    *,
    arrivals: Mapping[str, Candidate],
    records: Iterable[EvictionRecord],
) -> Mapping[str, NodeStanding]:
    estimator = LoadEstimator(
        saturation=seen.saturation,
        signals=seen.policy.signals,
        nodes=seen.cluster.nodes,
        ratios=expected.ratios,
        replicas=expected.replicas,
    )
    loads = estimator.of_all(turns)
    if arrivals:
        others = estimator.of_all(turn for turn in turns if turn.pod.uid not in arrivals)
        loads = np.fmax(loads, others + load_to_come(records, arrivals, seen))

    def pods_on(nodes: Collection[str]) -> Iterator[WorkloadPod]:
        return (WorkloadPod(pod, workload_of(pod)) for node in nodes for pod in seen.bound_pods.on(node))

    present = replace(estimator, saturation=analysis.present_saturation(seen))
    return score_nodes(
        doubt_leftovers(present, seen.policy, pods_on),
        include_slack=seen.policy.included_slack,
        slacks=evaluation.node_slacks(seen.objectives),
        loads=analysis.with_memory_growth(seen, loads),
    )


def _troubles(cluster: Cluster, history: SignalHistory) -> Mapping[str, str]:
    troubles = {f"list/{kind}": cause for kind, cause in cluster.unreadable.items()}
    troubles |= {f"signal/{query}": cause for query, cause in history.failures.items()}
    if history.lost:
        troubles["signals"] = history.lost
    elif not len(history.times):
        troubles["signals"] = "the signal source returned no data"
    return troubles


def inventory_of(cluster: Cluster, bound_pods: LiveBoundPods | None = None) -> Inventory:
    """Return the objects whose series are read: the cluster's nodes and live pods."""
    bound = (bound_pods or LiveBoundPods.of(cluster)).by_name
    waiting = live_pods(select(cluster.pods, is_unbound))
    return Inventory(
        nodes=cluster.nodes,
        pods=({**bound, **{str(pod): pod for pod in waiting}} if waiting else bound).keys(),
        bound=bound.values,
    )


def only_pods(pods: Collection[Pod], cluster: Cluster) -> Inventory:
    """Return the inventory for reading the present usage of a few pods."""
    new = all(pod.ready_since is None or cluster.now - pod.ready_since < _FIRST_RATE for pod in pods)
    return Inventory(nodes=cluster.nodes, pods={*map(str, pods)}, only_new_pods=new)


def traced_pods(pods: Collection[Pod], state: CycleState) -> Inventory:
    """Return the inventory for reading the past of a few pods."""
    scope = TraceScope(nodes={pod.node or "" for pod in pods}, pods={*map(str, pods)})
    return Inventory(nodes=state.cluster.nodes, pods={*scope.pods}, traces=scope)


def history_scope(cluster: Cluster, record_list: RecordList, policy: Policy) -> HistoryScope:
    """Return the part of the signal history that the built-in rules need."""
    since = cluster.now - settling_time(policy) - 2 * policy.signals.calm_step
    recent = record_list.records.recent(after=since, besides=is_surging) if policy.signals.calm_step else ()
    moves = (record for record in recent if record.counts or record.surging)
    return HistoryScope(
        moving=_nodes_of(moves),
        objective_evaluations=evaluation.evaluations_averaged(policy),
        undecided=partial(analysis.undecided, cluster=cluster, records=record_list.records, policy=policy),
    )


def propose(state: CycleState, rules: Iterable[Rule], *, context: EvictionContext) -> tuple[Proposal, ...]:
    """Return the proposals of the given rules, in their order.

    All are refused if the signals may mix several clusters. The rules share the indexes of `context`.
    """
    given = RuleInput(state.cluster, state.policy, state.analysis, context, only_unlisted=state.for_unlisted)
    proposals = tuple(proposal for rule in rules for proposal in rule.proposals(given))
    if state.mixed is None:
        return proposals
    could_not_check = cause_of(state.mixed) is RemarkCause.SIGNALS
    refusal = Refusal(UNKNOWN_LOAD if could_not_check else SEVERAL_CLUSTERS, state.mixed, Scope.CLUSTER)
    return tuple(replace(proposal, candidates=(), refusal=proposal.refusal or refusal) for proposal in proposals)


def propose_for_unlisted(state: CycleState, rules: Iterable[Rule], *, context: EvictionContext) -> tuple[Proposal, ...]:
    """Return what the rules that have left out the namespaces outside `enforce` propose for those."""
    if not state.policy.observes_others:
        return ()
    apart = [rule for rule in rules if rule.rations]
    return propose(replace(state, for_unlisted=True), apart, context=replace(context, observing=True))


def rules_for_nodes(policy: Policy) -> list[Rule]:
    """Return the rules that relieve overloaded nodes."""
    kinds = MemoryRule, ExpectedOverloadRule
    return [rule for rule in rules_for(policy) if rule.name == BUOYANCY or isinstance(rule.settings, kinds)]


def refuse_whole_nodes(state: CycleState, context: EvictionContext) -> list[Outcome]:
    """Return the outcomes of the overloaded nodes that may give no pod, whatever their pods use.

    Without the use of pods, the rules still name each node's trouble. Where nothing could really move, observed moves
    use up the limits too.
    """
    outcomes = list[Outcome]()
    others = set[str | None]()
    observer = replace(context, observing=True)
    for proposal in propose(state, rules_for_nodes(state.policy), context=context):
        if proposal.node is None:  # a correction, which is about one pod
            continue
        pod = Pod(namespace="", name="", uid="")
        anyone = Candidate(pod=pod, node=proposal.node, rule=proposal.rule, reason="", needs_extender=False)
        asked = observer if state.policy.observes_others and is_observed_node(anyone.node, context) else context
        if refusal := check_source_node(anyone, asked) or check_node_limits(anyone, asked):
            own = (
                proposal.refusal
                if proposal.refusal and proposal.refusal.check != saturated_nodes.NO_CANDIDATE
                else None
            )
            outcomes.append(Outcome(proposal=replace(proposal, refusal=own or first_halt(anyone, asked) or refusal)))
        else:
            others.add(proposal.node)
    return [outcome for outcome in outcomes if outcome.proposal.node not in others]


def measure_landed(state: CycleState) -> Landed:
    """Measure headroom and slack after each completed move whose effect now shows in the signals.

    Return each move's record together with its updated `Verification`.
    """
    waiting = _unmeasured(state)
    if state.analysis is None or not waiting:
        return ()
    rooms = {node: state.analysis.contention.headroom_of(node) for node in _nodes_of(waiting)}
    headroom = {node: room for node, room in rooms.items() if room is not None}
    return verifying.measure(waiting, headroom=headroom, slack=slack_after_moves(state))


def slack_after_moves(state: CycleState) -> Mapping[str, float]:
    """Return the slack by which moves are judged, by pod UID. A workload's own series counts for each of its pods."""
    if state.analysis is None:
        return {}
    slack = dict(evaluation.slack_by_pod(state.analysis.objectives))
    for objective in state.analysis.objectives:
        if objective.slo.per == "workload" and state.policy.protects_services:
            for subject, average in zip(objective.subjects, objective.verdicts.average.tolist(), strict=True):
                pods = () if np.isnan(average) else subject.pods
                slack |= {pod.uid: min(average, slack.get(pod.uid, average)) for pod in pods}
    return slack


def _unmeasured(state: CycleState) -> Sequence[EvictionRecord]:
    due = verifying.unmeasured(
        state.record_list.records, now=state.cluster.now, settled_after=settling_time(state.policy)
    )
    return [record for record in due if departed_load.has_left(record, state.cluster)]


def _nodes_of(records: Iterable[EvictionRecord]) -> set[str]:
    return {node for record in records for node in (record.node, record.verification.node) if node is not None}


def settling_time(policy: Policy) -> float:
    """Return how many seconds it takes after a move until no query includes samples from before the move."""
    windows = [signal.rate_window for signal in policy.signals.resources.values()]
    windows += [slo.window for slo in policy.slos]
    windows += [RANGES[0] + AVERAGED_OVER] if policy.has_one_line_objectives else []
    return max(windows, default=0.0) + policy.signals.step


def stranded_pods(
    outcomes: Iterable[Outcome], recovering: Container[str], urgent: Container[str] = ()
) -> Iterator[str]:
    """Yield the UIDs of the pods that lack a destination, on overloaded nodes or proposed by the `urgent` rules."""
    for outcome in outcomes:
        if outcome.victim is None and (outcome.proposal.node in recovering or outcome.proposal.rule in urgent):
            lacking = (
                candidate for candidate, refusal in outcome.refused if refusal.check in {NO_DESTINATION, NO_USEFUL_MOVE}
            )
            # A miss counts only within its namespace's allowance, which `MissTracker` keeps.
            lacking = (candidate for candidate in lacking if not candidate.for_services)
            yield from (
                candidate.pod.uid
                for candidate in lacking
                if candidate.action is Action.MOVE and not candidate.hypothetical
            )


def without_destination(outcome: Outcome) -> tuple[str, ...]:
    """Return the UIDs of the candidates for a relief plan: a proposal's best pods that had no destination.

    A relief plan moves several pods to make room for just one candidate, so a candidate is returned only if moving it
    is enough to relieve its node. The result is empty if the proposal already has a victim that can be evicted.
    """
    if outcome.victim is not None and not outcome.victim.candidate.hypothetical:
        return ()
    overload = outcome.proposal.overload
    lacking = (
        candidate
        for candidate, refusal in outcome.refused
        if refusal.check in {NO_DESTINATION, NO_USEFUL_MOVE} and not candidate.hypothetical
    )
    # A plan's records name no service, so its moves would escape the price and the bounds on cures.
    moves = (candidate for candidate in lacking if candidate.action is Action.MOVE and not candidate.for_services)
    worthwhile = (move.pod.uid for move in moves if overload is None or overload.suffices(move))
    return tuple(itertools.islice(worthwhile, _RELIEF_TRIES))


def collect_measurements(
    state: CycleState, *, pods: Mapping[str, Grid], workloads: Mapping[str, Grid]
) -> LoadMeasurements:
    """Collect the node scores of a cycle and the pod and workload usage of each additive resource."""
    if state.analysis is None:
        return NOTHING_MEASURED
    history = state.history_with(workloads)
    expected = estimate_use_of_all(state.analysis.cluster.pods, history, signals=state.policy.signals)
    return LoadMeasurements(
        standings=state.standings,
        use={name: use_by_uid(state.analysis, name, grid) for name, grid in pods.items()},
        ratios=expected.ratios,
        replicas=expected.replicas,
        residents=expected.residents,
        mixes=expected.mixes,
        idle=idle_workloads(workloads.get(CPU)),
    )


def use_by_uid(analysis: SignalAnalysis, resource: str, grid: Grid) -> Mapping[str, float]:
    """Return the usage of each measured pod by UID, converted from a score to the resource's own unit."""
    signal = analysis.policy.signals.resources[resource]
    found = dict[str, float]()
    anchors = Anchors(signal.zero, signal.full)
    for name, score in pod_scores(analysis, grid, resource=resource).items():
        pod = analysis.bound_pods.by_name[name]
        use = score * full_capacity(analysis.cluster.nodes.get(pod.node or ""), resource, anchors)
        if use >= 0:  # NaN where the node declares none
            found[pod.uid] = use
    return found

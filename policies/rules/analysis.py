"""Analyses the cluster, signal history and records for the eviction rules, and builds their candidates.

Per-pod usage is a large query, so it is fetched in a second step, and only for the most contended resource of each node
that has a problem.
"""

import math
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Final

import numpy as np

from policies.buoyancy.contention import (
    NOTABLE_SHARE,
    DepartedLoad,
    NodeContention,
    Trigger,
    detect_contention,
    ends_trouble,
    evaluations_over,
    without_departed,
)
from policies.buoyancy.departed_load import PastEvictions, departed_loads, read_records
from policies.buoyancy.memory_growth import MOVE_TAKES, MemoryOutlook, PodsToSize, bytes_at_limit, memory_outlook
from policies.buoyancy.saturation import (
    Anchors,
    Saturation,
    below,
    capacity,
    compute_saturation,
    estimated_pressure,
    fresh_values,
    normalise,
    shares_of,
    trim_history,
)
from policies.eviction.checks.pod import is_evictable_kind
from policies.model.policy import Policy, memory_rules, with_rate_windows
from policies.objectives.evaluation import LiveBoundPods, Objective, evaluate_objectives, possibly_breaching
from policies.objectives.latency_objectives import WorkloadObjectives, find_objectives
from policies.scope import left_out_nodes, nodes_with_series
from policies.values.cluster import Cluster
from policies.values.evictions import Candidate, EvictionRecord, Refusal, Scope, as_evidence
from policies.values.pods import Pod, lowest_cpu_limit
from policies.values.resources import CPU, MEMORY
from policies.values.signals import Floats, Grid, SignalHistory, Traces, Undecided
from policies.values.tolerances import NO_TOLERANCES, Tolerances

_UNKNOWN_MEMORY: Final = "unknown-memory"
"""Bayplan could not read the pods' memory usage, so a destination could run out of memory.

What to do: Run `bayplan doctor`.
"""
_FALLEN_TO: Final = 0.9  # of a rate's peak; well outside the jitter of late scrapes
_SERVED_WITHIN: Final = 30.0  # seconds from a sample until metrics-server has it
_FEWEST_FOR_GROWTH: Final = 4  # evaluations that tell growth from a jump
_JUMP: Final = 2.0  # times all other rises together; arbitrary


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class SignalAnalysis:
    """The result of analysing a cluster's signals: node saturation, contention and the state of each objective.

    `contention` excludes the load of pods that the records show as evicted. `pod_scores` is keyed by resource and
    `namespace/name`, and covers at least `resources_to_query`. `saturation` has no rows for nodes that Bayplan ignores.
    `past_cpu` covers the pods that may be throttled, and is None if it could not be read. `page_cache_failure` and
    `pod_memory_failure` say why these queries failed; a cluster that lacks the series has no failure.
    `past_memory_failure` concerns only the nodes that are short of memory.
    `pod_pressure` is the CPU pressure of the pods in `pods_to_check_for_pressure`, where the source has it.
    """

    cluster: Cluster
    policy: Policy
    bound_pods: LiveBoundPods
    saturation: Saturation
    contention: NodeContention
    evictions: PastEvictions
    objectives: tuple[Objective, ...]
    pod_scores: Mapping[str, Mapping[str, float]] = field(default_factory=dict)
    memory: MemoryOutlook = field(default_factory=MemoryOutlook)
    page_cache: Grid | None = None
    page_cache_failure: str | None = None
    pod_memory_failure: str | None = None
    past_memory_failure: str | None = None
    past_cpu: Traces | None = field(default_factory=Traces)
    pod_pressure: Traces = field(default_factory=Traces)
    tolerances: Tolerances = NO_TOLERANCES
    examines_misses: bool = True  # False in a cycle that repeats what the last one found about them
    examines_unlisted_misses: bool = True  # paced apart, so that they delay no real cure
    passed_over: frozenset[str] = frozenset()  # saturated nodes whose refusal is known without a look at their pods
    workload_objectives: WorkloadObjectives = field(default_factory=dict)
    unmeasured: Mapping[str, str] = field(default_factory=dict)  # why some of `workload_objectives` have no value
    partly_measured: Mapping[str, str] = field(default_factory=dict)  # why others have one for some pods only
    memo: dict[Hashable, Any] = field(default_factory=dict, repr=False)  # shared with copies: keys name their inputs


def analyse_signals(
    cluster: Cluster,
    history: SignalHistory,
    *,
    records: Iterable[EvictionRecord],
    policy: Policy,
    bound_pods: LiveBoundPods | None = None,
) -> SignalAnalysis:
    """Analyse a signal history as of its latest evaluation. Pod scores are added later by `with_pod_use`.

    The history is trimmed to `policy.history_span`, so that a long-running loop and a single run decide the same way.
    Pass `bound_pods` to avoid indexing the cluster's pods again.
    """
    seen = trim_history(history, span=policy.history_span)
    bound_pods = bound_pods or LiveBoundPods.of(cluster)
    evictions = read_records(records, cluster, policy=policy)
    saturation = compute_saturation(seen, policy.signals, nodes=_judged_nodes(cluster, seen, policy))
    corrected = without_departed(saturation, evictions.departures, signals=policy.signals)
    workload_objectives = find_objectives(cluster, policy)
    return SignalAnalysis(
        cluster=cluster,
        policy=policy,
        bound_pods=bound_pods,
        saturation=saturation,
        contention=detect_contention(corrected, buoyancy_trigger(policy, step=seen.step)),
        evictions=evictions,
        objectives=evaluate_objectives(
            seen, bound_pods, policy=policy, evictions=evictions, workload_objectives=workload_objectives
        ),
        workload_objectives=workload_objectives,
        unmeasured=history.unmeasured,
        partly_measured=history.partly_measured,
        page_cache=history.resources[MEMORY].cache if MEMORY in history.resources else None,
        page_cache_failure=history.failures.get(f"{MEMORY}.cache"),
    )


def _judged_nodes(cluster: Cluster, history: SignalHistory, policy: Policy) -> tuple[str, ...]:
    left_out = left_out_nodes(cluster.nodes, policy, measured=nodes_with_series(history))
    return tuple(name for name in cluster.nodes if name not in left_out)


def undecided(
    recent: SignalHistory, *, cluster: Cluster, records: Iterable[EvictionRecord], policy: Policy
) -> Undecided:
    """Return the nodes, pods and workloads whose older history could affect the built-in rules' decisions.

    A node whose latest headroom is above `clearAbove` is healthy regardless of its past, and subtracting the load of
    departed pods can only add headroom. An objective's history matters only while its latest average is in breach.
    """
    policy = with_rate_windows(policy, recent.rate_windows)
    measured = compute_saturation(
        trim_history(recent, span=0.0), policy.signals, nodes=_judged_nodes(cluster, recent, policy)
    )
    departures = read_records(records, cluster, policy=policy).departures
    newest = without_departed(measured, departures, signals=policy.signals)
    clear = newest.whole & ends_trouble(1.0 - newest.scores, buoyancy_trigger(policy, step=recent.step))
    return Undecided(
        resources={
            name: frozenset(newest.nodes[row] for row in np.flatnonzero(~clear[k, :, -1]))
            for k, name in enumerate(newest.resources)
            if newest.verified[k]
        },
        slos={slo.name: possibly_breaching(slo, recent) for slo in policy.slos},
    )


def nodes_of_concern(analysis: SignalAnalysis) -> frozenset[str]:
    """Return the nodes where the load of a departed pod could change a decision.

    These are the nodes that are or recently were saturated, and the nodes that run a pod in breach of an objective.
    """
    breaching = (pod.node or "" for objective in analysis.objectives for pod in objective.breaching())
    busy = analysis.contention.recovering.union(analysis.contention.saturated_now)
    return (busy - analysis.passed_over).union(breaching)


def without_departed_load(
    seen: SignalAnalysis, history: SignalHistory, traces: Mapping[str, Traces | None]
) -> SignalAnalysis:
    """Return the analysis after subtracting the measured load of departed pods.

    `traces` holds each resource's usage history by pod. If that history is None, the load cannot be subtracted, so the
    resource becomes unknown on every node.
    """
    policy = seen.policy
    left = [load for name, found in traces.items() if found is not None for load in _departed_loads(seen, name, found)]
    lost = np.array([name in traces and traces[name] is None for name in seen.saturation.resources], dtype=np.bool_)
    if not left and not lost.any():
        return seen
    saturation = without_departed(seen.saturation, seen.evictions.departures, signals=policy.signals, gone=left)
    corrected = replace(saturation, whole=saturation.whole & ~lost[:, None, None])
    changed = _last_notable_departure((load for load in left if not load.evicted), seen.saturation)
    last = {node: max(at, changed.get(node, at)) for node, at in {**changed, **seen.evictions.last_by_node}.items()}
    bound_pods = seen.bound_pods
    recently = trim_history(history, span=policy.history_span)
    return replace(
        seen,
        contention=detect_contention(corrected, buoyancy_trigger(policy, step=saturation.step)),
        objectives=evaluate_objectives(
            recently,
            bound_pods,
            policy=policy,
            evictions=replace(seen.evictions, last_by_node=last),
            workload_objectives=seen.workload_objectives,
        ),
    )


def _departed_loads(seen: SignalAnalysis, resource: str, traces: Traces) -> Iterator[DepartedLoad]:
    """Yield the load of each departed pod, marked if the records account for it too."""
    signals = seen.policy.signals
    signal = signals.resources[resource]
    since = float(traces.times.min(initial=math.inf)) - signal.rate_window - signals.stale_after
    for name, load in departed_loads(traces, seen.cluster, resource=resource, signal=signal):
        left_at = seen.evictions.left_at.get((name, load.node), -math.inf)
        # A series that has not begun to fall a whole window after the eviction has outlived its pod.
        overdue = since <= left_at < seen.cluster.now - signal.rate_window - signals.step
        if not overdue or not load.scores[-1] > _FALLEN_TO * np.nanmax(load.scores, initial=0.0):
            yield replace(load, evicted=left_at >= since)


def _last_notable_departure(left: Iterable[DepartedLoad], saturation: Saturation) -> Mapping[str, float]:
    """Return, for each node, the last time a departed pod used a significant share of its capacity."""
    found: dict[str, float] = {}
    for load in left:
        times = saturation.times[-len(load.scores) :]
        notable = times[load.scores[-len(times) :] >= NOTABLE_SHARE]
        if len(notable):
            found[load.node] = max(float(notable[-1]), found.get(load.node, -math.inf))
    return found


def buoyancy_trigger(policy: Policy, *, step: float) -> Trigger:
    """Return the headroom thresholds at which a node becomes, and stops being, saturated."""
    buoyancy = policy.buoyancy
    return Trigger(
        below=buoyancy.deschedule_below,
        clear_above=buoyancy.clear_above,
        needed=evaluations_over(buoyancy.deschedule_after, step),
    )


def lasting_misses(analysis: SignalAnalysis) -> Iterator[Pod]:
    """Yield the pods for whose missed objective a move is looked for."""
    lasting = (pod for objective in examined_objectives(analysis) for pod in objective.lasting())
    return (pod for pod in lasting if examines_misses_in(analysis, pod.namespace))


def examined_objectives(analysis: SignalAnalysis) -> Sequence[Objective]:
    """Return the objectives, or none if this cycle looks at no miss."""
    unlisted = analysis.examines_unlisted_misses and analysis.policy.observes_others
    return analysis.objectives if analysis.examines_misses or unlisted else ()


def examines_misses_in(analysis: SignalAnalysis, namespace: str) -> bool:
    """Return whether this cycle looks for cures of a namespace's misses."""
    unlisted = analysis.policy.observes_others and not analysis.policy.acts_in(namespace)
    return analysis.examines_unlisted_misses if unlisted else analysis.examines_misses


def nodes_in_trouble(analysis: SignalAnalysis) -> frozenset[str]:
    """Return the nodes that pods may be evicted from because of saturation, memory or a missed objective."""
    missing = {pod.node for pod in lasting_misses(analysis) if pod.node is not None}
    return nodes_to_relieve(analysis) | missing


def nodes_to_relieve(analysis: SignalAnalysis) -> frozenset[str]:
    """Return the nodes that are saturated or short of memory, except those that are passed over."""
    return frozenset((*analysis.contention.saturated, *memory_sources(analysis))) - analysis.passed_over


def memory_sources(analysis: SignalAnalysis) -> set[str]:
    """Return the nodes that are short of memory, except those that are passed over."""
    return short_of_memory(analysis.contention, analysis.policy).keys() - analysis.passed_over


def resources_to_query(analysis: SignalAnalysis) -> frozenset[str]:
    """Return the resources whose per-pod usage the rules need: the most contended resource of each source node.

    CPU is among them if a pod that misses its objective may be throttled, or may have its neighbour moved.
    """
    contested = (analysis.contention.contested_on(node) for node in nodes_in_trouble(analysis))
    signals = analysis.policy.signals
    short = (MEMORY,) if memory_sources(analysis) else ()
    lasting = lasting_misses(analysis)
    cures = analysis.policy.protects_services
    limited = (CPU,) if CPU in signals.resources and any(cures or pod.limits[CPU] for pod in lasting) else ()
    return frozenset(name for name in (*contested, *short, *limited) if name is not None and signals.measure_pods(name))


def pods_to_compare(analysis: SignalAnalysis) -> frozenset[str]:
    """Return the `namespace/name` of every pod on a source node, so that the rules can compare their usage."""
    return frozenset(str(pod) for node in nodes_in_trouble(analysis) for pod in analysis.bound_pods.on(node))


def use_without_pressure(analysis: SignalAnalysis, node: str) -> float | None:
    """Return the CPU use of a node that has pressure and is not saturated by its use alone; else None.

    The use is the newest or the mean over the debounce, whichever is lower, so that one busy minute decides nothing.
    """
    if not analysis.contention.pressure_on(node, CPU)[0] > 0:
        return None
    saturation = analysis.contention.saturation
    trigger = buoyancy_trigger(analysis.policy, step=saturation.step)
    at = saturation.resources.index(CPU), saturation.row[node]
    recent = (saturation.scores[at] - saturation.pressure[at])[-trigger.needed :]
    use = np.fmin(recent[-1:], np.nanmean(recent))
    return None if below(1.0 - use - estimated_pressure(use), trigger.below).item() else use.item()


def pods_to_check_for_throttling(analysis: SignalAnalysis) -> list[Pod]:
    """Return the pods whose own CPU limit may explain a node's pressure, or their missed objective."""
    nodes = (node for node in analysis.contention.saturated if use_without_pressure(analysis, node) is not None)
    pods = [pod for node in nodes if node not in analysis.passed_over for pod in analysis.bound_pods.on(node)]
    pods.extend(lasting_misses(analysis))
    return [pod for pod in pods if lowest_cpu_limit(pod)]


def with_pod_use(analysis: SignalAnalysis, use: Mapping[str, Grid]) -> SignalAnalysis:
    """Return the analysis with pod scores added, computed from the latest usage of each resource."""
    scores = {name: pod_scores(analysis, grid, resource=name) for name, grid in use.items()}
    return replace(analysis, pod_scores=scores)


def pods_to_size(analysis: SignalAnalysis) -> PodsToSize | None:
    """Return the pods whose working set a move depends on; None without a source node or a rule for memory."""
    nodes = nodes_in_trouble(analysis) if memory_rules(analysis.policy) else ()
    candidates = [pod for node in sorted(nodes) for pod in analysis.bound_pods.on(node)]
    if not candidates:
        return None
    return PodsToSize(candidates, analysis.bound_pods.by_name.values(), analysis.cluster, analysis.evictions.origins)


def with_memory(analysis: SignalAnalysis, wanted: PodsToSize, use: Grid, past: Traces | None) -> SignalAnalysis:
    """Return the analysis with the pods' expected sizes and leaks, given their working sets now and in the `past`."""
    if not use.verified:
        return analysis
    origins = analysis.evictions.origins
    outlook = memory_outlook(wanted, use, past, cluster=analysis.cluster, policy=analysis.policy, origins=origins)
    return replace(analysis, memory=outlook)


def past_memory_failure(analysis: SignalAnalysis, past: Traces | None) -> str | None:
    """Return why a leak cannot be told from a large pod on the nodes that are short of memory, or None."""
    if past is None and memory_sources(analysis):
        return "the query for its recent values failed"
    return None


def check_memory_known(analysis: SignalAnalysis, sources: Iterable[str]) -> Refusal | None:
    """Refuse a move for load while pods' sizes cannot be read, as its destination could run out of memory.

    `sources` are the nodes that a pod would leave.
    """
    if (failure := analysis.pod_memory_failure) is not None:
        return Refusal(_UNKNOWN_MEMORY, f"the memory of pods could not be read: {failure}", Scope.CLUSTER)
    failure = analysis.past_memory_failure
    if failure is not None and not memory_sources(analysis).isdisjoint(sources):
        return Refusal(_UNKNOWN_MEMORY, f"the memory of pods could not be read: {failure}", Scope.NODE)
    return None


def present_saturation(analysis: SignalAnalysis) -> Saturation:
    """Return the scores by which moves are weighed: on recovering nodes, without the load that has left.

    The other nodes keep theirs, since room for a pod must be measured, not inferred.
    """
    measured = analysis.saturation
    corrected = analysis.contention.saturation
    sources = np.asarray(analysis.contention.is_recovering.any(axis=0))[:, None] & np.isfinite(corrected.scores)
    return replace(
        measured,
        scores=np.where(sources, corrected.scores, measured.scores),
        pressure=np.where(sources, corrected.pressure, measured.pressure),
    )


def with_memory_growth(analysis: SignalAnalysis, loads: Floats) -> Floats:
    """Return the assumed loads by resource and node, raised to the memory that young pods are still to take."""
    saturation = analysis.saturation
    loads = loads.copy()
    for node, growth in analysis.memory.growth.items():
        if node in saturation.row:
            at = saturation.resources.index(MEMORY), saturation.row[node]
            loads[at] = np.fmax(loads[at], growth / bytes_at_limit(node, analysis.cluster, analysis.policy))
    return loads


def pod_scores(analysis: SignalAnalysis, grid: Grid, *, resource: str) -> Mapping[str, float]:
    """Return each pod's score by `namespace/name`. Pods without a fresh value or a known node are left out.

    Values of unknown age (no `age` query) give no scores, because these scores decide which pod is evicted.
    """
    if not grid.verified or not grid.objects:
        return {}
    signal = analysis.policy.signals.resources[resource]
    anchors = Anchors(signal.zero, signal.full)
    newest = fresh_values(grid)[:, -1]
    if signal.pod_per == "allocatable":
        scores = shares_of(newest, _capacities(grid, analysis, resource), anchors)
    else:
        scores = normalise(newest, anchors)
    named = zip(grid.objects, scores.tolist(), strict=True)
    return {name: score for name, score in named if name in analysis.bound_pods.by_name and math.isfinite(score)}


def _capacities(grid: Grid, analysis: SignalAnalysis, resource: str) -> Floats:
    """Return the capacity of each pod's node, or NaN if the pod or its node is unknown."""
    pods = (analysis.bound_pods.by_name.get(name) for name in grid.objects)
    nodes = (None if pod is None else analysis.cluster.nodes.get(pod.node or "") for pod in pods)
    return np.array([math.nan if node is None else capacity(node.allocatable, resource) for node in nodes])


def build_candidate(analysis: SignalAnalysis, pod: Pod, *, rule: str, reason: str, slack: float | None) -> Candidate:
    """Return a candidate with the known scores of the pod and its node.

    The candidate's `evidence` holds all of the pod's scores. Its `scores`, which are used to evaluate moves, cover only
    the resources that can be summed across pods. For memory, they hold the size that the replacement will grow to.
    """
    node = pod.node or ""
    known = {name: scores[str(pod)] for name, scores in analysis.pod_scores.items() if str(pod) in scores}
    signals = analysis.policy.signals.resources
    contested = analysis.contention.contested_on(node)
    pressure = 0.0 if contested is None else analysis.contention.pressure_on(node, contested)[0]
    scores = {name: score for name, score in known.items() if signals[name].additive}
    memory = analysis.memory.pods.get(pod.uid)
    if memory is not None and MEMORY in scores:
        scores[MEMORY] = memory.final_size / bytes_at_limit(node, analysis.cluster, analysis.policy)
    return Candidate(
        pod=pod,
        node=node,
        rule=rule,
        reason=reason,
        workload=analysis.bound_pods.workload(pod),
        evidence=as_evidence(
            headroom=analysis.contention.headroom_of(node),
            slack=slack,
            pressure=pressure or None,
            working_set=None if memory is None else memory.size,
            node_scores=analysis.contention.scores_on(node),
            pod_scores=known,
        ),
        scores=scores,
    )


def apply_fall_back(candidates: Sequence[Candidate], policy: Policy) -> tuple[Candidate, ...]:
    """Return the candidates to try: all of them if `eviction.fallBack` is `next`, otherwise only the first.

    When only one pod is tried, pods that can never be evicted (DaemonSet, static, system-critical, bare) are skipped
    unless there is no other.
    """
    if policy.eviction.fall_back == "next":
        return tuple(candidates)
    able = [candidate for candidate in candidates if is_evictable_kind(candidate.pod)]
    return tuple(able or candidates)[:1]


def short_of_memory(contention: NodeContention, policy: Policy, *, after: float | None = None) -> dict[str, float]:
    """Return the nodes that are short of memory, each with the score that it is expected to reach during a move.

    Such a node has been over the limit for `after` seconds (by default, the shortest of any rule), or it is close to
    the limit and has grown for that long at a rate that would exhaust its memory within `MOVE_TAKES`.
    """
    rules = memory_rules(policy)
    saturation = contention.saturation
    if not rules:
        return {}
    needed = evaluations_over(min(rule.after for rule in rules.values()) if after is None else after, saturation.step)
    layer = saturation.resources.index(MEMORY)
    signal = policy.signals.resources[MEMORY]
    if len(saturation.times) < needed or not saturation.verified[layer]:
        return {}
    span = max(needed, evaluations_over(signal.rate_window, saturation.step), _FEWEST_FOR_GROWTH)
    late = int(_SERVED_WITHIN // saturation.step) if policy.signals.source == "metrics-server" else 0
    past = np.where(saturation.whole[layer, :, -span - late :], saturation.scores[layer, :, -span - late :], np.nan)
    scores = past[:, -needed:]
    past = _without_last_repeats(past, most=late)[:, -span:]
    steady = (np.diff(past[:, -needed:], axis=1) >= 0).all(axis=1)
    rate = np.where(steady, past[:, -1] - past[:, -needed], 0.0) / (max(1, needed - 1) * saturation.step)
    expected = scores[:, -1] + np.minimum(rate, _rise_beside_jump(past) / saturation.step) * MOVE_TAKES
    over = below(1.0 - scores, policy.buoyancy.deschedule_below).all(axis=1)
    # The past of a node with more headroom than `clearAbove` is not read.
    close = below(1.0 - scores[:, -1], policy.buoyancy.clear_above)
    exhausted = normalise(np.ones(1), Anchors(signal.zero, signal.full))
    short = over | (close & (expected > scores[:, -1]) & (expected >= exhausted))
    return {saturation.nodes[row]: expected.item(row) for row in np.flatnonzero(short)}


def _without_last_repeats(scores: Floats, *, most: int) -> Floats:
    """Shift each row so that it ends with its newest sample. The wait for the next one is no pause in its growth."""
    for _ in range(min(most, scores.shape[1] - 1)):
        shifted = np.hstack([scores[:, :1], scores[:, :-1]])
        scores = np.where(scores[:, -1:] == shifted[:, -1:], shifted, scores)
    return scores


def _rise_beside_jump(scores: Floats) -> Floats:
    """Return each row's rise per evaluation without its one jump, as when a pod arrives; infinity if it has none."""
    rises = np.fmax(np.diff(scores, axis=1), 0.0)
    largest = rises.max(axis=1, initial=0.0)
    rest = rises.sum(axis=1) - largest
    return np.where(largest > _JUMP * rest, rest / max(1, rises.shape[1] - 1), np.inf)

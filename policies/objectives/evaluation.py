"""Evaluates objectives per pod or workload, finding average slack and sustained breaches.

Series that match no live pod or workload are ignored, because a pod's series linger after it is deleted.
"""

import math
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache

import numpy as np

from policies.buoyancy.contention import Trigger
from policies.buoyancy.departed_load import PastEvictions
from policies.buoyancy.node_scores import NodeSlacks
from policies.buoyancy.saturation import fresh_values
from policies.model.objectives import AVERAGED_OVER, LatencyObjective
from policies.model.policy import Policy
from policies.model.scope import Selector
from policies.model.signals import samples_wanted
from policies.model.slos import Slo
from policies.objectives.latency_objectives import WorkloadObjectives
from policies.objectives.slack import (
    IndicatorSamples,
    SoftLimit,
    SoftLimitResults,
    evaluate_soft_limit,
    samples_kept,
    slacks_of,
)
from policies.values.cluster import Cluster, WorkloadRef
from policies.values.formatting import format_bucket, format_milliseconds, format_share, format_slack
from policies.values.index import bound_node
from policies.values.indexer import summarise
from policies.values.pods import Pod
from policies.values.signals import Floats, Grid, SignalHistory
from policies.values.workload_kinds import keeps_running

type PodMatcher = Callable[[Pod], bool]


@dataclass(frozen=True, slots=True, kw_only=True)
class LiveBoundPods:
    """An index of the live, bound pods by node and by `namespace/name`.

    Protected pods are included. `workload_of` maps a pod's UID to its workload.
    """

    by_node: Mapping[str, tuple[Pod, ...]]
    by_name: Mapping[str, Pod]
    workload_of: Mapping[str, WorkloadRef]

    @staticmethod
    def of(cluster: Cluster) -> LiveBoundPods:
        by_name: dict[str, Pod] = {}
        for named in summarise(cluster.pods, bound_node, _by_name).values():
            by_name |= named
        by_node = summarise(cluster.pods, bound_node, tuple)
        return LiveBoundPods(by_node=by_node, by_name=by_name, workload_of=cluster.workload_of)

    def __iter__(self) -> Iterator[Pod]:
        return iter(self.by_name.values())

    def on(self, node: str) -> tuple[Pod, ...]:
        return self.by_node.get(node, ())

    def workload(self, pod: Pod) -> WorkloadRef | None:
        return self.workload_of.get(pod.uid)


def _by_name(pods: Iterable[Pod]) -> dict[str, Pod]:
    return {f"{pod.namespace}/{pod.name}": pod for pod in pods}


@dataclass(frozen=True, slots=True)
class ObjectiveSubject:
    """The pod or workload that one time series of an objective measures.

    `row` is the series' row in the query result.
    """

    row: int
    pods: tuple[Pod, ...]
    workload: WorkloadRef | None

    @property
    def owner(self) -> str:
        """Return the name of the workload, or of a bare pod."""
        return str(self.workload or self.pods[0])


@dataclass(frozen=True, slots=True, kw_only=True)
class ObjectiveReading:
    """The result of evaluating one objective for one pod or workload.

    `average` is the average slack, or None if unknown. `trouble` is whether a breach has lasted long enough to act on
    and has not cleared since. `breaching` reflects only the latest evaluation.
    """

    pods: tuple[Pod, ...]
    average: float | None
    trouble: bool
    breaching: bool


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Objective:
    """An objective with its results for every pod or workload that it measures.

    `subjects` and `verdicts` are in the same order. `verified` is False if there is no `age` query, in which case the
    objective causes no eviction. `remembers` is False while the history is too short to show a sustained breach.
    Objectives in one line that read the same share one `Objective`, which has that line in `latency`.
    """

    slo: Slo
    subjects: tuple[ObjectiveSubject, ...]
    verdicts: SoftLimitResults
    verified: bool
    remembers: bool
    samples: IndicatorSamples
    latency: LatencyObjective | None = None
    bounds: Mapping[str, Sequence[float]] = field(default_factory=dict)  # of each pod's buckets, in seconds

    @property
    def text(self) -> str:
        """The objective in words, such as `p99 <= 250ms`."""
        slo = self.slo
        if self.latency is not None:
            return str(self.latency)
        if slo.at_most is None:
            return f"{slo.name} >= {slo.at_least:g}"
        unit = slo.latency_unit
        return f"{slo.measure} <= {slo.at_most * unit * 1000:g}ms" if unit else f"{slo.name} <= {slo.at_most:g}"

    def describe(self, slack: float, pod: Pod | None = None) -> str:
        """Put a slack into words, such as `p99 410 ms against 250`. Of a pod's histogram, only the bucket is known."""
        slo = self.slo
        latency = self.latency
        limit = self.slo.at_most or 0.0
        if latency is not None and not latency.percentile:
            return f"{latency.indicator} {format_share(limit * (1 - slack))} against {format_share(limit)}"
        what, unit = (slo.measure, slo.latency_unit) if latency is None else (f"p{latency.percentile:g}", 1.0)
        if unit is None:
            return f"{slo.name} {format_slack(slack)}"
        seconds = limit * unit * (1 - slack)
        bounds = self.bounds.get(str(pod))
        value = format_bucket(seconds, bounds) if bounds else format_milliseconds(seconds)
        return f"{what} {value} ms against {format_milliseconds(limit * unit)}"

    def lasting(self) -> Iterator[Pod]:
        """Yield the pods with a sustained breach that is still ongoing."""
        for at in np.flatnonzero(self.verdicts.trouble & self.verdicts.breaching):
            yield from self.subjects[at].pods

    def breaching(self) -> Iterator[Pod]:
        """Yield the pods whose latest average is in breach of the objective, even if the breach has only just begun."""
        for at in np.flatnonzero(self.verdicts.breaching):
            yield from self.subjects[at].pods

    def breached(self) -> dict[str, list[ObjectiveReading]]:
        """Return the readings of each workload or bare pod that is currently in breach, keyed and sorted by name."""
        owners = {self.subjects[at].owner for at in np.flatnonzero(self.verdicts.breaching)}
        groups: dict[str, list[ObjectiveReading]] = {owner: [] for owner in sorted(owners)}
        if not groups:
            return groups
        for at, subject in enumerate(self.subjects):
            if subject.owner in groups:
                groups[subject.owner].append(self._reading(at))
        return groups

    def averages(self) -> Iterator[tuple[Pod, float]]:
        """Yield pods with their average slack, if known. A per-workload objective yields none."""
        if self.slo.per == "pod":
            for subject, average in zip(self.subjects, self.verdicts.average.tolist(), strict=True):
                if not math.isnan(average):
                    yield subject.pods[0], average

    def slack_history(self, index: int) -> tuple[Floats, Floats]:
        """Return the times and slacks of one subject's usable samples. The past is read only for those that miss."""
        slacks = slacks_of(self.samples.values[index], soft_limit(self.slo, consecutive=1))
        usable = np.isfinite(slacks) & (self.samples.times >= self.samples.since[index])
        return self.samples.times[usable], slacks[usable]

    def _reading(self, at: int) -> ObjectiveReading:
        average = self.verdicts.average.item(at)
        return ObjectiveReading(
            pods=self.subjects[at].pods,
            average=None if math.isnan(average) else average,
            trouble=self.verdicts.trouble.item(at),
            breaching=self.verdicts.breaching.item(at),
        )


def evaluate_objectives(
    history: SignalHistory,
    bound_pods: LiveBoundPods,
    *,
    policy: Policy,
    evictions: PastEvictions,
    workload_objectives: WorkloadObjectives,
) -> tuple[Objective, ...]:
    """Evaluate the policy's `slos`, and then the objectives in one line, against the history."""
    found = []
    for slo in policy.slos:
        measured = _workloads if slo.per == "workload" else _pods
        subjects = tuple(measured(_grid(slo, history), bound_pods, reached=slo_matcher(slo, policy)))
        found.append(_objective(slo, subjects, history, policy=policy, evictions=evictions))
    for latency, some in sorted(_subjects_by_objective(workload_objectives, history, bound_pods).items()):
        objective = _objective(_as_slo(latency), tuple(some), history, policy=policy, evictions=evictions)
        found.append(replace(objective, latency=latency, bounds=history.latency_bounds if latency.percentile else {}))
    return tuple(found)


def _subjects_by_objective(
    workload_objectives: WorkloadObjectives, history: SignalHistory, bound_pods: LiveBoundPods
) -> dict[LatencyObjective, list[ObjectiveSubject]]:
    found: dict[LatencyObjective, list[ObjectiveSubject]] = {}
    for workload in workload_objectives.values():
        objective = workload.latency
        if (
            objective is not None
            and not workload.problem
            and (grid := history.slos.get(objective.indicator)) is not None
        ):
            for name, pod in workload.pods.items():
                if name in grid.row:
                    found.setdefault(objective, []).append(
                        ObjectiveSubject(grid.row[name], (pod,), bound_pods.workload(pod))
                    )
    return found


@lru_cache(maxsize=4096)
def _as_slo(objective: LatencyObjective) -> Slo:
    """Return the soft limit of an objective in one line. Its selector and query are never used."""
    slo = Slo(name="line", selector=Selector(), indicator="none", at_most=objective.limit, window=AVERAGED_OVER)
    return slo.model_copy(update={"name": objective.indicator})


def soft_limit(slo: Slo, *, consecutive: int) -> SoftLimit:
    """Return an entry of `slos` as a `SoftLimit`, whose objective is NaN if the entry sets none."""
    more_is_better = slo.at_most is None
    objective = slo.at_least if more_is_better else slo.at_most
    return SoftLimit(
        objective=math.nan if objective is None else objective,
        more_is_better=more_is_better,
        window=slo.window,
        trigger=Trigger(below=slo.evict_below, clear_above=slo.clear_above, needed=consecutive),
    )


def evaluations_averaged(policy: Policy) -> int:
    """Return the largest number of evaluations that any objective averages over."""
    return max((samples_kept(slo.window, policy.signals.step) for slo in policy.slos), default=1)


def possibly_breaching(slo: Slo, history: SignalHistory) -> frozenset[str]:
    """Return the pods or workloads that may be in breach of an objective, judging by their latest average.

    This counts all samples, whereas the full evaluation excludes those from before a pod was Ready or before an
    eviction. No breach is missed, because excluding samples can make an average unknown but cannot change its value.
    """
    grid = _grid(slo, history)
    always = np.full(len(grid.objects), -math.inf)
    samples = IndicatorSamples(
        values=fresh_values(grid), times=history.times, step=history.step, since=always, judged_from=always
    )
    breaching = evaluate_soft_limit(samples, soft_limit(slo, consecutive=1)).breaching
    return frozenset(grid.objects[row] for row in np.flatnonzero(breaching))


def slack_by_pod(objectives: Iterable[Objective]) -> Mapping[str, float]:
    """Return the lowest known average slack of each pod, by UID."""
    return _least((pod.uid, average) for objective in objectives for pod, average in objective.averages())


def node_slacks(objectives: Iterable[Objective]) -> NodeSlacks:
    """Return the lowest average slack on each node twice: over all objectives, and over those with an `age` query."""
    measured = tuple(objectives)
    verified = [objective for objective in measured if objective.verified]
    least = _least(_nodes(measured))
    return NodeSlacks(any=least, verified=least if len(verified) == len(measured) else _least(_nodes(verified)))


def _grid(slo: Slo, history: SignalHistory) -> Grid:
    return history.slos.get(slo.name) or Grid.empty(len(history.times))


def _objective(
    slo: Slo,
    subjects: tuple[ObjectiveSubject, ...],
    history: SignalHistory,
    *,
    policy: Policy,
    evictions: PastEvictions,
) -> Objective:
    grid = _grid(slo, history)
    samples = _samples(grid, subjects, history, slo=slo, evictions=evictions)
    samples = replace(samples, ranges=_ranges(slo, [subject.row for subject in subjects], history, policy))
    limit = soft_limit(slo, consecutive=policy.eviction.consecutive)
    needed = samples_wanted(limit.window, history.step) + limit.trigger.needed - 1
    return Objective(
        slo=slo,
        subjects=subjects,
        verdicts=evaluate_soft_limit(samples, limit),
        verified=grid.verified,
        remembers=len(history.times) >= needed,
        samples=samples,
    )


def _ranges(slo: Slo, rows: list[int], history: SignalHistory, policy: Policy) -> Floats | None:
    """Return how far back each value looks. Its age is added, since a value may be repeated until the next sample."""
    known = history.slo_ranges.get(slo.name)
    ranges = policy.evidence_range(slo) if known is None else known[rows, -len(history.times) :]
    return None if ranges is None or not rows else ranges + np.fmax(0.0, _grid(slo, history).ages[rows])


def _pods(grid: Grid, bound_pods: LiveBoundPods, *, reached: PodMatcher) -> Iterator[ObjectiveSubject]:
    """Yield an `ObjectiveSubject` for each live pod that has a series and that the objective applies to."""
    matches: dict[tuple[str, int], bool] = {}  # replicas share their labels as one object
    for row, name in enumerate(grid.objects):
        pod = bound_pods.by_name.get(name)
        if pod is None:
            continue
        key = pod.namespace, id(pod.labels)
        if key not in matches:
            matches[key] = reached(pod)
        if matches[key]:
            yield ObjectiveSubject(row, (pod,), bound_pods.workload(pod))


def _workloads(grid: Grid, bound_pods: LiveBoundPods, *, reached: PodMatcher) -> Iterator[ObjectiveSubject]:
    """Yield an `ObjectiveSubject` for each workload that has a series and live pods. Bare pods are skipped."""
    members: dict[WorkloadRef, list[Pod]] = {}
    for pod in bound_pods:
        ref = bound_pods.workload(pod)
        if ref is not None and reached(pod):
            members.setdefault(ref, []).append(pod)
    # A series has no kind. It is a Job's only if no service has that name.
    services = {(ref.namespace, ref.name) for ref in members if keeps_running(ref.kind)}
    for ref, pods in members.items():
        row = grid.row.get(f"{ref.namespace}/{ref.name}")
        if row is not None and (keeps_running(ref.kind) or (ref.namespace, ref.name) not in services):
            yield ObjectiveSubject(row, tuple(pods), ref)


def slo_matcher(slo: Slo, policy: Policy) -> PodMatcher:
    """Return a predicate for the pods that an entry of `slos` applies to, by namespace and selector."""
    selector = slo.selector.compiled()
    named = frozenset(slo.namespaces)
    covers = named.__contains__ if named else policy.scope.namespaces.cover
    return lambda pod: covers(pod.namespace) and selector.matches(pod.labels)


def _samples(
    grid: Grid, subjects: Sequence[ObjectiveSubject], history: SignalHistory, *, slo: Slo, evictions: PastEvictions
) -> IndicatorSamples:
    """Return the samples of the given pods or workloads. A pod's samples count only from when it became Ready."""
    if slo.per == "workload":
        since = [-math.inf] * len(subjects)
        judged_from = [_last(evictions.last_by_workload, subject.workload) for subject in subjects]
    else:
        ready = (subject.pods[0].ready_since for subject in subjects)
        since = [math.inf if at is None else at for at in ready]
        judged_from = [_last(evictions.last_by_node, subject.pods[0].node) for subject in subjects]
    rows = [subject.row for subject in subjects]
    values = np.empty((0, len(history.times)))
    if rows:  # many objectives may share a grid, so only their own rows are touched
        values = fresh_values(replace(grid, values=grid.values[rows], states=grid.states[rows]))
    return IndicatorSamples(
        values=values,
        times=history.times,
        step=history.step,
        since=np.array(since, dtype=np.float64),
        judged_from=np.array(judged_from, dtype=np.float64),
    )


def _last[Key](evicted_at: Mapping[Key, float], key: Key | None) -> float:
    """Return the time of the last eviction for a key, or minus infinity if there was none."""
    return -math.inf if key is None else evicted_at.get(key, -math.inf)


def _nodes(objectives: Iterable[Objective]) -> Iterator[tuple[str, float]]:
    return ((pod.node or "", average) for objective in objectives for pod, average in objective.averages())


def _least(named: Iterable[tuple[str, float]]) -> Mapping[str, float]:
    least: dict[str, float] = {}
    for name, average in named:
        least[name] = min(average, least.get(name, math.inf))
    return least

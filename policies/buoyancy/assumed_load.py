"""Assumed load: the effect of recently bound or ended pods on node scores, until samples reflect it.

`dR = sum(use * f) / capacity` with `use = request * ratio`, positive for a bound pod and negative for an ended one.
`ratio` is the workload's usage per requested unit. Only additive resources that pods can request have assumed load.
`estimate_use` derives the workloads' use from their signals, for the extender, cycles and plans alike.

The extender learns of a binding from its watch, so pods that are placed before that event arrives see the node's
earlier score. A new pod's load can be underestimated until it is measured, mainly in workloads of one or two pods,
because the queries for workloads use `rate()` alone. They do so in order that short-lived pods do not count in full.
"""

import math
import sys
from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from itertools import chain
from typing import Final, NamedTuple

import numpy as np
from numpy.typing import NDArray

from policies.buoyancy.expected_use import ExpectedUse, ReplicaUse
from policies.buoyancy.resource_mix import Requested, find_mixes
from policies.buoyancy.saturation import Anchors, Saturation, capacity, per_unit
from policies.model.signals import Signals
from policies.model.workload_names import SHORTEST_CUT, full_names
from policies.scope import live_workload, workload_of
from policies.values.cluster import Node
from policies.values.index import bound_node
from policies.values.indexer import summarise
from policies.values.pods import Pod
from policies.values.resources import PODS
from policies.values.signals import Floats, Grid, ResourceReadings, SignalHistory, UseHistory

type Ratios = Mapping[tuple[str, str], float]
type Shape = tuple[int | None, ...]

_LEAST_MEASURED: Final = 0.5  # replicas; dividing by less would magnify the first samples of a new workload


@dataclass(frozen=True, slots=True, kw_only=True)
class SampleWindow:
    """The time of the newest sample of a node's resource, and the window of its rate."""

    newest: float
    rate_window: float


def unseen_share(at: float, sampling: SampleWindow) -> float:
    """Return the fraction of a load change that the newest sample does not reflect yet (`f` in the design).

    It is 1 for a change after the sample, otherwise `1 - (newest - at) / rate_window`, down to 0 once a whole window
    has passed. A gauge (window 0) reflects a change immediately.
    """
    age = sampling.newest - at
    if age < 0:
        return 1.0
    return max(0.0, 1.0 - age / sampling.rate_window) if sampling.rate_window > 0 else 0.0


def assumed_node_load(changes: Iterable[tuple[float, float]], *, sampling: SampleWindow, full_capacity: float) -> float:
    """Return the assumed load of one node and resource. `full_capacity` is the capacity at a score of 1.

    A change is a time (Unix seconds) and a usage, which is negative for a pod that ended.
    """
    total = sum(use * unseen_share(at, sampling) for at, use in changes)
    load = total / full_capacity if full_capacity > 0 else 0.0
    return load if math.isfinite(load) else 0.0


def assumed_loads(
    rows: NDArray[np.intp], at: Floats, use: Floats, *, newest: Floats, rate_window: float, full_capacity: Floats
) -> Floats:
    """Compute `assumed_node_load` for all nodes. The first three arrays are by change, and the others by node."""
    with np.errstate(all="ignore"):  # non-finite results become 0 below
        age = newest[rows] - at
        seen = np.clip(age / rate_window, 0.0, 1.0) if rate_window > 0 else np.ones_like(age)
        unseen = np.where(age < 0, 1.0, 1.0 - seen)
        total = np.bincount(rows, weights=use * unseen, minlength=len(newest))
        load = total / full_capacity
    return np.where(np.isfinite(load) & (full_capacity > 0), load, 0.0)


def with_load(scores: Floats, loads: Floats) -> Floats:
    """Add assumed load to scores, with a minimum of 0. Missing scores stay missing."""
    return np.maximum(scores + loads, 0.0)


def full_capacity(node: Node | None, resource: str, anchors: Anchors) -> float:
    """Return the capacity that corresponds to a score of 1 on a node; NaN if the node declares none."""
    return math.nan if node is None else capacity(node.allocatable, resource) * anchors.span


def newest_samples(saturation: Saturation, k: int) -> Floats:
    """Return the time of each node's newest sample of a resource, or the evaluation time if that is unknown."""
    newest = saturation.newest_sample[k]
    times: Floats = np.where(np.isfinite(newest), newest, saturation.now)
    return times


@dataclass(frozen=True, slots=True)
class PodTransition:
    """An event in which a pod was bound or ended.

    `at` is in Unix seconds, and `workload` comes from `policies.scope.workload_of`.
    """

    at: float
    pod: Pod
    workload: str
    ended: bool = False


def use_ratios(
    history: SignalHistory, *, signals: Signals, requested: Requested, turns: Iterable[PodTransition]
) -> Ratios:
    """Return the ratio of usage to requests by workload and resource, where both are known.

    Pods bound within the rate window are not in the measured usage yet, so their requests are left out. Otherwise a
    workload that was just scaled up would seem to use little of what it requests.
    """
    now = float(history.times[-1])
    came = [turn for turn in turns if not turn.ended]
    ratios: dict[tuple[str, str], float] = {}
    for resource, readings in history.resources.items():
        signal = signals.resources.get(resource)
        if signal is None or not signal.additive or readings.workload is None or not readings.workload.objects:
            continue
        unsettled: Counter[str] = Counter()
        settled_before = now - _carried_for(readings.workload) - signal.rate_window
        for turn in came:
            if turn.at > settled_before:
                unsettled[turn.workload] += turn.pod.requests[resource]
        unit = per_unit(resource)
        for workload, use in zip(readings.workload.objects, readings.workload.values[:, -1].tolist(), strict=True):
            settled = requested.get(workload, {}).get(resource, 0) - unsettled.get(workload, 0)
            if settled > 0 and math.isfinite(use):
                ratios[workload, resource] = use / (settled / unit) if use >= 0 else 1.0
    return ratios


class WorkloadPod(NamedTuple):
    """A bound pod and the `namespace/name` of its workload."""

    pod: Pod
    workload: str


@dataclass(frozen=True, slots=True, kw_only=True)
class LoadEstimator(ExpectedUse):
    """Turns the expected use of pods into shares of their nodes."""

    saturation: Saturation
    signals: Signals
    nodes: Mapping[str, Node]
    _rooms: dict[str, dict[str, float]] = field(default_factory=dict, init=False, repr=False, compare=False)
    _shapes: dict[Shape, dict[str, float]] = field(default_factory=dict, init=False, repr=False, compare=False)
    _additive: tuple[str, ...] = field(init=False, repr=False, compare=False)

    def __post_init__(self) -> None:
        additive = tuple(name for name, signal in self.signals.resources.items() if signal.additive)
        object.__setattr__(self, "_additive", additive)

    def relief(self, pods: Sequence[WorkloadPod], node: str) -> dict[str, float]:
        """Return how much a node's score for each additive resource would fall without these pods."""
        rooms = self._rooms.get(node)
        if rooms is None:
            rooms = self._rooms[node] = self._rooms_on(node)
        ratios = self.ratios
        uses = dict.fromkeys(rooms, 0.0)
        for pod, workload in pods:
            amounts = pod.requests.amounts
            for resource in rooms:
                requested = amounts.get(resource)
                if requested:
                    uses[resource] += requested * ratios.get((workload, resource), 1.0)
        return {resource: use / rooms[resource] for resource, use in uses.items() if use > 0}

    def shares(self, pod: Pod, workload: str, node: str) -> dict[str, float]:
        """Return how much a new pod is expected to add to a node's score for each additive resource."""
        rooms = self._rooms_on(node)
        return {name: self.present(pod, workload, name) * per_unit(name) / room for name, room in rooms.items()}

    def most(self, pods: Sequence[WorkloadPod], node: str) -> float:
        """Return the largest drop in any resource's score, an upper bound on the headroom gained."""
        # The largest value of `relief`, without its dictionaries: a call may offer 1,000 nodes.
        rooms = self._rooms.get(node)
        if rooms is None:
            rooms = self._rooms[node] = self._rooms_on(node)
        most = 0.0
        for resource, room in rooms.items():
            use = 0.0
            for pod, workload in pods:
                if requested := pod.requests.amounts.get(resource):
                    use += requested * self.ratios.get((workload, resource), 1.0)
            if use / room > most:  # noqa: PLR1730  # quicker than `max`
                most = use / room
        return most

    def of_node(self, node: str, turns: Sequence[PodTransition]) -> list[float]:
        """Return one node's assumed load by resource, ordered as in `Saturation`."""
        row = self.saturation.row[node]
        return [self._load(k, node, row, turns) for k in range(len(self.saturation.resources))]

    def of_all(self, turns: Iterable[PodTransition]) -> Floats:
        """Return the assumed load of all nodes, as an array with one row per resource and one column per node."""
        since = self._all_sampled_before()
        known = [turn for turn in turns if turn.at > since and turn.pod.node in self.saturation.row]
        rows = np.array([self.saturation.row[turn.pod.node or ""] for turn in known], dtype=np.intp)
        at = np.array([turn.at for turn in known], dtype=np.float64)
        loads = np.zeros((len(self.saturation.resources), len(self.saturation.nodes)))
        for k, resource in enumerate(self.saturation.resources):
            signal = self.signals.resources[resource]
            if signal.additive and known:
                loads[k] = assumed_loads(
                    rows,
                    at,
                    np.array([self._signed(turn, resource) for turn in known]),
                    newest=newest_samples(self.saturation, k),
                    rate_window=signal.rate_window,
                    full_capacity=self.capacities(resource),
                )
        return loads

    def _all_sampled_before(self) -> float:
        """Return the time up to which every node's samples fully reflect the pods that came and went."""
        return min(
            (
                float(newest_samples(self.saturation, k).min(initial=math.inf)) - signal.rate_window
                for k, resource in enumerate(self.saturation.resources)
                if (signal := self.signals.resources[resource]).additive
            ),
            default=math.inf,
        )

    def _load(self, k: int, node: str, row: int, turns: Sequence[PodTransition]) -> float:
        resource = self.saturation.resources[k]
        signal = self.signals.resources[resource]
        if not signal.additive or not turns:
            return 0.0
        newest = self.saturation.newest_sample.item(k, row)
        sampling = SampleWindow(
            newest=newest if np.isfinite(newest) else self.saturation.now, rate_window=signal.rate_window
        )
        room = full_capacity(self.nodes.get(node), resource, Anchors(signal.zero, signal.full))
        changes = ((turn.at, self._signed(turn, resource)) for turn in turns)
        return assumed_node_load(changes, sampling=sampling, full_capacity=room)

    def _signed(self, turn: PodTransition, resource: str) -> float:
        use = self.present(turn.pod, turn.workload, resource)
        return -use if turn.ended else use

    def _rooms_on(self, node: str) -> dict[str, float]:
        """Return the amount of each additive resource that corresponds to a score of 1 on a node, in request units.

        Cached by allocatable amounts, which most nodes share, so that the first lookup after a poll is cheap.
        """
        known = self.nodes.get(node)
        if known is None:
            return {}
        shape = tuple(map(known.allocatable.amounts.get, self._additive))
        rooms = self._shapes.get(shape)
        if rooms is None:
            rooms = self._shapes[shape] = self._rooms_of(known)
        return rooms

    def _rooms_of(self, node: Node) -> dict[str, float]:
        signals = {resource: self.signals.resources[resource] for resource in self._additive}
        rooms = {
            resource: full_capacity(node, resource, Anchors(signal.zero, signal.full)) * per_unit(resource)
            for resource, signal in signals.items()
        }
        return {resource: room for resource, room in rooms.items() if room > 0}

    def capacities(self, resource: str) -> Floats:
        """Return the use at which each node's score is 1, ordered as in `Saturation`; NaN where none is declared."""
        signal = self.signals.resources[resource]
        nodes = map(self.nodes.get, self.saturation.nodes)
        declared = np.array([0 if node is None else node.allocatable[resource] for node in nodes], np.float64)
        return np.where(declared > 0, declared / per_unit(resource), np.nan) * Anchors(signal.zero, signal.full).span


def estimate_use(
    history: SignalHistory,
    *,
    signals: Signals,
    requested: Requested,
    turns: Sequence[PodTransition],
) -> ExpectedUse:
    """Return the expected use of all workloads, given the total requests of their bound pods."""
    now = float(history.times[-1])
    resources = {name: _by_full_name(readings, requested) for name, readings in history.resources.items()}
    for name, readings in resources.items():
        if readings.replicas is not None and readings.workload is not None and name in signals.resources:
            unseen = _unseen_replicas(turns, SampleWindow(newest=now, rate_window=signals.resources[name].rate_window))
            total = _rescaled(readings.workload, readings.replicas, requested=requested, unseen=unseen)
            resources[name] = replace(readings, workload=total)
    history = replace(history, resources=resources)
    by_resource = {}
    for name, readings in history.resources.items():
        signal = signals.resources.get(name)
        if signal is not None and signal.additive and readings.workload is not None and readings.history is not None:
            read_at = now - _carried_for(readings.workload)
            unseen = _unseen_replicas(turns, SampleWindow(newest=read_at, rate_window=signal.rate_window))
            by_resource[name] = _replica_use(readings.workload, readings.history, requested=requested, unseen=unseen)
    ratios = use_ratios(history, signals=signals, requested=requested, turns=turns)
    mixes = find_mixes(signals, requested, partial(_present_use, history, signals, requested, turns))
    return ExpectedUse(ratios=ratios, replicas=by_resource, mixes=mixes)


def _present_use(
    history: SignalHistory, signals: Signals, requested: Requested, turns: Sequence[PodTransition], resource: str
) -> dict[str, float]:
    """Return what one replica of each measured workload uses now."""
    readings = history.resources.get(resource)
    signal = signals.resources.get(resource)
    if signal is None or readings is None or (total := readings.workload) is None or not total.objects:
        return {}
    read_at = float(history.times[-1]) - _carried_for(total)
    unseen = _unseen_replicas(turns, SampleWindow(newest=read_at, rate_window=signal.rate_window))
    use = total.values[:, -1] / _measured_replicas(total, requested, unseen)
    return dict(zip(total.objects, use.tolist(), strict=True))


def estimate_use_of(
    by_node: Mapping[str, Sequence[Pod]], history: SignalHistory, *, signals: Signals, ratios_for: Collection[Pod]
) -> ExpectedUse:
    """Return the expected use of workloads, given all bound pods by node.

    Adding up requests is the costly part, so it is done only for the workloads whose pods are all in `ratios_for`.
    """
    totals = requested_by_workload(ratios_for)
    return _estimate_use(
        history, signals, totals=totals, pods=ratios_for, list_workloads=lambda: workloads_by_node(by_node)
    )


def estimate_use_of_all(pods: Mapping[str, Pod], history: SignalHistory, *, signals: Signals) -> ExpectedUse:
    """Return the expected use of every workload, given a snapshot's pods. Only those that changed are added up anew."""
    by_workload = summarise(pods, live_workload, _requested_if_bound)
    totals = {workload: amounts for requested in by_workload.values() for workload, amounts in requested.items()}
    bound = chain.from_iterable(summarise(pods, bound_node, tuple).values())
    list_workloads = partial(summarise, pods, bound_node, _workloads_of)
    return _estimate_use(history, signals, totals=totals, pods=bound, list_workloads=list_workloads)


def _requested_if_bound(pods: Collection[Pod]) -> Requested:
    return requested_by_workload(filter(bound_node, pods))


def _estimate_use(
    history: SignalHistory,
    signals: Signals,
    *,
    totals: Requested,
    pods: Iterable[Pod],
    list_workloads: Callable[[], Mapping[str, Sequence[str]]],
) -> ExpectedUse:
    """`totals` has the requests of `pods`, and `list_workloads` returns the workloads of all pods by node."""
    has_history = any(readings.history is not None for readings in history.resources.values())
    may_share = any(len(name) > SHORTEST_CUT for name in totals)  # its measured name, with a workload elsewhere
    everyone = list_workloads() if has_history or may_share else {}
    residents = everyone if has_history else {}
    replicas = Counter(chain.from_iterable(everyone.values()))
    requested = {**{name: {PODS: count} for name, count in replicas.items()}, **totals}
    if not requested:
        return ExpectedUse()
    turns = recent_bindings(pods, signals=signals, now=float(history.times[-1]))
    return replace(estimate_use(history, signals=signals, requested=requested, turns=turns), residents=residents)


def workloads_by_node(by_node: Mapping[str, Sequence[Pod]]) -> Mapping[str, Sequence[str]]:
    return {node: _workloads_of(pods) for node, pods in by_node.items()}


def _workloads_of(pods: Collection[Pod]) -> Sequence[str]:
    return [sys.intern(workload_of(pod)) for pod in pods]  # so that replicas share one string


def recent_bindings(pods: Iterable[Pod], *, signals: Signals, now: float) -> list[PodTransition]:
    """Return the bindings that even a fresh sample may not reflect yet."""
    window = max((signal.rate_window for signal in signals.resources.values()), default=0)
    since = now - signals.stale_after - signals.calm_step - window
    return [
        PodTransition(pod.bound_at, pod, workload_of(pod))
        for pod in pods
        if pod.bound_at is not None and pod.bound_at > since
    ]


def requested_by_workload(pods: Iterable[Pod]) -> Requested:
    """Return the total requests of each workload's pods, by resource."""
    alike: defaultdict[object, list[Pod]] = defaultdict(list)
    for pod in pods:  # the pods of one template share these parts, so each template is added up once
        alike[pod.namespace, id(pod.owner or pod), id(pod.labels), id(pod.requests)].append(pod)
    sums: dict[str, dict[str, int]] = {}
    for group in alike.values():
        amounts = sums.setdefault(workload_of(group[0]), {})
        for name, requested in group[0].requests.amounts.items():
            amounts[name] = amounts.get(name, 0) + requested * len(group)
    return sums


def _by_full_name(readings: ResourceReadings, workloads: Collection[str]) -> ResourceReadings:
    """Return the readings with long workloads under their own names, and without rows that mix several."""
    grid = readings.workload
    past = readings.history
    if grid is None or not (full := full_names(workloads, measured=grid.row)):
        return readings
    kept = {name: row for row, measured in enumerate(grid.objects) if (name := full.get(measured, measured))}
    rows = np.array([*kept.values()], np.intp)
    named = Grid.of(
        tuple(kept), values=grid.values[rows], states=grid.states[rows], ages=grid.ages[rows], verified=grid.verified
    )
    if past is not None:
        past = UseHistory(times=past.times, row=named.row, values=past.of(grid.objects)[rows])
    return replace(readings, workload=replace(named, carried=_carried_for(grid)), history=past)


def _carried_for(grid: Grid) -> float:
    return float(np.max(grid.carried, initial=0.0))


def _unseen_replicas(turns: Iterable[PodTransition], sampling: SampleWindow) -> Mapping[str, float]:
    """Return how many more replicas each workload has than its measured use reflects; negative if it has fewer."""
    unseen: defaultdict[str, float] = defaultdict(float)
    for turn in turns:
        share = unseen_share(turn.at, sampling)
        unseen[turn.workload] += -share if turn.ended else share
    return unseen


def _rescaled(total: Grid, replicas: Mapping[str, int], *, requested: Requested, unseen: Mapping[str, float]) -> Grid:
    """Return sums over `replicas` as if they were measured now, since a workload may have been scaled meanwhile."""
    then = np.array([replicas.get(name, np.nan) for name in total.objects])
    return replace(total, values=total.values * (_measured_replicas(total, requested, unseen) / then)[:, None])


def _measured_replicas(total: Grid, requested: Requested, unseen: Mapping[str, float]) -> Floats:
    # Every pod requests one of the resource `pods`.
    measured = np.array(
        [amounts.get(PODS, 0) if amounts else 0 for amounts in map(requested.get, total.objects)], np.float64
    )
    for name in unseen.keys() & total.row.keys():
        measured[total.row[name]] -= unseen[name]
    return np.where(measured > _LEAST_MEASURED, measured, np.nan)


def _replica_use(total: Grid, past: UseHistory, *, requested: Requested, unseen: Mapping[str, float]) -> ReplicaUse:
    present = total.values[:, -1] / _measured_replicas(total, requested, unseen)
    return ReplicaUse.of(total.row, present, past.values if past.row is total.row else past.of(total.objects))

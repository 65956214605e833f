"""The saturation of a resource, which puts CPU, memory and every other resource on one scale.

    raw        = use, without page cache, plus pressure once the use reaches the gate
    saturation = max(0, (raw - zero) / (full - zero))

0 is idle, 1 is full, and more than 1 is saturated. Pressure is the share of time that tasks wait for the resource.
For example, take `zero` 0, `full` 1 and a gate of 0.8. A use of 0.9 with a pressure of 0.2 then gives 1.1.

`compute_saturation` applies this to every resource, node and evaluation time. A missing or stale reading gives a
missing score (NaN), never 0. The code calls a saturation a score, and the design calls it `R`.

A part of a score may be no shortage at all. That part is its *doubt*:

* A working set may be page cache, as far as the source cannot tell.
* Pressure that the use does not explain may come from a pod's own limit.
* A Job may only take the cores that are free (`leftovers.py`).

Such a node is no destination of a move, and new pods avoid it. But doubt costs no workload its spread.

Setting `full` below `zero` inverts the scale, as for free memory. A node that reboots within one rate window reads as
busy until that window has passed.
"""

import math
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Final, overload

import numpy as np
from numpy.typing import NDArray

from policies.model.kubelet import IO
from policies.model.signals import ResourceSignal, Signals
from policies.values.resources import CPU, MEMORY, Resources
from policies.values.signals import Floats, Freshness, Grid, ResourceReadings, SignalHistory, States

type Flags = NDArray[np.bool_]

DIGITS: Final = 9
# `1 - 0.9` is 0.09999999999999998: without a tolerance, a node at R = 0.9 would be refused at a threshold of 0.1.
TOLERANCE: Final = 1e-9
# Some nodes cannot report pressure. Their use never exceeds 1, so they would never count as saturated. Their
# pressure is therefore estimated, with numbers that make a use above 0.9 count as saturated.
_WAITING_FROM: Final = 0.85
_WAITING_SLOPE: Final = 2.0
_CLEARLY_LONGER: Final = 0.2  # share of time; arbitrary: real servers get their work in bursts


@dataclass(frozen=True, slots=True)
class Anchors:
    """The raw values that mean "no contention" and "saturated"."""

    zero: float = 0.0
    full: float = 1.0

    @property
    def span(self) -> float:
        """The raw range `full - zero`: negative if lower values are worse, NaN if it is zero or not finite."""
        width = self.full - self.zero
        return width if math.isfinite(width) and width != 0 else math.nan


def normalise(raw: Floats, anchors: Anchors) -> Floats:
    """Return the scores of raw values; the score is NaN for a non-finite value or if `full` equals `zero`."""
    with np.errstate(over="ignore", invalid="ignore"):
        score = np.maximum(0.0, (raw - anchors.zero) / anchors.span)
    return np.where(np.isfinite(score), score, np.nan)


def gated(use: Floats, pressure: Floats, gate: float) -> Floats:
    """Add pressure to usage wherever usage reaches the gate, the level at which pressure starts to count.

    Below the gate pressure is ignored, because on an idle node it does not come from neighbours. If the gate is
    reached but pressure is missing, the result is the usage alone. That is only a lower bound, which the caller must
    mark (see `pressure_lacking`).
    """
    reached = ~below(use, gate) & np.isfinite(pressure)
    with np.errstate(over="ignore"):
        return use + np.maximum(0.0, np.where(reached, pressure, 0.0))


def estimated_pressure(use: Floats) -> Floats:
    """Return the CPU pressure assumed for a node that cannot report any: `2 * (use - 0.85)`, and at least 0."""
    return np.maximum(0.0, _WAITING_SLOPE * (use - _WAITING_FROM))


def stalls(use: Floats, waits: Floats) -> Flags:
    """Return on which nodes tasks wait clearly longer than the use can explain.

    Even on a single CPU, random arrivals queue for only the square of the use. More than that comes from a pod's own
    limit, or from a node that delivers less than it declares.
    """
    return np.asarray(waits > use**2 + _CLEARLY_LONGER)


def pressure_lacking(use: Floats, pressure: Floats, gate: float) -> Flags:
    """Return a mask of the scores that are only lower bounds: usage reaches the gate, but pressure is unknown."""
    return np.asarray(np.isfinite(use) & ~below(use, gate) & ~np.isfinite(pressure), dtype=np.bool_)


def shares_of(use: Floats, capacity: Floats, anchors: Anchors) -> Floats:
    """Return pods' scores for an additive resource: `use / capacity / span`, on the scale of the node's score.

    `use` and `capacity` have the same unit. `zero` is the node's baseline, so it is not subtracted for each pod.
    """
    with np.errstate(over="ignore", invalid="ignore", divide="ignore"):
        score = np.maximum(0.0, use / capacity / anchors.span)
    return np.where(np.isfinite(score) & (capacity > 0), score, np.nan)


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Saturation:
    """The saturation scores of every resource on every node over time.

    The arrays are K resources (alphabetical) x N nodes x T evaluation times (Unix seconds, oldest first). `scores` is
    NaN where nothing is known. `states` says why a score is incomplete. `whole` is False for a missing score and for
    one that is only a lower bound. `verified` is False for a resource without an `age` query. `newest_sample` (K x N,
    Unix seconds) is NaN where the age is not known. `pressure` is the part of each score that comes from pressure, and
    `gates` (K) is the score at which pressure starts to count (NaN for a resource without a gate).

    The pressure of the nodes in `by_use` is estimated. A resource that a node cannot measure has no score there, but is
    `whole`: the node is judged by the others.

    `doubt` (K x N) and `cpu_waits` (N) are of the newest evaluation. The latter is the CPU pressure at any use, or NaN.
    """

    times: Floats
    step: float
    nodes: tuple[str, ...]
    row: Mapping[str, int]
    resources: tuple[str, ...]
    scores: Floats
    states: States
    whole: Flags
    verified: Flags
    newest_sample: Floats
    pressure: Floats
    gates: Floats
    doubt: Floats
    cpu_waits: Floats
    by_use: frozenset[str] = frozenset()

    @property
    def now(self) -> float:
        return float(self.times[-1])

    @property
    def needed(self) -> Flags:
        """The resources without which a node does not count as measured. Its disks only rank it behind the others."""
        return np.array([name != IO or len(self.resources) == 1 for name in self.resources], np.bool_)


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class _Layer:
    """One resource's slice of a `Saturation`: N x T arrays, and what is known of the newest sample by node."""

    scores: Floats
    states: States
    whole: Flags
    verified: bool
    newest_sample: Floats
    pressure: Floats
    gate: float
    doubt: Floats
    waits: Floats


def compute_saturation(history: SignalHistory, signals: Signals, *, nodes: Sequence[str]) -> Saturation:
    """Compute the saturation scores of the given nodes from their metric history.

    A node without a series has missing scores. Series of other nodes are ignored.

    Raises:
        ValueError: a grid does not cover the evaluation times; the message names the resource and both lengths.
    """
    names = tuple(nodes)
    resources = tuple(sorted(signals.resources))
    layers = [_score_resource(history, signals.resources[name], name=name, nodes=names) for name in resources]
    shape = (len(names), len(history.times))
    estimated_nodes = frozenset[str]().union(*(readings.by_use for readings in history.resources.values()))
    return Saturation(
        times=history.times,
        step=history.step,
        nodes=names,
        row={name: at for at, name in enumerate(names)},
        resources=resources,
        scores=_stack([layer.scores for layer in layers], shape, np.float64),
        states=_stack([layer.states for layer in layers], shape, np.uint8),
        whole=_stack([layer.whole for layer in layers], shape, np.bool_),
        verified=np.array([layer.verified for layer in layers], dtype=np.bool_),
        newest_sample=_stack([layer.newest_sample for layer in layers], shape[:1], np.float64),
        pressure=_stack([layer.pressure for layer in layers], shape, np.float64),
        gates=np.array([layer.gate for layer in layers], dtype=np.float64),
        doubt=_stack([layer.doubt for layer in layers], shape[:1], np.float64),
        cpu_waits=layers[resources.index(CPU)].waits if CPU in resources else np.full(len(names), np.nan),
        by_use=estimated_nodes,
    )


def fresh_values(grid: Grid) -> Floats:
    """Return a grid's values, with NaN in place of any that are not fresh or not finite."""
    return np.where((grid.states == Freshness.FRESH) & np.isfinite(grid.values), grid.values, np.nan)


def _score_resource(history: SignalHistory, signal: ResourceSignal, *, name: str, nodes: tuple[str, ...]) -> _Layer:
    readings = history.resources.get(name) or ResourceReadings(node=Grid.empty())
    use = _aligned(readings.node, nodes, times=history.times, what=f"{name}.node")
    used = use.values
    certain = None  # what is left of a raw value without its doubt, if it has any
    if name == MEMORY and signal.node_per == "allocatable":
        cache = _aligned(readings.cache or Grid.empty(), nodes, times=history.times, what=f"{name}.cache").values
        certain = np.fmax(used - cache, 0.0)  # where the cache is not measured, all of the working set may be cache
        if not readings.cache_is_bound:
            used = np.where(np.isnan(used - cache), used, certain)

    raw = used
    states = use.states
    verified = readings.node.verified
    only_lower_bound = np.zeros(raw.shape, dtype=np.bool_)
    waits = np.full(raw.shape, np.nan)
    if signal.pressure is not None:
        grid = readings.pressure or Grid.empty()
        pressure = _aligned(grid, nodes, times=history.times, what=f"{name}.pressure")
        waits = pressure.values
        if readings.by_use:
            waits = np.where(_among(nodes, readings.by_use), estimated_pressure(used), waits)
        raw = gated(used, waits, signal.gate)
        if name == CPU:
            certain = used + estimated_pressure(used)
        # A busy node without a pressure reading may be worse off than its use shows. Its state says what is missing.
        only_lower_bound = pressure_lacking(used, waits, signal.gate)
        states = np.where(only_lower_bound, pressure.states, use.states)
        verified = verified and (grid.verified or not grid.objects)

    anchors = Anchors(signal.zero, signal.full)
    scores = normalise(raw, anchors)
    # A fresh reading may still give no score, for example if it is infinite. It must not be reported as fresh.
    unusable = ~np.isfinite(scores) & (states == Freshness.FRESH)
    whole = np.isfinite(scores) & ~only_lower_bound
    # A node that cannot measure this resource will never have a score. It is judged by its other resources.
    if readings.unsupported:
        whole = whole | _among(nodes, readings.unsupported)
    return _Layer(
        scores=scores,
        states=np.where(unusable, np.uint8(Freshness.NAN), states),
        whole=whole,
        verified=verified,
        newest_sample=use.newest_sample,
        pressure=np.maximum(0.0, scores - normalise(used, anchors)),
        gate=math.nan if signal.pressure is None else (signal.gate - anchors.zero) / anchors.span,
        doubt=np.fmax(0.0, _newest(scores) - normalise(_newest(raw if certain is None else certain), anchors)),
        waits=_newest(waits),
    )


def _newest(values: Floats) -> Floats:
    return values[:, -1] if values.shape[1] else np.full(len(values), np.nan)


def _among(nodes: Sequence[str], names: Collection[str]) -> Flags:
    """Return a column that marks the named nodes."""
    return np.array([node in names for node in nodes], np.bool_)[:, None]


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class _Aligned:
    """The fresh readings of one query, with one row for each node."""

    values: Floats
    states: States
    newest_sample: Floats


def _aligned(grid: Grid, nodes: tuple[str, ...], *, times: Floats, what: str) -> _Aligned:
    """Return a grid's rows in the order of the nodes; a node without a row is missing throughout."""
    shape = (len(nodes), len(times))
    if not grid.objects or not shape[1]:
        nothing = np.full(shape, np.nan)
        missing = np.full(shape, Freshness.MISSING, dtype=np.uint8)
        return _Aligned(values=nothing, states=missing, newest_sample=np.full(shape[0], np.nan))
    if grid.values.shape[1] != shape[1]:
        raise ValueError(f"{what}: expected {shape[1]} columns, one per evaluation time, got {grid.values.shape[1]}")
    fresh = fresh_values(grid)
    if grid.objects == nodes:
        return _Aligned(values=fresh, states=grid.states, newest_sample=times[-1] - grid.ages[:, -1])
    rows = np.fromiter((grid.row.get(name, -1) for name in nodes), dtype=np.intp, count=shape[0])
    absent = rows < 0
    values = fresh[rows]
    states = grid.states[rows]
    newest = times[-1] - grid.ages[rows, -1]
    values[absent] = np.nan
    states[absent] = Freshness.MISSING
    newest[absent] = np.nan
    return _Aligned(values=values, states=states, newest_sample=newest)


def _stack[Kind: np.generic](parts: list[NDArray[Kind]], shape: tuple[int, ...], kind: type[Kind]) -> NDArray[Kind]:
    """Stack the per-resource arrays, or return an empty array of the right type and shape if there are none."""
    return np.stack(parts) if parts else np.empty((0, *shape), dtype=kind)


def trim_history(history: SignalHistory, *, span: float) -> SignalHistory:
    """Trim a history to the evaluations within `span` of the newest one.

    A long-running descheduler keeps more history than a single run can query, and would otherwise decide differently.
    """
    if not len(history.times):
        return history
    # Unix seconds are only exact to 1e-7. Without a margin, an evaluation exactly `span` ago might be dropped.
    margin = history.step / 1000
    kept = history.times >= history.times[-1] - span - margin
    if kept.all():
        return history
    return replace(
        history,
        times=history.times[kept],
        resources={name: _cut_readings(readings, kept) for name, readings in history.resources.items()},
        slos={name: _cut(grid, kept) for name, grid in history.slos.items()},
    )


def _cut_readings(readings: ResourceReadings, kept: Flags) -> ResourceReadings:
    pressure = None if readings.pressure is None else _cut(readings.pressure, kept)
    cache = None if readings.cache is None else _cut(readings.cache, kept)
    return replace(readings, node=_cut(readings.node, kept), pressure=pressure, cache=cache)


def _cut(grid: Grid, kept: Flags) -> Grid:
    if not grid.objects:
        return grid
    return replace(grid, values=grid.values[:, kept], states=grid.states[:, kept], ages=grid.ages[:, kept])


def coverage(saturation: Saturation, *, among: Collection[str]) -> float:
    """Return the share of the named nodes whose verified and needed resources are complete at the newest evaluation.

    A resource is verified if it has an `age` query. Other resources are ignored, as they never cause an eviction.
    Without nodes or verified resources the share is 0.
    """
    counted = saturation.verified & saturation.needed
    if not among or not counted.any() or not len(saturation.times):
        return 0.0
    covered = np.all(saturation.whole[counted][:, :, -1], axis=0)
    rows = [saturation.row[name] for name in among if name in saturation.row]
    return float(np.count_nonzero(covered[rows])) / len(among)


@dataclass(frozen=True, slots=True, kw_only=True)
class Measured:
    """Of `nodes` scored nodes, `fresh` counts by resource those with a score. `ever` has the resources that had one.

    `unsupported` counts by resource the nodes that cannot measure it, of which no score is expected.
    """

    nodes: int = 0
    fresh: Mapping[str, int] = field(default_factory=dict)
    ever: frozenset[str] = frozenset()
    unsupported: Mapping[str, int] = field(default_factory=dict)

    def after(self, saturation: Saturation | None) -> Measured:
        """Return the counts of a newer evaluation. None stands for one that measured nothing."""
        if saturation is None:
            return Measured(nodes=self.nodes, ever=self.ever, unsupported=self.unsupported)
        newest = saturation.scores[:, :, -1:]
        fresh_counts = np.isfinite(newest).sum(axis=(1, 2)).tolist()
        fresh = dict(zip(saturation.resources, fresh_counts, strict=True))
        ever = self.ever.union(name for name, count in fresh.items() if count)
        # A score is both missing and `whole` only where the node cannot measure the resource.
        cannot_measure = saturation.whole[:, :, -1:] & np.isnan(newest)
        counts = cannot_measure.sum(axis=(1, 2)).tolist()
        unsupported = {name: count for name, count in zip(saturation.resources, counts, strict=True) if count}
        return Measured(nodes=len(saturation.nodes), fresh=fresh, ever=ever, unsupported=unsupported)

    def describe(self, resources: Iterable[str]) -> dict[str, dict[str, int]]:
        return {
            name: {"fresh": self.fresh.get(name, 0), "nodes": self.nodes - self.unsupported.get(name, 0)}
            for name in sorted(resources)
        }

    def remarks(self, resources: Iterable[str]) -> Iterator[str]:
        """Yield a line for each of a policy's resources that no node has a fresh value of."""
        for name in sorted(set(resources) - self.unsupported.keys()):
            if name not in self.ever:
                yield f"signals: {name} has not been measured on any node yet"
            elif not self.fresh.get(name):
                yield f"signals: {name} is no longer measured on any node"


# Comparisons that forgive rounding errors.


@overload
def below(value: float, threshold: float) -> bool: ...
@overload
def below(value: Floats, threshold: float) -> Flags: ...
def below(value: float | Floats, threshold: float) -> bool | Flags:
    """Return whether a value is below a threshold; NaN is never below anything."""
    return value < threshold - TOLERANCE


@overload
def above(value: float, threshold: float) -> bool: ...
@overload
def above(value: Floats, threshold: float) -> Flags: ...
def above(value: float | Floats, threshold: float) -> bool | Flags:
    """Return whether a value is above a threshold; NaN is never above anything."""
    return value > threshold + TOLERANCE


def round_to_tolerance(value: float) -> float:
    """Round a sort key so that values closer than the tolerance usually compare equal."""
    return round(value, DIGITS)


# The units in which use and capacity are compared.


def amount(resources: Resources, resource: str) -> float:
    """Return the amount of a resource, in cores for `cpu` and base units otherwise, or 0 if it is not listed."""
    return resources[resource] / per_unit(resource)


def per_unit(resource: str) -> int:
    """Return the number of stored units per base unit of a resource: 1000 for CPU (millicores), otherwise 1."""
    return 1000 if resource == CPU else 1


def capacity(allocatable: Resources, resource: str) -> float:
    """Return a node's allocatable amount of a resource, or NaN if it declares none."""
    declared = amount(allocatable, resource)
    return declared if declared > 0 else math.nan


def capacity_ratio(source: Resources, destination: Resources, resource: str) -> float:
    """Return the source's capacity divided by the destination's.

    It is 1 for a resource that nodes do not declare, such as memory bandwidth.
    """
    ratio = capacity(source, resource) / capacity(destination, resource)
    return ratio if math.isfinite(ratio) else 1.0

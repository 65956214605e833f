"""Builds the expected use of workloads from their signals and their pods, for the extender, cycles and plans alike."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from itertools import chain
from typing import Final

import numpy as np

from policies.model.signals import Signals
from policies.model.workload_names import SHORTEST_CUT, full_names
from policies.scope import workload_of
from policies.scoring.assumed_load import PodTransition, Requested, SampleWindow, unseen_share, use_ratios
from policies.scoring.expected_use import ExpectedUse, ReplicaUse
from policies.values.pods import Pod
from policies.values.resources import PODS
from policies.values.signals import Grid, ResourceReadings, SignalHistory, UseHistory

_LEAST_MEASURED: Final = 0.5  # replicas; dividing by less would magnify the first samples of a new workload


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
    history = replace(history, resources=resources)
    by_resource = {}
    for name, readings in history.resources.items():
        signal = signals.resources.get(name)
        if signal is not None and signal.additive and readings.workload is not None and readings.history is not None:
            unseen = _unseen_replicas(turns, SampleWindow(newest=now, rate_window=signal.rate_window))
            by_resource[name] = _replica_use(readings.workload, readings.history, requested=requested, unseen=unseen)
    ratios = use_ratios(history, signals=signals, requested=requested, turns=turns)
    return ExpectedUse(ratios=ratios, replicas=by_resource)


def estimate_use_of(
    by_node: Mapping[str, Sequence[Pod]], history: SignalHistory, *, signals: Signals, ratios_for: Collection[Pod]
) -> ExpectedUse:
    """Return the expected use of workloads, given all bound pods by node.

    Adding up requests is the costly part, so it is done only for the workloads whose pods are all in `ratios_for`.
    """
    has_history = any(readings.history is not None for readings in history.resources.values())
    totals = requested_by_workload(ratios_for)
    may_share = any(len(name) > SHORTEST_CUT for name in totals)  # its measured name, with a workload elsewhere
    everyone = workloads_by_node(by_node) if has_history or may_share else {}
    residents = everyone if has_history else {}
    replicas = Counter(chain.from_iterable(everyone.values()))
    requested = {**{name: {PODS: count} for name, count in replicas.items()}, **totals}
    if not requested:
        return ExpectedUse()
    turns = recent_bindings(ratios_for, signals=signals, now=float(history.times[-1]))
    return replace(estimate_use(history, signals=signals, requested=requested, turns=turns), residents=residents)


def workloads_by_node(by_node: Mapping[str, Sequence[Pod]]) -> Mapping[str, Sequence[str]]:
    """Return the workload of each pod on each node."""
    known: dict[int, str] = {}  # the pods of one template share their owner, so each is named once

    def name(pod: Pod) -> str:
        workload = workload_of(pod)
        if pod.owner is not None and pod.owner.uid:  # without a UID, other namespaces could share it
            known[id(pod.owner)] = workload
        return workload

    return {node: [known.get(id(pod.owner)) or name(pod) for pod in pods] for node, pods in by_node.items()}


def recent_bindings(pods: Iterable[Pod], *, signals: Signals, now: float) -> list[PodTransition]:
    """Return the bindings that even a fresh sample may not reflect yet."""
    since = now - signals.stale_after - max((one.rate_window for one in signals.resources.values()), default=0)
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
        for name, amount in group[0].requests.amounts.items():
            amounts[name] = amounts.get(name, 0) + amount * len(group)
    return sums


def _by_full_name(readings: ResourceReadings, workloads: Collection[str]) -> ResourceReadings:
    """Return the readings with long workloads under their own names, and without rows that mix several."""
    grid, past = readings.workload, readings.history
    if grid is None or not (full := full_names(workloads, measured=grid.row)):
        return readings
    kept = {name: row for row, measured in enumerate(grid.objects) if (name := full.get(measured, measured))}
    rows = np.array([*kept.values()], np.intp)
    named = Grid.of(
        tuple(kept), values=grid.values[rows], states=grid.states[rows], ages=grid.ages[rows], verified=grid.verified
    )
    if past is not None:
        past = UseHistory(times=past.times, row=named.row, values=past.of(grid.objects)[rows])
    return replace(readings, workload=named, history=past)


def _unseen_replicas(turns: Iterable[PodTransition], sampling: SampleWindow) -> Mapping[str, float]:
    """Return how many more replicas each workload has than its measured use reflects; negative if it has fewer."""
    unseen: defaultdict[str, float] = defaultdict(float)
    for turn in turns:
        share = unseen_share(turn.at, sampling)
        unseen[turn.workload] += -share if turn.ended else share
    return unseen


def _replica_use(total: Grid, past: UseHistory, *, requested: Requested, unseen: Mapping[str, float]) -> ReplicaUse:
    # Every pod requests one of the resource `pods`.
    measured = np.array([one.get(PODS, 0) if one else 0 for one in map(requested.get, total.objects)], np.float64)
    for name in unseen.keys() & total.row.keys():
        measured[total.row[name]] -= unseen[name]
    present = total.values[:, -1] / np.where(measured > _LEAST_MEASURED, measured, np.nan)
    return ReplicaUse.of(total.row, present, past.values if past.row is total.row else past.of(total.objects))

"""Estimates the usage that a solver with free, instant moves reaches, from sampled moments of a default run."""

import threading
from collections.abc import Sequence
from statistics import fmean
from typing import Final

import numpy as np

from descheduler.solver.opening import GuardedSolver, in_process
from descheduler.solver.problem import Item, Problem, Site
from descheduler.solver.solution import Options, doing_nothing, usage
from simulator.traces.files import WorkloadTrace
from simulator.traces.monitor import PodHistory, TraceMonitor
from simulator.traces.playback import TRACE_PACE

MOMENTS: Final = 24
_FREE_MOVES: Final = Options(price=None, deterministic=TRACE_PACE.effort)


def recoverable_share(monitor: TraceMonitor) -> float:
    """Return the share of the lost usage, min(1, demand) minus usage, that the solver recovers.

    Moments are spaced evenly along the cumulative loss, so each stands for an equal part of it and no solve is spent
    where no pod waits.
    """
    trace, pods = monitor.trace, [*monitor.pods.values()]
    created, started, deleted = np.array([(pod.created, pod.started, pod.deleted) for pod in pods]).T
    requests = np.array([(pod.workload.milli_cpu, pod.workload.memory_bytes) for pod in pods])

    def loss(at: int) -> float:
        demand, used = (trace.share(*((since <= at) & (at < deleted)) @ requests) for since in (created, started))
        return min(1.0, demand) - used

    # At second 0 the initial pods exist and kube-scheduler has not run yet.
    lost = np.cumsum([0.0, *map(loss, range(1, int(trace.seconds)))])
    if not lost[-1]:
        return 0.0
    moments = np.searchsorted(lost, lost[-1] * (np.arange(MOMENTS) + 0.5) / MOMENTS).tolist()
    shares = {at: _gain(_problem(trace, pods, at)) / loss(at) for at in set(moments)}
    return fmean(shares[at] for at in moments)


def _gain(problem: Problem) -> float:
    solution = GuardedSolver(in_process("bayplan")).solve(problem, _FREE_MOVES, threading.Event())
    return float(usage(problem, solution.assignment) - usage(problem, doing_nothing(problem)))


def _problem(trace: WorkloadTrace, pods: Sequence[PodHistory], at: float) -> Problem:
    """Return a moment as a problem with one tier, since usage does not depend on priorities."""
    room = trace.node_milli_cpu, trace.node_memory_bytes
    rows = {f"node-{row}": row for row in range(trace.nodes)}
    items = (
        Item(
            key=str(number),
            requests=(pod.workload.milli_cpu, pod.workload.memory_bytes),
            tier=0,
            eligible=0,
            node=rows[pod.node] if pod.node is not None and pod.started <= at else None,
        )
        for number, pod in enumerate(pods)
        if pod.created <= at < pod.deleted
    )
    return Problem(
        resources=("cpu", "memory"),
        sites=tuple(Site(name=name, room=room, allocatable=room) for name in rows),
        items=tuple(items),
        eligibility=(tuple(rows.values()),),
        tiers=1,
    )

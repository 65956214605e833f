"""Rows of consolidation: the nodes that Bayplan empties and its moves, beside models of the autoscalers."""

import threading
import time
from collections.abc import Callable, Iterator
from contextlib import closing
from dataclasses import dataclass, replace
from functools import partial
from typing import Final

from bench.metering import processor_time, tree_peak_bytes
from bench.placements import autoscalers, thinned
from bench.placements.datasets import Missing
from bench.placements.lab import Lab, Scale
from bench.placements.thinned import LARGE_FILE, SMALL_FILE, bytedance
from bench.results import BenchResult
from descheduler.solver.consolidation.problem import Consolidation, ConsolidationProblem
from descheduler.solver.consolidation.solving import consolidate
from descheduler.solver.solution import Options
from descheduler.solver.worker import ResidentSolver

_SHARE_OF_MOVES: Final = 0.65  # of Karpenter's with a spreading scheduler, for as many nodes
_MIB: Final = 2**20
_MOST_BYTES: Final = 2048 * _MIB


@dataclass(frozen=True, slots=True)
class _State:
    """A cluster and its time limit, which is not scaled. Where `nodes` is a target, the autoscalers run too."""

    what: str
    build: Callable[[], ConsolidationProblem]
    nodes: int | None = None
    seconds: float = 10.0
    published: bool = True


_STATES: Final = (
    _State("ByteDance, 279 hosts", partial(bytedance, SMALL_FILE), 15),
    _State("30% of its VMs gone", partial(bytedance, SMALL_FILE, gone=0.3, seed=1), 84),
    _State("30% gone, seed 2", partial(bytedance, SMALL_FILE, gone=0.3, seed=2), 85, published=False),
    _State("30% gone, seed 3", partial(bytedance, SMALL_FILE, gone=0.3, seed=3), 83, published=False),
    _State("ByteDance, 1,120 hosts in use", partial(bytedance, LARGE_FILE), 154),
    _State("openb, 1,501 in use", partial(thinned.openb, demand=0.9, seed=1)),
    _State("500 nodes, large pods", partial(thinned.large_pods, 500, gone=0.2, seed=11)),
    _State("5,000 nodes, constrained", partial(thinned.ordinary, 5_000, seed=11), seconds=30.0),
)


@dataclass(frozen=True, slots=True)
class _Run:
    """A checked answer, its seconds on the clock and on the processor, and the worker's peak memory."""

    answer: Consolidation
    seconds: float
    processor: float
    memory: int


def measure(lab: Lab) -> Iterator[BenchResult]:
    """Yield a row for each state whose data is here."""
    for state in _STATES[:2] if lab.scale is Scale.QUICK else _STATES:
        try:
            consolidation = state.build()
        except Missing as missing:
            lab.skipped[f"consolidation of {state.what}"] = str(missing)
        else:
            yield _row(state, consolidation)


def _row(state: _State, consolidation: ConsolidationProblem) -> BenchResult:
    run, problem = _solve(consolidation, state.seconds), consolidation.problem
    answer, theirs, matched = run.answer, ["", "", ""], ""
    met = bool(answer.nodes) and run.seconds <= state.seconds and run.memory <= _MOST_BYTES
    target = f"a valid plan in {state.seconds:g} s and 2 GiB"
    if state.nodes is not None:
        karpenter = [autoscalers.karpenter(problem, scheduler) for scheduler in ("spreading", "packing")]
        theirs = [f"{nodes} / {moves}" for nodes, moves in (autoscalers.cluster_autoscaler(problem), *karpenter)]
        ours = [_solve(replace(consolidation, max_nodes=nodes), state.seconds).answer for nodes, _ in karpenter]
        matched = ", ".join(map(_cell, ours))
        few = len(ours[0].nodes) == karpenter[0].nodes and ours[0].cost <= _SHARE_OF_MOVES * karpenter[0].moves
        met = met and few and len(answer.nodes) >= state.nodes
        target += f": ≥ {state.nodes} nodes; Karpenter's count with ≤ {_SHARE_OF_MOVES} of its moves"
    effort = f"{run.processor:.1f} s, {run.memory / _MIB:.0f} MiB"
    return BenchResult(
        row="consolidation",
        what=state.what,
        target=target,
        seen=f"{_cell(answer)} in {run.seconds:.1f} s" + (f"; for Karpenter's counts {matched}" if matched else ""),
        met=met,
        remarks="; ".join([f"{len(problem.items):,} pods", effort, *filter(None, theirs), *answer.troubles]),
        cells=(state.what, *theirs, matched, _cell(answer), str(answer.nodes_bound), effort) if state.published else (),
    )


def _cell(answer: Consolidation) -> str:
    return f"{len(answer.nodes)} / {len(answer.moves)}"


def _solve(consolidation: ConsolidationProblem, seconds: float) -> _Run:
    """Solve in a new worker that has loaded the search, as the descheduler does."""
    with closing(ResidentSolver("bayplan")) as solver:
        consolidate(thinned.ordinary(3, seed=1), Options(), threading.Event(), solver=solver)
        pid = solver.pid or 0
        began, used = time.monotonic(), time.process_time() + processor_time(pid)
        answer = consolidate(consolidation, Options(time_limit=seconds), threading.Event(), solver=solver)
        took, pid = time.monotonic() - began, solver.pid or 0
        return _Run(answer, took, time.process_time() + processor_time(pid) - used, tree_peak_bytes(pid))

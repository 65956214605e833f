"""Row `scale`: the descheduler with the chart's preset at Kubernetes' limits of size, and at a tenth of them.

A pair has 3,000 nodes, so that two deschedulers on one core finish their moves in time.
"""

import os
import random
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from itertools import islice
from pathlib import Path
from statistics import fmean, median
from typing import Final, NamedTuple

import requests
import yaml

from bench import metering, policies, population
from bench.loads import fleet, traits
from bench.moves import MoveLog, processor_between
from bench.policies import StubSeries
from bench.population import ClusterSize
from bench.results import GROWTH, BenchResult, growth_result
from bench.rows import cycle
from bench.setup import BenchEnvironment
from controlplane.waiting import wait_until
from launching.services import ServiceProcess

NODES: Final = 5_000
_NODES_IN_PAIR: Final = 3_000
_SECONDS: Final = 3
_MEBIBYTES: Final = 1_536
_DEADLINE: Final = 300  # the CronJob's
_LONGEST_WAIT: Final = 2 * _DEADLINE  # for a cycle
_REFUSED_CYCLES: Final = 4  # one calm step


class _Spent(NamedTuple):
    """What a cycle or a single run took. A cycle's processor time is that of its thread."""

    moves: int
    seconds: float
    processor: float

    def __str__(self) -> str:
        times = f"{self.seconds:.2f} s, processor {self.processor:.2f} s"
        return f"{self.moves} moves in {times}" if self.moves else times


@dataclass(frozen=True, slots=True, kw_only=True)
class _Loop:
    """A loop's first cycle, its mean cycle without moves, a later one with moves, and its peak in MiB.

    `move` is the median of the processor seconds from one EvictionRecord to the next.
    """

    first: _Spent
    refused: _Spent
    moving: _Spent
    move: float
    peak: float


def measure(stage: BenchEnvironment, _wanted: frozenset[str], nodes: int = NODES) -> Iterator[BenchResult]:
    """Yield the times and memory of the loop and of a single run, and how they grow."""
    loops = []
    for size in (nodes // GROWTH, nodes):
        with _cluster(stage, size) as policy:
            run, peak = _run_once(stage, policy, nodes=size)
            loops.append(_run_loop(stage, policy))
        what, met = f"the CronJob's first run, {size:,} nodes", run.seconds <= _DEADLINE
        yield _line(what, f"{run}, {peak:,.0f} MiB", target=f"≤ {_DEADLINE} s", met=met)
    small, large = loops
    what, met = f"descheduler cycle, {nodes:,} nodes, all moves refused", large.refused.seconds <= _SECONDS
    yield _line(what, str(large.refused), target=f"≤ {_SECONDS} s", met=met)
    yield _line("its first cycle", str(large.first))
    yield _line("a later cycle with moves", str(large.moving))
    what, met = f"descheduler memory at its peak, {nodes:,} nodes", large.peak <= _MEBIBYTES
    yield _line(what, f"{large.peak:,.0f} MiB", target=f"≤ {_MEBIBYTES:,} MiB", met=met)
    sizes = f"{nodes:,} ÷ {nodes // GROWTH} nodes"
    what = f"processor time of a cycle, s: {sizes}"
    yield growth_result("scale", what, few=small.refused.processor, many=large.refused.processor)
    yield growth_result("scale", f"memory, MiB: {sizes}", few=small.peak, many=large.peak)
    # Choosing a move looks at every node, so its growth has no target. A pair judges it against another commit.
    what = f"processor time of a move, {nodes // GROWTH} and {nodes:,} nodes"
    yield _line(what, f"{small.move * 1e3:.0f} and {large.move * 1e3:.0f} ms")


def measure_side(stage: BenchEnvironment, _wanted: frozenset[str]) -> None:
    """Report a single run, a move and a cycle without moves to a pair."""
    nodes = stage.side.nodes or _NODES_IN_PAIR
    with _cluster(stage, nodes) as policy:
        _run_once(stage, policy, nodes=nodes)
        loop = _run_loop(stage, policy)
    stage.side.report(f"a move, {nodes:,} nodes, ms", loop.move * 1e3)
    stage.side.report(f"a cycle without moves, {nodes:,} nodes, s", loop.refused.processor)


def _line(what: str, seen: str, *, target: str = "", met: bool | None = None) -> BenchResult:
    return BenchResult(row="scale", what=what, target=target, seen=seen, met=met, cells=(what, seen))


@contextmanager
def _cluster(stage: BenchEnvironment, nodes: int) -> Iterator[str]:
    """Start the stand-ins, and yield the policy."""
    policy = yaml.safe_dump(fleet.policy(stage.url("prometheus")))
    answers = policies.stub_answers(policy, _series(fleet.sizes_of(nodes)), _draw, seed=stage.seed)
    options = f"--nodes={nodes}", f"--records={traits.FULL_RECORDS}"
    with stage.module("fleet", *options, ready="/api/v1/nodes?limit=1"), stage.prometheus(answers):
        yield policy


def _run_once(stage: BenchEnvironment, policy: str, *, nodes: int) -> tuple[_Spent, float]:
    """Return what a single run took, with its waits for the stand-ins, and its peak in MiB."""
    kubeconfig = stage.plain_kubeconfig(stage.url("fleet"))
    run = stage.single_run(policy, kubeconfig, label=f"a single run, {nodes:,} nodes")
    log = MoveLog(stage.url("fleet"))
    moves = log.take()
    log.forget()
    stage.side.report_decisions("moves of the single run", map(str, moves))
    return _Spent(len(moves), run.seconds, run.processor), run.peak_bytes / metering.MIB


def _run_loop(stage: BenchEnvironment, policy: str) -> _Loop:
    kubeconfig = stage.plain_kubeconfig(stage.url("fleet"))
    log = MoveLog(stage.url("fleet"))
    with stage.descheduler(policy, kubeconfig, interval=f"{cycle.STEP:g}s") as service:
        log.time_process(service.program.pid)
        cycles = _cycles(stage, service)
        first = _next_with_moves(cycles)
        first_moves = log.take()[: first.moves]
        _next_held(stage, cycles)  # it may have begun already, with what the first had no time for
        refused = [_next_held(stage, cycles) for _ in range(_REFUSED_CYCLES)]
        if moves := sum(spent.moves for spent in refused):
            raise RuntimeError(f"expected the limits to refuse every move, got {moves} moves")
        log.take()
        stage.side.meet("the later cycle with moves")
        cycles = _cycles(stage, service)  # count from now, since cycles may have passed during that wait
        log.forget()
        moving = _next_with_moves(cycles)
        later_moves = log.take()[: moving.moves]
        peak = metering.tree_peak_bytes(service.program.pid) / metering.MIB
    stage.side.report_decisions("moves of the loop's first cycle", map(str, first_moves))
    stage.side.report_decisions("moves of a later cycle", map(str, later_moves))
    return _Loop(
        first=first,
        refused=_Spent(0, fmean(spent.seconds for spent in refused), fmean(spent.processor for spent in refused)),
        moving=moving,
        move=median([*processor_between(first_moves), *processor_between(later_moves)]),
        peak=peak,
    )


def _next_held(stage: BenchEnvironment, cycles: Iterator[_Spent]) -> _Spent:
    """Use up the overloaded nodes' limits anew, since their window may be shorter than the cycles take."""
    requests.post(stage.url("fleet") + fleet.HOLD, timeout=60).raise_for_status()
    return next(cycles)


def _next_with_moves(cycles: Iterator[_Spent]) -> _Spent:
    for one in islice(cycles, _REFUSED_CYCLES):
        if one.moves:
            return one
    raise RuntimeError("expected a cycle that finds moves, got none")


def _cycles(stage: BenchEnvironment, service: ServiceProcess) -> Iterator[_Spent]:
    """Yield each cycle as it ends. They run in the main thread."""

    def read() -> tuple[float, _Spent]:
        count, steps = cycle.read_cycles(stage, service)
        pid, moving = service.program.pid, cycle.moving_cycles(service.program.log.read_text())
        ticks = Path(f"/proc/{pid}/task/{pid}/stat").read_text().rpartition(")")[2].split()[11:13]
        used = sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK")
        return count, _Spent(sum(moves for moves, _ in moving), sum(steps.values()), used)

    def has_ended() -> bool:
        return cycle.read_cycles(stage, service)[0] > count

    count, before = read()
    while True:
        wait_until(has_ended, "the next cycle", timeout=_LONGEST_WAIT, interval=0.5)
        count, now = read()
        yield _Spent(now.moves - before.moves, now.seconds - before.seconds, now.processor - before.processor)
        before = now


def _series(sizes: ClusterSize) -> StubSeries:
    pods = [
        {"namespace": population.namespace(number % sizes.workloads), "pod": fleet.pod_name(number, sizes)}
        for number in range(sizes.pods)
    ]
    placed = [one | {"node": population.node_name(fleet.node_of(number))} for number, one in enumerate(pods)]
    served = [one for number, one in enumerate(pods) if traits.has_objective(number % sizes.workloads)]
    return replace(policies.stub_series(sizes), pods=pods, served=served, placed=placed)


def _draw(name: str, number: int, chance: random.Random) -> float:
    if name.endswith("age"):
        return chance.uniform(1, 20)
    if name == "cpu.node":
        return fleet.use_of(number)
    return {
        "cpu.pressure": fleet.pressure_of(number),
        "cpu.pod": fleet.cores_of(number),
        "cpu.workload": 0.4 * fleet.PODS_PER_NODE,
        **fleet.STEADY_VALUES,
    }.get(name, 0.01)

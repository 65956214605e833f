"""Row `scale`: the descheduler with the chart's preset at Kubernetes' limits of size, and at a tenth of them.

`python -m bench.rows.scale` measures one size and any installation, so that two versions can be compared.
"""

import argparse
import os
import random
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from itertools import islice
from pathlib import Path
from statistics import fmean
from typing import Final, NamedTuple

import orjson
import requests
import yaml

from bench import policies, population, setup
from bench.loads import fleet, traits
from bench.policies import StubSeries
from bench.population import ClusterSize
from bench.results import GROWTH, BenchResult, growth_result
from bench.rows import cycle
from bench.setup import BenchEnvironment
from controlplane.processes import RunSandbox
from controlplane.waiting import wait_until
from launching.cluster_objects import OWN
from launching.services import BAYPLAN, DIRECT, ServiceProcess
from sources.kube.custom_resources import records_path

NODES: Final = 5_000
_SECONDS: Final = 3
_MEBIBYTES: Final = 1_536
_DEADLINE: Final = 300  # the CronJob's
_LONGEST_WAIT: Final = 2 * _DEADLINE  # for a run or a cycle
_MOVE_GROWTH: Final = 1.5
_REFUSED_CYCLES: Final = 4  # one calm step
_PRESET: Final = "recommended-v2"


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
    """A loop's first cycle, its mean cycle without moves, a later one with moves, and its peak in MiB."""

    first: _Spent
    refused: _Spent
    moving: _Spent
    peak: float

    @property
    def move(self) -> float:
        """The processor milliseconds that each move adds to a cycle."""
        return 1e3 * (self.moving.processor - self.refused.processor) / self.moving.moves


def measure(stage: BenchEnvironment, _wanted: frozenset[str], nodes: int = NODES) -> Iterator[BenchResult]:
    """Yield the times and memory of the loop and of a single run, and how they grow."""
    loops = []
    for size in (nodes // GROWTH, nodes):
        with _cluster(stage, size, _PRESET) as policy:
            run, peak = _run_once(stage, policy, BAYPLAN)
            loops.append(_run_loop(stage, policy, BAYPLAN))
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
    yield growth_result("scale", f"cycle, s: {sizes}", few=small.refused.seconds, many=large.refused.seconds)
    yield growth_result("scale", f"memory, MiB: {sizes}", few=small.peak, many=large.peak)
    move = growth_result("scale", f"processor time of a move, ms: {sizes}", few=small.move, many=large.move)
    yield replace(move, target=f"≤ {_MOVE_GROWTH}", met=large.move <= _MOVE_GROWTH * small.move)


def _line(what: str, seen: str, *, target: str = "", met: bool | None = None) -> BenchResult:
    return BenchResult(row="scale", what=what, target=target, seen=seen, met=met, cells=(what, seen))


@contextmanager
def _cluster(stage: BenchEnvironment, nodes: int, preset: str) -> Iterator[str]:
    """Start the stand-ins, and yield the policy."""
    policy = yaml.safe_dump(fleet.policy(stage.url("prometheus"), preset))
    answers = policies.stub_answers(policy, _series(fleet.sizes_of(nodes)), _draw, seed=stage.seed)
    options = f"--nodes={nodes}", f"--records={traits.FULL_LEDGER}"
    with stage.module("fleet", *options, ready="/api/v1/nodes?limit=1"), stage.prometheus(answers):
        yield policy


def forget_moves(stage: BenchEnvironment) -> None:
    """Delete the records of the observed moves, so that the next cycle can make them again."""
    requests.delete(stage.url("fleet") + records_path(OWN), timeout=60).raise_for_status()


def _run_once(stage: BenchEnvironment, policy: str, command: str) -> tuple[_Spent, float]:
    """Return what a single run took, with its waits for the stand-ins, and its peak in MiB."""
    file, kubeconfig = stage.run.write("once.yaml", policy), stage.plain_kubeconfig(stage.url("fleet"))
    arguments = [command, "descheduler", "run", "--once", "--output=json", "--log-level=error"]
    arguments += [f"--policy={file}", f"--kubeconfig={kubeconfig}"]
    printed, began, peak = stage.run.folder / "once.json", time.monotonic(), 0
    environment = {**os.environ, **DIRECT, **setup.AS_IN_IMAGES}
    with printed.open("wb") as output, subprocess.Popen(arguments, stdout=output, env=environment) as process:
        # The peak that `wait4` reports would include this process's own, from before the `exec`.
        while not os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOHANG | os.WNOWAIT):
            if time.monotonic() - began > _LONGEST_WAIT:
                process.kill()
                raise subprocess.TimeoutExpired(arguments, _LONGEST_WAIT)
            peak = max(peak, setup.tree_peak_bytes(process.pid))
            time.sleep(0.1)
        seconds, used = time.monotonic() - began, setup.processor_time(process.pid)
    if process.returncode:
        raise subprocess.CalledProcessError(process.returncode, arguments)
    forget_moves(stage)
    moves = sum(one["decision"] == "observed" for one in orjson.loads(printed.read_bytes())["decisions"])
    return _Spent(moves, seconds, used), peak / 2**20


def _run_loop(stage: BenchEnvironment, policy: str, command: str) -> _Loop:
    kubeconfig = stage.plain_kubeconfig(stage.url("fleet"))
    with stage.descheduler(policy, kubeconfig, interval=f"{cycle.STEP:g}s", command=command) as service:
        cycles = _cycles(stage, service)
        first = _next_with_moves(cycles)
        _next_held(stage, cycles)  # it may have begun already, with what the first had no time for
        refused = [_next_held(stage, cycles) for _ in range(_REFUSED_CYCLES)]
        if moves := sum(one.moves for one in refused):
            raise RuntimeError(f"expected the limits to refuse every move, got {moves} moves")
        forget_moves(stage)
        return _Loop(
            first=first,
            refused=_Spent(0, fmean(one.seconds for one in refused), fmean(one.processor for one in refused)),
            moving=_next_with_moves(cycles),
            peak=setup.tree_peak_bytes(service.program.pid) / 2**20,
        )


def _next_held(stage: BenchEnvironment, cycles: Iterator[_Spent]) -> _Spent:
    """Use up the hot nodes' limits anew, since their window may be shorter than the cycles take."""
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


def main() -> None:
    """Print the costs of one installation's loop."""
    parser = argparse.ArgumentParser(prog="python -m bench.rows.scale", description=__doc__)
    parser.add_argument("command", nargs="?", default=BAYPLAN, help="the installation's `bayplan`")
    parser.add_argument("--preset", default=_PRESET)
    parser.add_argument("--nodes", type=int, default=NODES)
    parser.add_argument("--once", action="store_true", help="measure a single run instead")
    given = parser.parse_args()
    with RunSandbox() as run:
        stage = BenchEnvironment(run, setup.ensure_go_programs(), seed=1)
        with _cluster(stage, given.nodes, given.preset) as policy:
            if given.once:
                print("{}, {:,.0f} MiB".format(*_run_once(stage, policy, given.command)))
                return
            loop = _run_loop(stage, policy, given.command)
    print(f"first: {loop.first}\nrefused: {loop.refused}\nlater: {loop.moving}")
    print(f"{loop.move:.0f} ms a move, {loop.peak:,.0f} MiB")


if __name__ == "__main__":
    main()

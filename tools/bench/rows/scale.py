"""Row `scale`: the descheduler with `recommended` at Kubernetes' limits of size, and at a tenth of them."""

import random
from collections.abc import Iterator
from dataclasses import replace
from statistics import median
from typing import Final

import yaml

from bench import policies, population
from bench.loads import fleet
from bench.policies import StubSeries
from bench.population import ClusterSize
from bench.results import GROWTH, BenchResult, growth_result
from bench.rows import cycle
from bench.rows.cycle import Costs
from bench.setup import BenchEnvironment

NODES: Final = 5_000
_SECONDS: Final = 3
_MEBIBYTES: Final = 1_536
_INTERVAL: Final = 15.0  # the preset's
_GIB: Final = 2**30


def measure(stage: BenchEnvironment, _wanted: frozenset[str]) -> Iterator[BenchResult]:
    """Yield the time of a cycle, the peak of memory, and how both grow."""
    small, large = (costs_at(stage, nodes) for nodes in (NODES // GROWTH, NODES))
    seconds, peak = median(large.cycles), max(large.peak)
    what = "descheduler cycle, 5,000 nodes"
    spread = f"{seconds:.2f} s ({min(large.cycles):.2f} to {max(large.cycles):.2f})"
    yield BenchResult(
        row="scale",
        what=what,
        target=f"≤ {_SECONDS} s",
        seen=spread,
        met=seconds <= _SECONDS,
        remarks=f"{large.by_step}; processor time per cycle, with the watches: {median(large.processor):.1f} s",
        cells=(what, spread),
    )
    if not large.moving:
        raise RuntimeError("expected a cycle that finds moves, got none")
    moves, took = large.moving[0]
    what, seen = "its first cycle that finds moves, with the wait for Prometheus", f"{moves} moves in {took:.0f} s"
    yield BenchResult(row="scale", what=what, target="", seen=seen, met=None, cells=(what, seen))
    what, seen = "descheduler memory at its peak, 5,000 nodes", f"{peak:,.0f} MiB"
    target = f"≤ {_MEBIBYTES:,} MiB"
    yield BenchResult(row="scale", what=what, target=target, seen=seen, met=peak <= _MEBIBYTES, cells=(what, seen))
    for name, few, many in (("cycle, s", median(small.cycles), seconds), ("memory, MiB", max(small.peak), peak)):
        yield growth_result("scale", f"{name}: 5,000 ÷ 500 nodes", few=few, many=many)


def costs_at(stage: BenchEnvironment, nodes: int) -> Costs:
    """Run the loop on a cluster of this size."""
    policy, costs = yaml.safe_dump(fleet.policy(stage.url("prometheus")), sort_keys=False), Costs()
    answers = policies.stub_answers(policy, _series(fleet.sizes_of(nodes)), _draw, seed=stage.seed)
    with stage.module("fleet", f"--nodes={nodes}", ready="/api/v1/nodes?limit=1"), stage.prometheus(answers):
        cycle.measure_loop(stage, policy, stage.plain_kubeconfig(stage.url("fleet")), costs, interval=_INTERVAL)
    return costs


def _series(sizes: ClusterSize) -> StubSeries:
    pods = [
        {"namespace": population.namespace(number % sizes.workloads), "pod": fleet.pod_name(number, sizes)}
        for number in range(sizes.pods)
    ]
    placed = [one | {"node": population.node_name(fleet.node_of(number))} for number, one in enumerate(pods)]
    return replace(policies.stub_series(sizes), pods=pods, placed=placed)


def _draw(name: str, number: int, chance: random.Random) -> float:
    if name.endswith("age"):
        return chance.uniform(1, 20)
    if name == "cpu.node":
        return fleet.use_of(number)
    return {
        "cpu.pressure": fleet.pressure_of(number),
        "cpu.pod": fleet.cores_of(number),
        "cpu.workload": 0.4 * fleet.PODS_PER_NODE,
        "cpu.history": 0.4,
        "memory.node": 20 * _GIB,
        "memory.available": 100 * _GIB,
        "memory.pod": 20 * _GIB / fleet.PODS_PER_NODE,
    }.get(name, 0.01)

"""Rows `filter`, `preempt`, `memory` and `planned` in a pair: the same cluster and calls, but no Go echo."""

import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final

import requests

from bench import caller, policies
from bench.caller import CallSeries, PreemptSize
from bench.metering import MeteredService
from bench.population import ClusterSize
from bench.rows.extender import SETTLED_AFTER, SIZES, loaded_extender
from bench.setup import BenchEnvironment

_VERBS: Final = {
    "filter": ("filter", "prioritize"),
    "preempt": ("preempt",),
    "memory": (),
    "planned": ("filter", "prioritize", "preempt"),
}
_RATE: Final = 15.0  # calls a second; few enough for two extenders on one core
_POLL: Final = 15.0  # seconds; each phase lasts whole polls, so that it has its share of the scoring
_BODIES: Final = 40
_COMPARED_BODIES: Final = 3
_CANDIDATES: Final = 1_000


def measure_side(stage: BenchEnvironment, wanted: frozenset[str]) -> None:
    """Report the extender's start, its memory, and the cost of the row's calls to a pair."""
    (row,) = wanted
    nodes = stage.side.nodes or SIZES.nodes
    sizes = ClusterSize(nodes=nodes, pods=nodes * SIZES.pods // SIZES.nodes, workloads=nodes)
    plan = policies.active_plan_objects(sizes) if row == "planned" else None
    with loaded_extender(stage, plan, sizes=sizes) as extender:
        time.sleep(SETTLED_AFTER)
        bodies = {verb: _bodies(verb, sizes, seed=stage.seed) for verb in _VERBS[row] or ("filter",)}
        for verb, requests_of_verb in bodies.items():
            stage.side.meet(f"answers to {verb}")
            stage.side.report_decisions(f"nodes in answers to {verb}", _answers(extender, verb, requests_of_verb))
        meter = _CallMeter(stage, extender, resting_cores=_resting_cores(stage, extender))
        for verb in _VERBS[row]:
            meter.report(verb, bodies[verb], label=f"{verb}, {nodes:,} nodes")


def _bodies(verb: str, sizes: ClusterSize, *, seed: int) -> list[dict[str, Any]]:
    if verb == "preempt":
        offer = PreemptSize(candidates=min(_CANDIDATES, sizes.nodes), victims=1)
        return caller.preempt_bodies(sizes, offer, count=_BODIES, seed=seed)
    return caller.filter_bodies(sizes, names=sizes.nodes, count=_BODIES, seed=seed)


def _answers(extender: MeteredService, verb: str, bodies: Sequence[object]) -> Iterator[str]:
    """Yield the nodes that the extender answers with, for the first few requests."""
    with requests.Session() as session:
        session.trust_env = False
        for number, body in enumerate(bodies[:_COMPARED_BODIES]):
            response = session.post(f"{extender.url}/{verb}", json=body, timeout=60)
            response.raise_for_status()
            yield from (f"call {number}: {node}" for node in _nodes_in(response.json()))


def _nodes_in(answer: Mapping[str, Any] | list[Mapping[str, Any]]) -> list[str]:
    if isinstance(answer, list):
        return [f"{entry['Host']} scores {entry['Score']}" for entry in answer]
    return [*(answer.get("NodeNames") or answer.get("NodeNameToMetaVictims") or ())]


def _resting_cores(stage: BenchEnvironment, extender: MeteredService) -> float:
    """Report and return what the extender uses for its watches and polls alone."""
    stage.side.meet("no calls")
    before = extender.processor_time()
    time.sleep(2 * _POLL)
    cores = (extender.processor_time() - before) / (2 * _POLL)
    stage.side.report("extender without calls, cores", cores)
    return cores


@dataclass(frozen=True, slots=True)
class _CallMeter:
    """Measures what calls add to the work of an extender."""

    stage: BenchEnvironment
    extender: MeteredService
    resting_cores: float

    def report(self, verb: str, bodies: Sequence[object], *, label: str) -> None:
        """Report the processor time of a call, and then its latency."""
        side = self.stage.side
        targets = {"bayplan": self.stage.url("bayplan")}
        series = CallSeries(bodies=bodies, verbs=(verb,), targets=targets, rate=_RATE, rounds=int(2 * _POLL * _RATE))
        side.meet(label)
        began = time.monotonic()
        before = self.extender.processor_time()
        caller.call(self.stage, series)
        resting = self.resting_cores * (time.monotonic() - began)
        used = self.extender.processor_time() - before - resting
        side.report(f"{label}, ms", used / series.rounds * 1e3)
        with side.in_turn(label):
            latencies = caller.call(self.stage, replace(series, rounds=int(_POLL * _RATE)))["bayplan", verb].client
        side.report(f"{label}, p50, ms", latencies.at(50) * 1e3)
        side.report(f"{label}, p99, ms", latencies.at(99) * 1e3)

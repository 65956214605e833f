"""Row `queries`: what the descheduler and one extender ask of a real Prometheus with its default limits."""

import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Final

import orjson
import yaml

from bench import setup
from bench.loads import fleet
from bench.loads.exporters import NODES_PER_TARGET
from bench.results import BenchResult
from bench.rows.scale import NODES
from bench.setup import BenchEnvironment
from controlplane.programs.prometheus import PrometheusProcess, scrape

_FILLING: Final = 300  # seconds until the longest range of a query is full
_SETTLING: Final = 60
_MEASURED: Final = 180
_TIMEOUT: Final = 5  # the preset's


@dataclass(frozen=True, slots=True, kw_only=True)
class LoggedQuery:
    """An entry of Prometheus' query log. `samples` were read, and `peak` were in memory at once."""

    text: str
    seconds: float
    samples: int
    peak: int
    failed: bool


@dataclass(frozen=True, slots=True, kw_only=True)
class QueryLoad:
    """The queries of some minutes, and the cores that Prometheus used for them beyond its scrapes."""

    queries: Sequence[LoggedQuery]
    cores: float
    series: int


def measure(stage: BenchEnvironment, _wanted: frozenset[str]) -> Iterator[BenchResult]:
    """Yield the slowest query and the load, at two sizes."""
    for nodes in (NODES // 10, NODES):
        load = load_at(stage, nodes)
        slowest, failed = max(load.queries, key=lambda one: one.seconds), sum(one.failed for one in load.queries)
        what, seen = (
            f"slowest query, {nodes:,} nodes",
            f"{slowest.seconds:.1f} s; {failed} of {len(load.queries)} failed",
        )
        yield BenchResult(
            row="queries",
            what=what,
            target=f"≤ {_TIMEOUT} s, none fails",
            seen=seen,
            met=slowest.seconds <= _TIMEOUT and not failed,
            remarks=f"at most {max(one.peak for one in load.queries):,} samples in memory; {load.series:,} series",
            cells=(what, seen),
        )
        minutes = _MEASURED / 60
        samples = sum(one.samples for one in load.queries) / minutes
        what = f"load on Prometheus, {nodes:,} nodes"
        count = len(load.queries) / minutes
        seen = f"{load.cores:.2f} cores; {count:.0f} queries and {samples / 1e6:.1f} million samples a minute"
        yield BenchResult(row="queries", what=what, target="", seen=seen, met=None, cells=(what, seen))


def load_at(stage: BenchEnvironment, nodes: int) -> QueryLoad:
    """Let a Prometheus scrape a cluster of this size, and then run the services against it."""
    address, log = stage.url("exporters").removeprefix("http://"), stage.run.folder / f"queries-{nodes}.log"
    jobs = [scrape(f"nodes-{one}", address, path=f"/metrics/{one}") for one in range(nodes // NODES_PER_TARGET)]
    with (
        stage.module("exporters", f"--nodes={nodes}", ready="/metrics/0"),
        stage.module("fleet", f"--nodes={nodes}", ready="/api/v1/nodes?limit=1"),
        PrometheusProcess(stage.run, jobs, interval="15s", name=f"prometheus-{nodes}", query_log=log) as prometheus,
    ):
        time.sleep(_FILLING - _SETTLING)
        scraping = _cores_used(prometheus, _SETTLING)
        series = prometheus.value("sum(scrape_samples_scraped)") or 0
        policy = yaml.safe_dump(fleet.policy(prometheus.url), sort_keys=False)
        kubeconfig = stage.plain_kubeconfig(stage.url("fleet"))
        with stage.descheduler(policy, kubeconfig, interval="15s"), stage.extender(policy, kubeconfig):
            time.sleep(_SETTLING)
            skipped = len(_read_log(log))
            cores = _cores_used(prometheus, _MEASURED)
            return QueryLoad(queries=_read_log(log)[skipped:], cores=cores - scraping, series=int(series))


def _cores_used(prometheus: PrometheusProcess, seconds: float) -> float:
    before = setup.processor_time(prometheus.program.pid)
    time.sleep(seconds)
    return (setup.processor_time(prometheus.program.pid) - before) / seconds


def _read_log(file: Path) -> list[LoggedQuery]:
    *lines, _unfinished = file.read_bytes().split(b"\n")
    return [
        LoggedQuery(
            text=entry["params"]["query"],
            seconds=entry["stats"]["timings"]["execTotalTime"],
            samples=entry["stats"]["samples"]["totalQueryableSamples"],
            peak=entry["stats"]["samples"]["peakSamples"],
            failed="error" in entry,
        )
        for entry in map(orjson.loads, lines)
    ]

"""Row `queries`: what the descheduler and one extender ask of a real Prometheus with its default limits.

The smaller cluster has the preset unchanged. The larger has the rules and the policy of `deploy/large-cluster/`.
"""

import re
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Final

import orjson
import requests
import yaml

from bench import setup
from bench.loads import fleet
from bench.loads.exporters import NODES_PER_TARGET
from bench.results import BenchResult
from bench.rows.cycle import moving_cycles
from bench.rows.scale import NODES
from bench.setup import BenchEnvironment
from controlplane.programs.prometheus import PrometheusProcess, scrape

_FILLING: Final = 300  # seconds until the longest range of a query is full
_SETTLING: Final = 60
_MEASURED: Final = 240  # the longest interval of the rules
_TIMEOUT: Final = 5  # the preset's
_LARGE_CLUSTER: Final = Path(__file__).parents[3] / "deploy" / "large-cluster"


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
    """All queries, those after the first minute, and the cores that these took beyond the scrapes."""

    every: Sequence[LoggedQuery]
    queries: Sequence[LoggedQuery]
    cores: float
    series: int
    skipped: int = 0  # evaluations of rules, because the last one had not ended
    moves: int = 0  # that the descheduler found meanwhile


def measure(stage: BenchEnvironment, _wanted: frozenset[str]) -> Iterator[BenchResult]:
    """Yield the slowest query and the load, at two sizes."""
    for nodes, recorded in ((NODES // 10, False), (NODES, True)):
        rules, services = loads_at(stage, nodes, recorded=recorded)
        if rules is not None:
            yield from _results(rules, f"recording rules, {nodes:,} nodes", limit=None)
        yield from _results(services, f"queries, {nodes:,} nodes" + " with the rules" * recorded, limit=_TIMEOUT)
        what, seen = f"moves found meanwhile, {nodes:,} nodes", str(services.moves)
        yield BenchResult(row="queries", what=what, target="> 0", seen=seen, met=services.moves > 0, cells=(what, seen))


def _results(load: QueryLoad, subject: str, *, limit: float | None) -> Iterator[BenchResult]:
    slowest, failed = max(one.seconds for one in load.every), sum(one.failed for one in load.every) + load.skipped
    what, seen = f"slowest of the {subject}", f"{slowest:.1f} s; {failed} of {len(load.every) + load.skipped} failed"
    yield BenchResult(
        row="queries",
        what=what,
        target="none fails" if limit is None else f"≤ {limit} s, none fails",
        seen=seen,
        met=not failed and (limit is None or slowest <= limit),
        remarks=f"at most {max(one.peak for one in load.every):,} samples in memory; {load.series:,} series",
        cells=(what, seen),
    )
    count, samples = (total / _MEASURED * 60 for total in (len(load.queries), sum(q.samples for q in load.queries)))
    what = f"load of the {subject}"
    seen = f"{load.cores:.2f} cores; {count:.0f} queries and {samples / 1e6:.1f} million samples a minute"
    yield BenchResult(row="queries", what=what, target="", seen=seen, met=None, cells=(what, seen))


def loads_at(stage: BenchEnvironment, nodes: int, *, recorded: bool) -> tuple[QueryLoad | None, QueryLoad]:
    """Let a Prometheus scrape a cluster of this size. Return the load of the rules, if any, and that of the services.

    Two cores cannot carry both at once, so the rules only repeat their last values while the services run.
    """
    address, log = stage.url("exporters").removeprefix("http://"), stage.run.folder / f"queries-{nodes}.log"
    jobs = [scrape(f"nodes-{one}", address, path=f"/metrics/{one}") for one in range(nodes // NODES_PER_TARGET)]
    with (
        stage.module("exporters", f"--nodes={nodes}", ready="/metrics/0"),
        stage.module("fleet", f"--nodes={nodes}", ready="/api/v1/nodes?limit=1"),
        PrometheusProcess(stage.run, jobs, interval="15s", name=f"prometheus-{nodes}", query_log=log) as prometheus,
    ):
        time.sleep(_FILLING - _SETTLING)
        scraping = _cores_used(prometheus, _SETTLING)
        series = int(prometheus.value("sum(scrape_samples_scraped)") or 0)

        def observe(*, of_rules: bool) -> QueryLoad:
            time.sleep(_SETTLING)
            skipped = len(_read_log(log, of_rules=of_rules))
            cores, every = _cores_used(prometheus, _MEASURED) - scraping, _read_log(log, of_rules=of_rules)
            return QueryLoad(every=every, queries=every[skipped:], cores=cores, series=series)

        policy, rules = yaml.safe_dump(fleet.policy(prometheus.url), sort_keys=False), None
        if recorded:
            groups = yaml.safe_load((_LARGE_CLUSTER / "recording-rules.yaml").read_text())["spec"]["groups"]
            prometheus.evaluate(groups)
            rules = replace(observe(of_rules=True), skipped=_skipped_evaluations(prometheus))
            prometheus.evaluate([group | {"rules": [*map(_repeating, group["rules"])]} for group in groups])
            content = yaml.safe_load((_LARGE_CLUSTER / "policy.yaml").read_text())
            policy = yaml.safe_dump(content | {"signals": content["signals"] | {"prometheus": {"url": prometheus.url}}})
        kubeconfig = stage.plain_kubeconfig(stage.url("fleet"))
        with stage.descheduler(policy, kubeconfig, interval="15s") as service, stage.extender(policy, kubeconfig):
            services = observe(of_rules=False)
            cycles = moving_cycles(service.program.log.read_text())
            return rules, replace(services, moves=sum(moves for moves, _ in cycles))


def _skipped_evaluations(prometheus: PrometheusProcess) -> int:
    with requests.Session() as session:
        session.trust_env = False
        text = session.get(f"{prometheus.url}/metrics", timeout=30).text
    return sum(map(int, re.findall(r"(?m)^prometheus_rule_group_iterations_missed_total\S* (\d+)", text)))


def _repeating(rule: dict[str, str]) -> dict[str, str]:
    last = f"last_over_time({rule['record']}[1h])"
    return rule | {"expr": f"0 * {last} + time()" if rule["record"].endswith(":timestamp") else last}


def _cores_used(prometheus: PrometheusProcess, seconds: float) -> float:
    before = setup.processor_time(prometheus.program.pid)
    time.sleep(seconds)
    return (setup.processor_time(prometheus.program.pid) - before) / seconds


def _read_log(file: Path, *, of_rules: bool) -> list[LoggedQuery]:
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
        if ("ruleGroup" in entry) == of_rules
    ]

"""Row `queries`: what the services that the chart installs ask of a real Prometheus, without recording rules.

`python -m bench.rows.queries --nodes N` measures one size and publishes nothing.
"""

import argparse
import subprocess
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

import orjson
import requests

from bench import metering, results, setup
from bench.loads import exporters, fleet, traits
from bench.loads.counting import CountedQuery, counting_proxy
from bench.loads.remote_write import receiving_prometheus
from bench.moves import MoveLog
from bench.results import BenchResult
from bench.rows.cycle import moving_cycles
from bench.rows.scale import NODES
from bench.setup import BenchEnvironment, GoPrograms
from controlplane.processes import RunSandbox
from descheduler.reporting.decisions import DecisionKind
from launching.cluster_objects import OWN
from launching.services import Kind, Launch, run_single_cycle
from sources.kube.leases import leases_path

MOST_SAMPLES: Final = 2_000  # a node and minute, for one extender and the loop
MOST_SERIES: Final = 25
_TIMEOUT: Final = 5  # the preset's
_SCHEDULE: Final = 120  # the CronJob's
_DEADLINE: Final = 300  # also the CronJob's
_SETTLING: Final = 120  # seconds until a standby rests
_FIRST_MOVES_WITHIN: Final = 480  # all three services start at once, and each reads every pod's series
_LONG_AGO: Final = 600
_RETRY: Final = 65  # a failed query for the history is repeated after a minute
_LEASE: Final = "scheduler"
_MOST_WITH_HISTORY: Final = 1_000  # nodes


@dataclass(slots=True, kw_only=True)
class _Load:
    """All queries of a run. Prometheus took `cores` in the `seconds` from `began`, and `once` seconds for a Job."""

    nodes: int
    seconds: float
    queries: list[CountedQuery] = field(default_factory=list)
    began: float = 0.0
    cores: float = 0.0
    once: float = 0.0
    series: int = 0
    loop_moves: int = 0
    first_moves_after: float | None = None
    job_moves: list[int] = field(default_factory=list)
    failed_runs: int = 0

    def steady(self, *who: str) -> list[CountedQuery]:
        return [one for one in self.queries if one.who in who and 0 <= one.began - self.began < self.seconds]


def measure(stage: BenchEnvironment, _wanted: frozenset[str]) -> Iterator[BenchResult]:
    """Yield the load and the failures, at two sizes."""
    for nodes, seconds in ((NODES // 10, 300), (NODES, 120)):
        yield from _results(_load_at(stage, nodes, seconds=seconds))


def measure_side(stage: BenchEnvironment, _wanted: frozenset[str]) -> None:
    """Report the load on Prometheus to a pair, at the smaller size."""
    load = _load_at(stage, stage.side.nodes or NODES // 10, seconds=120)
    queries = load.steady("extender", "loop")
    per_node_and_minute = 60 / load.seconds / load.nodes
    stage.side.report("samples a node and minute", per_node_and_minute * sum(query.samples for query in queries))
    stage.side.report("series a node and minute", per_node_and_minute * sum(query.series for query in queries))
    stage.side.report("Prometheus' cores for both extenders and the loop", load.cores)
    stage.side.report("Prometheus' time for a run of the CronJob, s", load.once)


def _results(load: _Load) -> Iterator[BenchResult]:
    def result(subject: str, seen: str, *, target: str = "", met: bool | None = None) -> BenchResult:
        what = f"{subject}, {load.nodes:,} nodes"
        return BenchResult(row="queries", what=what, target=target, seen=seen, met=met, cells=(what, seen))

    def asked(who: str, queries: Sequence[CountedQuery], seconds: float, *, limited: bool = False) -> BenchResult:
        share = 60 / seconds / load.nodes
        samples, series = share * sum(one.samples for one in queries), share * sum(one.series for one in queries)
        return result(
            f"samples and series a node and minute, {who}",
            f"{samples:,.0f} and {series:.1f}",
            target=f"≤ {MOST_SAMPLES:,} and {MOST_SERIES}" if limited else "",
            met=0 < samples <= MOST_SAMPLES and series <= MOST_SERIES if limited else None,
        )

    yield asked("one extender and the loop", load.steady("extender", "loop"), load.seconds, limited=True)
    yield asked("the standby extender", load.steady("standby"), load.seconds)
    yield asked("the CronJob", [one for one in load.queries if one.who == "job"], _SCHEDULE)
    yield result("Prometheus' cores for both extenders and the loop", f"{load.cores:.3f}, with {load.series:,} series")
    yield result("Prometheus' cores for the CronJob", f"{load.once / _SCHEDULE:.3f}")
    failed = sum(one.refused or one.seconds > _TIMEOUT for one in load.queries)
    seen = f"{max(one.seconds for one in load.queries):.1f} s; {failed} of {len(load.queries):,} failed"
    seen += f", and {load.failed_runs} of the CronJob's runs" if load.failed_runs else ""
    yield result("slowest of the queries", seen, target="none fails", met=not failed and not load.failed_runs)
    first = "" if load.first_moves_after is None else f"; the first {load.first_moves_after:.0f} s after its start"
    yield result("moves of the loop", f"{load.loop_moves}{first}", target="> 0", met=load.loop_moves > 0)
    by_run = " and ".join(map(str, load.job_moves))
    yield result("moves of the CronJob's two runs", by_run, target="> 0", met=all(load.job_moves))


def _load_at(stage: BenchEnvironment, nodes: int, *, seconds: float) -> _Load:
    """Run both extenders and the loop, and then the CronJob twice. Its first run has to read the history."""
    load, until = _Load(nodes=nodes, seconds=seconds), time.time() + seconds + 540 + nodes / 4
    with (
        stage.module("fleet", f"--nodes={nodes}", f"--records={traits.FULL_RECORDS}", ready="/api/v1/nodes?limit=1"),
        receiving_prometheus(stage.run, f"prometheus-{nodes}") as prometheus,
        counting_proxy(prometheus.url, load.queries) as proxy,
    ):
        day, pid = nodes <= _MOST_WITH_HISTORY, prometheus.program.pid
        load.series = exporters.fill(prometheus.url, nodes, now=time.time(), until=until, day=day)
        _elect(stage.url("fleet"), f"extender-{nodes}")
        kubeconfig = stage.plain_kubeconfig(stage.url("fleet"))

        def launch(kind: Kind, who: str) -> Launch:
            return Launch(
                run=stage.run,
                kind=kind,
                name=f"{who}-{nodes}",
                policy=fleet.policy(f"{proxy}/{who}"),
                kubeconfig=kubeconfig,
                launcher=stage.side.launcher,
                environment=setup.AS_IN_IMAGES | {"BAYPLAN_SCHEDULER_LEASE": _LEASE},  # older code refuses the flag
            )

        with (
            stage.service(launch("extender", "standby"), label="standby extender"),
            stage.service(launch("extender", "extender"), label="extender"),
            stage.service(launch("descheduler", "loop"), label="descheduler") as loop,
        ):
            load.first_moves_after = _await_moves(loop.program.log)
            _settle(load.queries if day else (), already_waited=load.first_moves_after or _SETTLING)
            stage.side.meet("steady load")
            load.began, before = time.time(), metering.processor_time(pid)
            time.sleep(seconds)
            load.cores = (metering.processor_time(pid) - before) / seconds
            load.loop_moves = sum(moves for moves, _ in moving_cycles(loop.program.log.read_text()))
        for who in ("first-job", "job"):
            MoveLog(stage.url("fleet")).forget()  # they would use up the limits
            before = metering.processor_time(pid)
            _run_job(launch("descheduler", who), load)
            load.once = metering.processor_time(pid) - before
    stage.run.write(f"queries-{nodes}.json", orjson.dumps(load.queries).decode())
    if (late := max(one.about for one in load.queries) - until) > 0:
        raise RuntimeError(f"expected the run to end before the samples do, got {late:.0f} s more")
    return load


def _run_job(launch: Launch, load: _Load) -> None:
    try:
        run = run_single_cycle(launch, patience=_DEADLINE)
    except subprocess.TimeoutExpired:  # Kubernetes would have ended the Job
        load.failed_runs += 1
        load.job_moves.append(0)
        return
    load.failed_runs += run.code != 0
    decisions = run.printed.get("decisions", ())
    load.job_moves.append(sum(decision["decision"] == DecisionKind.OBSERVED for decision in decisions))


def _await_moves(log: Path) -> float | None:
    """Return the seconds until the loop's first cycle with moves has ended, or None if that takes too long."""
    began = time.monotonic()
    while time.monotonic() - began < _FIRST_MOVES_WITHIN:
        if moving_cycles(log.read_text()):
            return time.monotonic() - began
        time.sleep(1)
    return None


def _settle(queries: Sequence[CountedQuery], *, already_waited: float) -> None:
    """Wait until the standby rests, and at most as long again until the day's history has been read."""
    time.sleep(max(0.0, _SETTLING - already_waited))
    for _ in range(_SETTLING):
        if not any(one.about < one.began - _LONG_AGO and one.began > time.time() - _RETRY for one in queries):
            return
        time.sleep(1)


def _elect(api: str, pod: str) -> None:
    """Let the kube-scheduler of this pod lead for the whole run."""
    lease = {"metadata": {"name": _LEASE}, "spec": {"holderIdentity": f"{pod}_0", "leaseDurationSeconds": 86_400}}
    with requests.Session() as session:
        session.trust_env = False
        session.post(api + leases_path(OWN), json=lease, timeout=30).raise_for_status()


def _main() -> None:
    parser = argparse.ArgumentParser(prog="python -m bench.rows.queries", description=__doc__)
    parser.add_argument("--nodes", type=int, required=True)
    parser.add_argument("--seconds", type=int, default=300, help="how long to count; whole minutes")
    parser.add_argument("--keep", action="store_true", help="keep the logs, and the list of queries")
    given = parser.parse_args()
    with RunSandbox(keep=given.keep) as run:
        if given.keep:
            print(f"logs in {run.folder}", flush=True)
        stage = BenchEnvironment(run, GoPrograms(run.folder), seed=1)  # this row runs none of them
        print(results.table([*_results(_load_at(stage, given.nodes, seconds=given.seconds))]))


if __name__ == "__main__":
    _main()

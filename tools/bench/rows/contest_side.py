"""Rows `cycle`, `rules` and `violations` in a pair: the same cluster and policy, but no peer.

A stand-in replaces the real API server, because two of those would take longer to fill than the row takes to measure.
"""

import time
from typing import Final

import orjson

from bench import population
from bench.loads import traits
from bench.metering import MeteredService
from bench.moves import MoveLog
from bench.rows import cycle, rules
from bench.rows.cycle import Contest
from bench.setup import BenchEnvironment
from controlplane import objects
from controlplane.objects import Object
from controlplane.waiting import wait_until

_CONTESTS: Final = {
    "cycle": cycle.installed_contest,
    "rules": rules.all_rules_contest,
    "violations": rules.violations_contest,
}
_RUNS: Final = 3
_DAY: Final = 86_400.0


def measure_side(stage: BenchEnvironment, wanted: frozenset[str]) -> None:
    """Report single runs and the loop's steady cycle to a pair."""
    (row,) = wanted
    contest = _CONTESTS[row]()
    policy = cycle.policy_for(stage, contest)
    size = f"{contest.sizes.nodes:,} nodes"
    file = stage.run.write("objects.json", orjson.dumps(_saved_cluster(contest)).decode())
    kubeconfig = stage.plain_kubeconfig(stage.url("still"))
    log = MoveLog(stage.url("still"))
    with stage.module("still", f"--objects={file}", ready="/version"), cycle.prometheus_for(stage, contest):
        for run in range(1, _RUNS + 1):
            stage.single_run(policy, kubeconfig, label=f"a single run, {size}")
            stage.side.report_decisions(f"moves of {_RUNS} single runs", (f"run {run}: {move}" for move in log.take()))
            log.forget()
        with stage.descheduler(policy, kubeconfig, interval=f"{contest.interval:g}s") as service:
            stage.side.report(f"a steady cycle, {size}, s", _steady_cycle(stage, service, interval=contest.interval))
        stage.side.report_decisions("moves of the loop", map(str, log.take()))


def _steady_cycle(stage: BenchEnvironment, service: MeteredService, *, interval: float) -> float:
    """Return the mean processor time of a cycle. A median would hide those that read all nodes or all records."""

    def wait_for_cycle(number: float) -> float:
        """Return the count of cycles once it has reached this number."""
        wait_until(lambda: cycles_done() >= number, "the next cycle", timeout=900, interval=interval / 10)
        return cycles_done()

    def cycles_done() -> float:
        return cycle.read_cycles(stage, service)[0]

    wait_for_cycle(cycle.WARM_CYCLES)
    stage.side.meet("steady cycles")
    first = wait_for_cycle(cycles_done() + 1)
    before = service.processor_time()
    # Asking for the count costs the descheduler processor time, so do not ask until the last cycle is near.
    time.sleep((cycle.CYCLES - 0.2) * interval)
    last = wait_for_cycle(max(first + cycle.CYCLES, cycles_done() + 1))
    return (service.processor_time() - before) / (last - first)


def _saved_cluster(contest: Contest) -> Object:
    """Return the cluster for `bench.loads.still`, as it would be a day after its creation."""
    created = time.time() - _DAY
    return {
        "nodes": [_ready_node(contest, number) for number in range(contest.sizes.nodes)],
        "pods": [_running_pod(contest, number, created=created) for number in range(contest.sizes.pods)],
        "workloads": contest.sizes.workloads,
        "records": traits.FULL_RECORDS if contest.as_installed else 0,
    }


def _ready_node(contest: Contest, number: int) -> Object:
    ready = population.node(number)
    node = objects.node(population.node_name(number), contest.shape(number))
    return node | {"metadata": ready["metadata"] | node["metadata"], "status": ready["status"] | node["status"]}


def _running_pod(contest: Contest, number: int, *, created: float) -> Object:
    running = population.running_pod(number, contest.sizes, created=created)
    owner_uid = population.replica_set_name(number % contest.sizes.workloads)
    pod = contest.pod(number, contest.sizes, owner_uid, created)
    return running | {"metadata": running["metadata"] | pod["metadata"], "spec": pod["spec"]}

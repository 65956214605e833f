"""Row `assess`: the whole command on 200 nodes and a week in a real Prometheus, and on ten times as many from a file.

To keep the backfill short, a node has one CPU series and one memory series, a sample comes every 150 s, and pods have
series only in the last eight hours, where all overload lies. A real Prometheus reads more for the same answers.
"""

import os
import subprocess
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Final

import orjson

from bench import policies, population
from bench.metering import MIB, CommandRun, processor_time
from bench.population import ClusterSize
from bench.results import BenchResult
from bench.setup import BenchEnvironment
from controlplane.objects import Object
from controlplane.programs.prometheus import PrometheusProcess, find_installed

_SIZE: Final = ClusterSize(nodes=200, pods=5_000, workloads=997)
_TENFOLD: Final = ClusterSize(nodes=2_000, pods=50_000, workloads=9_973)
_TARGET: Final = 60.0
_TARGET_BYTES: Final = 2**30
_HOUR: Final = 3600
_BLOCK: Final = 486 * _HOUR  # one of promtool's block lengths; it reads its input again for each block
_END: Final = 972 * _BLOCK + 8 * 24 * _HOUR  # so that the week lies in one block
_SCRAPE: Final = 150
_HOT_EVERY: Final = 10  # every tenth node is overloaded for three hours
_USUAL: Final = 0.6  # cores of a pod
_BUSY: Final = 8.7
_BUSY_PODS: Final = 2  # of an overloaded node; spread over all its pods, the overload would be worth no single move
_CORES: Final = 32


def measure(stage: BenchEnvironment, _wanted: frozenset[str]) -> Iterator[BenchResult]:
    """Yield a result for each size. The target is met only if every overloaded node is found and a gain is estimated.

    With another number of nodes, only the file is assessed.
    """
    size = _TENFOLD
    if nodes := stage.side.nodes:
        size = ClusterSize(nodes=nodes, pods=nodes * _SIZE.pods // _SIZE.nodes, workloads=5 * nodes - 3)
    else:
        yield _measure_with_prometheus(stage)
    yield _result(_assess(stage, size), size, "present use from a file")


def _measure_with_prometheus(stage: BenchEnvironment) -> BenchResult:
    _backfill(stage)
    with PrometheusProcess(stage.run, []) as prometheus:
        before = processor_time(prometheus.program.pid)
        run = _assess(stage, _SIZE, prometheus=prometheus.url)
        server = processor_time(prometheus.program.pid) - before
    within = run.seconds <= _TARGET and run.peak_bytes <= _TARGET_BYTES
    result = _result(run, _SIZE, "7 days in Prometheus", within=within)
    return replace(result, remarks=f"{server:.1f} s of Prometheus' processor time")


def _result(run: CommandRun, size: ClusterSize, source: str, *, within: bool | None = None) -> BenchResult:
    answer = orjson.loads(run.output)
    estimate = answer["estimate"]
    complete = len(answer["overloaded"]) == size.nodes // _HOT_EVERY and bool(estimate and estimate["moves"])
    costs = f"{run.seconds:.1f} s, processor {run.processor:.1f} s, {run.peak_bytes / MIB:,.0f} MiB"
    seen = costs if complete else "an incomplete answer"
    what = f"`bayplan assess`, {size.nodes:,} nodes and {size.pods:,} pods, {source}"
    return BenchResult(
        row="assess",
        what=what,
        target="" if within is None else f"≤ {_TARGET:g} s, ≤ 1 GiB",
        seen=seen,
        met=within and complete,
        cells=(what, seen),
    )


def _assess(stage: BenchEnvironment, size: ClusterSize, *, prometheus: str | None = None) -> CommandRun:
    """Assess a saved cluster. Without a Prometheus, the file has the present use too."""
    file = _save(stage, size, metrics=prometheus is None)
    options = ["-ojson", f"--policy={policies.PRESET}", f"--html={file.with_suffix('.html')}"]
    if prometheus is not None:
        options.append(f"--prometheus-url={prometheus}")
    # The cluster has no system pods. Versions before this flag took every file for a whole cluster.
    if b"--whole" in subprocess.check_output([stage.side.bayplan, "assess", "--help"]):
        options.append("--whole")
    label = f"assess, {size.pods:,} pods, {'a file' if prometheus is None else 'Prometheus'}"
    run = stage.command("assess", str(file), *options, label=label)
    answer = orjson.loads(run.output)
    findings = [f"{entry['node']} is overloaded" for entry in answer["overloaded"]]
    if answer["estimate"]:
        findings.append(f"{answer['estimate']['moves']} moves")
    stage.side.report_decisions(f"{label}: overloaded nodes and the number of moves", findings)
    return run


def _save(stage: BenchEnvironment, size: ClusterSize, *, metrics: bool) -> Path:
    """Write the cluster as kubectl would."""
    file = stage.run.folder / f"cluster-{size.nodes}.json"
    with file.open("wb") as output:
        output.write(b'{"apiVersion": "v1", "kind": "List", "items": [')
        for at, one in enumerate(_objects(size, metrics=metrics)):
            output.write(b"," * bool(at) + orjson.dumps(one))
        output.write(b"]}")
    os.utime(file, (_END, _END))
    return file


def _objects(size: ClusterSize, *, metrics: bool) -> Iterator[Object]:
    yield from ({"apiVersion": "v1", "kind": "Node"} | population.node(at) for at in range(size.nodes))
    # Without a Service, a pod counts as a worker and stays.
    yield from map(population.service, range(size.workloads))
    for at in range(size.pods):
        pod = population.running_pod(at, size, created=0.0)
        yield {"apiVersion": "v1", "kind": "Pod"} | pod
        if metrics:
            usage = {"cpu": str(_BUSY if _is_busy(at, size) else _USUAL), "memory": "1Gi"}
            metadata = {key: pod["metadata"][key] for key in ("namespace", "name")}
            head = {"apiVersion": "metrics.k8s.io/v1beta1", "kind": "PodMetrics"}
            yield head | {"metadata": metadata, "containers": [{"usage": usage}]}


def _backfill(stage: BenchEnvironment) -> None:
    file = stage.run.folder / "samples.txt"
    with file.open("w") as output:
        output.writelines(_series())
        output.write("# EOF\n")
    create = "tsdb", "create-blocks-from", f"--max-block-duration={_BLOCK // _HOUR}h", "openmetrics"
    command = [find_installed("promtool"), *create, str(file), str(stage.run.subfolder("prometheus"))]
    subprocess.run(command, check=True, capture_output=True)
    file.unlink()


def _series() -> Iterator[str]:
    """Yield the samples of each series as OpenMetrics."""
    week, hours = (range(_END - length * _HOUR, _END + 1, _SCRAPE) for length in (7 * 24 + 1, 8))
    idle = [[f" {at - _used_by_node(at, hot=hot) / _CORES:.1f} {at}\n" for at in week] for hot in (False, True)]
    used = [[f" {_used(at, hot=hot):.1f} {at}\n" for at in hours] for hot in (False, True)]
    memory = [f" {25 * 2**30} {at}\n" for at in week[::2]]
    for at in range(_SIZE.nodes):
        head = f'node_cpu_seconds_total{{instance="{population.address(at)}:9100",cpu="0",mode="idle"}}'
        yield head + head.join(idle[at % _HOT_EVERY == 0])
        head = f'container_memory_working_set_bytes{{node="{population.node_name(at)}",id="/kubepods"}}'
        yield head + head.join(memory)
    for at in range(_SIZE.pods):
        pod = population.running_pod(at, _SIZE, created=0.0)
        labels = 'namespace="{namespace}",pod="{name}",node="{nodeName}"'.format_map(pod["metadata"] | pod["spec"])
        head = f'container_cpu_usage_seconds_total{{{labels},container="main"}}'
        yield head + head.join(used[_is_busy(at, _SIZE)])


def _is_busy(pod: int, size: ClusterSize) -> bool:
    return pod % _HOT_EVERY == 0 and pod < _BUSY_PODS * size.nodes


def _used_by_node(at: int, *, hot: bool) -> float:
    return _BUSY_PODS * _used(at, hot=hot) + (_SIZE.pods / _SIZE.nodes - _BUSY_PODS) * _used(at, hot=False)


def _used(at: int, *, hot: bool) -> float:
    """Return the core-seconds that a pod has used by some time."""
    return _USUAL * (at - _END + _BLOCK) + hot * (_BUSY - _USUAL) * min(max(0, at - _END + 5 * _HOUR), 3 * _HOUR)

"""What node_exporter, cAdvisor and Istio would report of `fleet`, as far as `recommended-v2` selects it.

Cgroups without a pod have no rows, as under kube-prometheus-stack.
"""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import cache
from typing import Final

from bench import population
from bench.loads import fleet, remote_write, traits
from bench.population import ClusterSize
from policies.buoyancy.expected_use import history_times

_GIB: Final = 2**30
_POD_MEMORY: Final = 0.7 * _GIB
_NODE_MEMORY: Final = {
    "MemTotal": 132,
    "MemFree": 100,
    "Active": 4,
    "Inactive_anon": 20,
    "Inactive_file": 6,
    "Unevictable": 0,
}
_CPU_USE: Final = "container_cpu_usage_seconds_total"
# Istio's buckets, in milliseconds.
_BOUNDS: Final = "0.5 1 5 10 25 50 100 250 500 1000 2500 5000 10000 30000 60000 300000 600000 1800000 3600000 +Inf"
_REQUESTS: Final = 20  # a second and pod, which take up to 50 ms
_EVERY: Final = 15
_PAST: Final = 900
_SHORT_PAST: Final = 150  # of calm nodes' CPUs and pods, which are nearly all series
_UPTIME: Final = 3 * 86_400
# A metric, its labels, its value at boot, and what it gains every second.
_Series = tuple[str, dict[str, str], float, float]


def fill(url: str, nodes: int, *, now: float, until: float, day: bool) -> int:
    """Write the samples that queries between `now` and `until` read, and return the number of series.

    Without `day`, workloads have no history.
    """
    sizes, start = fleet.sizes_of(nodes), int(now) // _EVERY * _EVERY
    moments = {int(one) - back for one in history_times(now) for back in range(0, 60, _EVERY)}

    @cache
    def samples(base: float, gain: float, *, past: int, history: bool) -> bytes:
        times = sorted({*range(start - past, int(until) + _EVERY, _EVERY), *(moments if history else ())})
        return remote_write.encode_samples((at - 5, base + gain * (at - start + _UPTIME)) for at in times)

    def write(node: int) -> int:
        series = []
        for metric, labels, base, gain in (*_of_node(node), *_of_kubelet(node, sizes)):
            short = not (day or fleet.is_hot(node)) and metric.startswith(("container_", "node_cpu_"))
            encoded = samples(base, gain, past=_SHORT_PAST if short else _PAST, history=day and metric == _CPU_USE)
            series.append((labels | {"__name__": metric}, encoded))
        remote_write.write(url, series)
        return len(series)

    with ThreadPoolExecutor(3) as pool:
        return sum(pool.map(write, range(nodes)))


def _of_node(node: int) -> Iterator[_Series]:
    own, idle = {"job": "node-exporter", "instance": f"{population.address(node)}:9100"}, 1 - fleet.use_of(node)
    for cpu in map(str, range(fleet.CORES)):
        yield "node_cpu_seconds_total", own | {"cpu": cpu, "mode": "idle"}, 0, idle
        yield "node_cpu_seconds_total", own | {"cpu": cpu, "mode": "iowait"}, 0, 0
    yield "node_pressure_cpu_waiting_seconds_total", own, 0, fleet.pressure_of(node)
    yield "node_pressure_io_waiting_seconds_total", own, 0, 0.01
    yield "node_disk_io_time_seconds_total", own | {"device": "nvme0n1"}, 0, 0.02
    for field, size in _NODE_MEMORY.items():
        yield f"node_memory_{field}_bytes", own, size * _GIB, 0


def _of_kubelet(node: int, sizes: ClusterSize) -> Iterator[_Series]:
    own = {"job": "kubelet", "instance": f"{population.address(node)}:10250", "node": population.node_name(node)}
    yield "machine_memory_bytes", own, 132 * _GIB, 0
    for pod in fleet.pods_on(node):
        workload, group = pod % sizes.workloads, f"/kubepods/burstable/pod{population.uid(pod)}"
        named = {"namespace": population.namespace(workload), "pod": fleet.pod_name(pod, sizes)}
        for row in ({"id": group}, {"id": f"{group}/{pod:064x}", "container": "main"}):
            labels = own | named | row
            yield _CPU_USE, labels, 0, fleet.cores_of(pod)
            yield "container_memory_working_set_bytes", labels, _POD_MEMORY, 0
            yield "container_memory_total_active_file_bytes", labels, _POD_MEMORY / 10, 0
            yield "container_pressure_io_waiting_seconds_total", labels, 0, 0.001
        for bound in _BOUNDS.split() if traits.has_objective(workload) else ():
            labels = named | {"job": "envoy", "reporter": "destination", "le": bound}
            yield "istio_request_duration_milliseconds_bucket", labels, 0, _REQUESTS * min(1, float(bound) / 50)

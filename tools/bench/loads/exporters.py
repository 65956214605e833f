"""What node_exporter and cAdvisor would report of `fleet`: `python -m bench.loads.exporters --port P --nodes N`.

`/metrics/K` has the Kth hundred of nodes, with only the series that the preset `recommended` selects.
"""

import argparse
import time
from collections.abc import Iterator
from typing import ClassVar, Final

import numpy as np

from bench import population
from bench.loads import fleet
from bench.loads.serving import Handler, serve
from bench.population import ClusterSize

NODES_PER_TARGET: Final = 100
_GIB: Final = 2**30
_POD_MEMORY: Final = 0.7 * _GIB
_BOOT: Final = time.time() - 86_400
# A series with its labels, its value at boot, and what it gains every second.
_Series = tuple[str, float, float]


def _of_node(node: int) -> Iterator[_Series]:
    own = f'job="node-exporter",instance="{population.address(node)}:9100"'
    for cpu in range(fleet.CORES):
        yield f'node_cpu_seconds_total{{{own},cpu="{cpu}",mode="idle"}}', 0, 1 - fleet.use_of(node)
        yield f'node_cpu_seconds_total{{{own},cpu="{cpu}",mode="iowait"}}', 0, 0
    yield f"node_pressure_cpu_waiting_seconds_total{{{own}}}", 0, fleet.pressure_of(node)
    yield f"node_pressure_io_waiting_seconds_total{{{own}}}", 0, 0.01
    yield f'node_disk_io_time_seconds_total{{{own},device="nvme0n1"}}', 0, 0.02
    for field, size in {"MemTotal": 132, "Active": 4, "Inactive_anon": 20, "Unevictable": 0}.items():
        yield f"node_memory_{field}_bytes{{{own}}}", size * _GIB, 0


def _of_kubelet(node: int, sizes: ClusterSize) -> Iterator[_Series]:
    own = f'job="kubelet",instance="{population.address(node)}:10250",node="{population.node_name(node)}"'
    yield f"machine_memory_bytes{{{own}}}", 132 * _GIB, 0
    yield f'container_memory_working_set_bytes{{{own},id="/kubepods"}}', fleet.PODS_PER_NODE * _POD_MEMORY, 0
    for pod in fleet.pods_on(node):
        named = f'{own},namespace="{population.namespace(pod % sizes.workloads)}",pod="{fleet.pod_name(pod, sizes)}"'
        group = f"/kubepods/burstable/pod{population.uid(pod)}"
        for labels in (f'{named},id="{group}"', f'{named},container="main",id="{group}/{pod:064x}"'):
            yield f"container_cpu_usage_seconds_total{{{labels}}}", 0, fleet.cores_of(pod)
            yield f"container_memory_working_set_bytes{{{labels}}}", _POD_MEMORY, 0
            yield f"container_memory_total_active_file_bytes{{{labels}}}", _POD_MEMORY / 10, 0
            yield f"container_pressure_io_waiting_seconds_total{{{labels}}}", 0, 0.001


class Target:
    """The series of a hundred nodes."""

    def __init__(self, number: int, sizes: ClusterSize) -> None:
        nodes = range(number * NODES_PER_TARGET, (number + 1) * NODES_PER_TARGET)
        series = (one for node in nodes for one in (*_of_node(node), *_of_kubelet(node, sizes)))
        names, bases, rates = zip(*series, strict=True)
        self._template = "".join(f"{name} %.3f\n" for name in names).encode()
        self._bases, self._rates = np.array(bases), np.array(rates)

    def exposition(self) -> bytes:
        """Return the present values."""
        return self._template % tuple((self._bases + self._rates * (time.time() - _BOOT)).tolist())


class ExportersHandler(Handler):
    """Serves all targets."""

    content_type = "text/plain; version=0.0.4"
    targets: ClassVar[list[Target]] = []

    def respond(self) -> None:
        """Answer a scrape."""
        self.answer(self.targets[int(self.place.rpartition("/")[2])].exposition())


if __name__ == "__main__":
    _parser = argparse.ArgumentParser(description=__doc__)
    _parser.add_argument("--port", type=int, required=True)
    _parser.add_argument("--nodes", type=int, required=True)
    _given = _parser.parse_args()
    ExportersHandler.targets += (
        Target(one, fleet.sizes_of(_given.nodes)) for one in range(_given.nodes // NODES_PER_TARGET)
    )
    serve(ExportersHandler, _given.port)

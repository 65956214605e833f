"""What pods and nodes use, as the kubelets' summaries and as Prometheus' series, at any moment of the last day.

A pod uses a constant amount from its start to its end. A node has CPU pressure once it is nearly full, which
node_exporter reports on every version of Kubernetes, but the kubelet only on newer ones.
"""

import itertools
import math
import subprocess
import threading
import time
from dataclasses import dataclass, replace

from controlplane.programs.prometheus import find_installed
from simulator.kube.objects import timestamp
from tests.e2e.hosting.network import with_port
from tests.e2e.versions import PRESSURE

GI = 2**30
CORES, MEMORY = 8, 32 * GI  # allocatable
_RESERVED = GI
_SYSTEM_CORES = 0.02
_PRESSURE_FROM = 0.85
_PAST, _PAST_STEP = 25 * 3600, 30
_RECENT = 2400  # samples may be closer in these last seconds
SERVICE = "frontend"  # its pods have a latency histogram: p99 is 99 ms, but 400 ms on a busy node
_BUSY_FROM, _REQUESTS, _SLOW_REQUESTS = 0.75, 40, 1  # a share of the node; per second
_ANNOTATION = "controlplane.test/uses"


def uses(cores=0.01, memory=GI // 8):
    """Return the annotation that says what a pod uses."""
    return {_ANNOTATION: f"{cores} {memory}"}


@dataclass(frozen=True)
class Stay:
    """A pod's time on its node."""

    namespace: str
    name: str
    uid: str
    node: str
    cores: float
    memory: float
    start: float
    end: float = math.inf

    def cpu_seconds(self, at):
        """Return its counter."""
        return self.cores * max(0.0, min(at, self.end) - self.start)


@dataclass(frozen=True)
class NodeSample:
    """A node at one moment: its present pods, their use together, and counters of seconds."""

    pods: list[Stay]
    cores: float
    memory: float
    pressure: float
    cpu_seconds: float
    waited_seconds: float
    busy_seconds: float = 0.0


class Usage:
    """Every pod's stay on the nodes, which have these addresses and were booted at `boot`.

    Prometheus gets a sample of each series every `sample_interval` seconds.
    """

    def __init__(self, addresses, *, boot):
        self.addresses, self.boot = addresses, boot
        self.sample_interval = 5
        self._has_psi = PRESSURE.present
        self._stays = {}
        self._lock = threading.Lock()

    def size_of(self, _node):
        """Return a node's cores and allocatable memory."""
        return CORES, MEMORY

    def past_moments(self, last):
        """Return the times of the last day's samples."""
        earlier = range(last - _PAST, last - _RECENT, max(_PAST_STEP, self.sample_interval))
        return [*earlier, *range(last - _RECENT, last + 1, self.sample_interval)]

    def start(self, pod, at):
        """Note that a pod began to run."""
        metadata = pod["metadata"]
        amounts = map(float, (uses() | metadata.get("annotations", {}))[_ANNOTATION].split())
        names = (metadata["namespace"], metadata["name"], metadata["uid"], pod["spec"]["nodeName"])
        with self._lock:
            self._stays[metadata["uid"]] = Stay(*names, *amounts, start=at)

    def end(self, uid, at):
        """Note that a pod has stopped."""
        with self._lock:
            if uid in self._stays:
                self._stays[uid] = replace(self._stays[uid], end=min(at, self._stays[uid].end))

    def forget(self, keep):
        """Drop the past of all pods but those in one namespace."""
        with self._lock:
            self._stays = {uid: stay for uid, stay in self._stays.items() if stay.namespace == keep}

    def sample(self, node, at):
        """Return a node's state at a moment."""
        with self._lock:
            stays = [stay for stay in self._stays.values() if stay.node == node]
        cores, _ = self.size_of(node)

        def present(moment):
            return [stay for stay in stays if stay.start <= moment < stay.end]

        def pressure(moment):
            return 2 * max(0.0, sum(stay.cores for stay in present(moment)) / cores - _PRESSURE_FROM)

        def is_busy(moment):
            return sum(stay.cores for stay in present(moment)) > _BUSY_FROM * cores

        changes = sorted({at, *(moment for stay in stays for moment in (stay.start, stay.end) if moment < at)})
        return NodeSample(
            pods=(pods := present(at)),
            cores=sum(stay.cores for stay in pods),
            memory=sum(stay.memory for stay in pods),
            pressure=pressure(at),
            cpu_seconds=sum(stay.cpu_seconds(at) for stay in stays),
            waited_seconds=1 + sum(pressure(start) * (end - start) for start, end in itertools.pairwise(changes)),
            busy_seconds=sum(end - start for start, end in itertools.pairwise(changes) if is_busy(start)),
        )

    def summary(self, node, at):
        """Return a kubelet's `/stats/summary`."""
        at = int(at)  # as the kubelet prints it
        sample = self.sample(node, at)

        def cgroup(start, cores, seconds, memory):
            cpu = {"usageNanoCores": round(cores * 1e9), "usageCoreNanoSeconds": round(seconds * 1e9)}
            stalls = {"total": round(sample.waited_seconds * 1e6), "avg60": sample.pressure * 100}
            figures = {
                "startTime": timestamp(start),
                "cpu": {"time": timestamp(at), **cpu},
                "memory": {"workingSetBytes": int(memory), "rssBytes": int(memory)},
            }
            if self._has_psi:
                figures["cpu"]["psi"] = {"some": stalls}
                figures["io"] = {"psi": {"some": {"total": 1, "avg60": 0}}}
            return figures

        busy = sample.cpu_seconds + _SYSTEM_CORES * (at - self.boot)
        machine = cgroup(self.boot, sample.cores + _SYSTEM_CORES, busy, sample.memory + _RESERVED / 2)
        machine["memory"]["availableBytes"] = int(self.size_of(node)[1] + _RESERVED / 2 - sample.memory)
        together = {"name": "pods", **cgroup(self.boot, sample.cores, sample.cpu_seconds, sample.memory)}
        pods = [
            {"podRef": {"namespace": stay.namespace, "name": stay.name, "uid": stay.uid}}
            | cgroup(stay.start, stay.cores, stay.cpu_seconds(at), stay.memory)
            for stay in sample.pods
        ]
        return {"node": {"nodeName": node, "systemContainers": [together], **machine}, "pods": pods}

    def series(self, at):
        """Yield the series of node_exporter and cAdvisor with their values, labelled as by kube-prometheus."""
        for node, address in self.addresses.items():
            sample, (cores, memory) = self.sample(node, at), self.size_of(node)
            idle = (at - self.boot) * (1 - _SYSTEM_CORES / cores) - sample.cpu_seconds / cores
            labels = f'job="node-exporter",instance="{with_port(address, 9100)}"'
            yield f'node_cpu_seconds_total{{{labels},cpu="0",mode="idle"}}', idle
            for metric, value in {
                "pressure_cpu_waiting_seconds_total": sample.waited_seconds,
                "pressure_io_waiting_seconds_total": 1,
                "memory_MemTotal_bytes": memory + _RESERVED,
                "memory_Active_bytes": sample.memory + _RESERVED / 2,
                "memory_Inactive_anon_bytes": 0,
                "memory_Unevictable_bytes": 0,
            }.items():
                yield f"node_{metric}{{{labels}}}", value
            labels = f'job="kubelet",instance="{with_port(address, 10250)}",node="{node}"'
            yield f"machine_memory_bytes{{{labels}}}", memory + _RESERVED
            yield f'container_memory_working_set_bytes{{{labels},id="/kubepods.slice"}}', sample.memory
            yield f'container_memory_total_active_file_bytes{{{labels},id="/kubepods.slice"}}', 0
            for stay in sample.pods:
                row = f'{labels},id="/kubepods.slice/pod{stay.uid}",namespace="{stay.namespace}",pod="{stay.name}"'
                yield f"container_cpu_usage_seconds_total{{{row}}}", stay.cpu_seconds(at)
                yield f"container_memory_working_set_bytes{{{row}}}", stay.memory
                if self._has_psi:
                    yield f"container_pressure_io_waiting_seconds_total{{{row}}}", 1
                if stay.name.startswith(SERVICE):
                    yield from self._histogram(stay, sample, at)

    def _histogram(self, stay, sample, at):
        every, labels = _REQUESTS * (at - self.boot), f'job="pods",namespace="{stay.namespace}",pod="{stay.name}"'
        quick = every - _SLOW_REQUESTS * sample.busy_seconds
        for bound, count in {"0.1": quick, "0.25": quick, "0.5": every, "+Inf": every}.items():
            yield f'http_server_request_duration_seconds_bucket{{{labels},le="{bound}"}}', count

    def backfill(self, folder):
        """Write the last day into a folder of Prometheus' blocks, and return the exposition that continues it.

        A scrape gets the samples that Prometheus lacks, with their times, so that a slow start leaves no gap. They
        arrive up to a scrape late, as by remote write.
        """
        interval = self.sample_interval
        last = int(time.time()) // interval * interval
        file = folder.with_suffix(".txt")
        lines = (f"{series} {value} {at}\n" for at in self.past_moments(last) for series, value in self.series(at))
        file.write_text("".join(lines) + "# EOF\n")
        command = [find_installed("promtool"), "tsdb", "create-blocks-from", "--max-block-duration=54h"]
        subprocess.run([*command, "openmetrics", file, folder], check=True, capture_output=True)
        file.unlink()

        def exposition(now):
            nonlocal last
            new = range(last + interval, int(now) + 1, interval)
            last = max(new, default=last)
            return "".join(f"{series} {value} {at * 1000}\n" for at in new for series, value in self.series(at))

        return exposition

"""Monitoring installations as backfilled blocks of a real Prometheus, and stand-ins for servers in front of it.

The rows are a kubelet's: the pod's cgroup, its pause container and its containers. The kubelet reads each cgroup every
10 to 14 s, and a scrape gets the last reading. The data ends with the last scrapes before `NOW`, so a query at `NOW`
misses the readings that a live Prometheus would miss.
"""

import itertools
import random
import subprocess
from dataclasses import dataclass, replace

from controlplane.programs.prometheus import find_installed
from sources.prometheus.client import PrometheusSource

NOW = 1_700_003_024.0  # 14 s after a multiple of the step, where ages are largest
PAST = 1200
GI = 2**30
NODE_USE = 0.6
NODES = {f"n{at}": f"10.0.0.{at}" for at in range(1, 9)}
# Node and cores by name.
PODS = {f"web-{at}": (f"n{at % 8 + 1}", 0.1 + at / 50) for at in range(40)}


@dataclass(frozen=True)
class Installation:
    """How a cluster is scraped. `honor_timestamps` is Prometheus' default; kube-prometheus turns it off."""

    kubelet: int
    node_exporter: int
    container_labels: bool = True
    scraped_twice: bool = False
    honor_timestamps: bool = True

    def __str__(self):
        traits = (
            "-unlabelled" * (not self.container_labels),
            "-twice" * self.scraped_twice,
            "-scrape-times" * (not self.honor_timestamps),
        )
        return f"{self.kubelet}s-{self.node_exporter}s{''.join(traits)}"

    def lines(self):
        """Yield every sample as OpenMetrics."""
        for node, address in NODES.items():
            scrapes = _scrapes(self.node_exporter, node)
            for metric, labels, rate in _node_rows():
                head = f'{metric}{{{labels}cluster="{self}",job="node-exporter",instance="{address}:9100"}}'
                yield from (f"{head} {_counter(rate, at)} {at:.3f}\n" for at in scrapes)
        jobs = ("kubelet", "cadvisor") if self.scraped_twice else ("kubelet",)
        for job, (pod, (node, cores)) in itertools.product(jobs, PODS.items()):
            for metric, cgroup, container, rate in self._pod_rows(cores):
                labels = f'cluster="{self}",job="{job}",node="{node}",namespace="default",pod="{pod}"'
                head = f'{metric}{{{labels},id="/{pod}/{cgroup}",container="{container}"}}'
                readings = self._readings(pod + cgroup, _scrapes(self.kubelet, job + node))
                yield from (f"{head} {_counter(rate, read)} {at:.3f}\n" for at, read in readings.items())
        yield from self._memory_lines(jobs) if self in WITH_MEMORY else ()

    def _memory_lines(self, jobs):
        """Yield the working sets, 1Gi for each core of a pod. Only n1 has a system daemon that takes much more."""
        for node, address in NODES.items():
            labels = f'cluster="{self}",job="node-exporter",instance="{address}:9100"'
            used = {
                "MemTotal": 8 * GI + 100 * 2**20,
                "Active": 7 * GI * (node == "n1"),
                "Inactive_anon": 0,
                "Unevictable": 0,
            }
            for (name, value), at in itertools.product(used.items(), _scrapes(self.node_exporter, node)):
                yield f"node_memory_{name}_bytes{{{labels}}} {value} {at:.3f}\n"
        for job, node in itertools.product(jobs, NODES):
            labels = f'cluster="{self}",job="{job}",node="{node}",instance="{job}-{node}"'
            scrapes = _scrapes(self.kubelet, job + node)
            yield from (f"machine_memory_bytes{{{labels}}} {8 * GI} {at:.3f}\n" for at in scrapes)
            cache = f'container_memory_total_active_file_bytes{{{labels},id="/kubepods"}}'
            yield from (f"{cache} 0 {at:.3f}\n" for at in scrapes)
            for pod, cores in ((pod, cores) for pod, (place, cores) in PODS.items() if place == node):
                for metric, cgroup, container, share in self._pod_rows(cores):
                    ids = f'namespace="default",pod="{pod}",id="/{pod}/{cgroup}",container="{container}"'
                    head = f"container_memory_working_set_bytes{{{labels},{ids}}}"
                    readings = self._readings(pod + cgroup, scrapes) if "cpu" in metric else ()
                    yield from (f"{head} {share * GI} {at:.3f}\n" for at in readings)

    def _pod_rows(self, cores):
        yield "container_cpu_usage_seconds_total", "", "", cores
        yield "container_cpu_usage_seconds_total", "pause", "", 0.0
        for container, share in (("app", 0.8), ("proxy", 0.2)) if self.container_labels else ():
            yield "container_cpu_usage_seconds_total", container, container, cores * share
        yield "container_pressure_io_waiting_seconds_total", "", "", 0.05

    def _readings(self, cgroup, scrapes):
        """Return when the kubelet read a cgroup, by the time under which Prometheus stores the sample."""
        chance = random.Random(cgroup)
        period, phase = chance.randint(10, 14), chance.randrange(15_000) / 1000
        read = {at: round(at - (at - phase) % period, 3) for at in scrapes}
        return {at: at for at in read.values()} if self.honor_timestamps else read


WITH_MEMORY = (
    Installation(15, 15, scraped_twice=True),
    Installation(60, 60, container_labels=False),
    Installation(10, 30),
)


def _node_rows():
    yield "node_cpu_seconds_total", 'cpu="0",mode="idle",', 1 - NODE_USE
    yield "node_schedstat_running_seconds_total", 'cpu="0",', NODE_USE
    yield "node_schedstat_waiting_seconds_total", 'cpu="0",', 0.0
    for resource in ("cpu", "memory", "io"):
        yield f"node_pressure_{resource}_waiting_seconds_total", "", 0.05


def _scrapes(interval, target):
    """Return when a target was scraped; the targets of a job are spread over the interval."""
    phase = (int(target[-1]) / len(NODES) - 0.01 + 0.4 * target.startswith("cadvisor")) % 1
    return [NOW - phase * interval - back for back in range(PAST, -1, -interval)]


def _counter(rate, at):
    return round(rate * (at - NOW + 10 * PAST), 6)


def backfill(run, installations):
    """Write the blocks that the run's Prometheus starts with; the label `cluster` tells installations apart."""
    file = run.write("samples.txt", "".join(line for one in installations for line in one.lines()) + "# EOF\n")
    command = [
        find_installed("promtool"),
        "tsdb",
        "create-blocks-from",
        "openmetrics",
        file,
        run.subfolder("prometheus"),
    ]
    subprocess.run(command, check=True, capture_output=True)


class Direct(PrometheusSource):
    """Prometheus itself, without the date of its answers: the data lies in the past."""

    dated = None


class Thanos(Direct):
    """Thanos Query Frontend moves every range to multiples of its step."""

    def range(self, query, span):
        """Answer for the moved range."""
        return super().range(query, _aligned(span))


class VictoriaMetrics(Direct):
    """VictoriaMetrics moves ranges of 50 points and more, and hides the last 30 s."""

    HORIZON = NOW - 30

    def instant(self, query, at):
        """Answer as of 30 s ago, under the time that was asked."""
        return [one._replace(times=[at]) for one in super().instant(query, min(at, self.HORIZON))]

    def range(self, query, span):
        """Repeat the last older value for the last 30 s."""
        points = (span.end - span.start) // span.step + 1
        return [self._held(one) for one in super().range(query, _aligned(span) if points >= 50 else span)]

    def _held(self, series):
        shown = [value for at, value in zip(series.times, series.values, strict=True) if at <= self.HORIZON]
        return series._replace(values=shown + shown[-1:] * (len(series.times) - len(shown))) if shown else series


def _aligned(span):
    return replace(span, start=span.start - span.start % span.step, end=span.end - span.end % span.step)

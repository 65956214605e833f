"""A real Prometheus with made-up use, which follows the pods and nodes as they come and go."""

import time
from contextlib import contextmanager

from controlplane.exporter import Exporter
from controlplane.karpenter import INSTANCE_TYPE
from controlplane.programs.prometheus import PrometheusProcess, scrape
from controlplane.waiting import wait_until
from policies.buoyancy.expected_use import history_times
from simulator.kube.objects import seconds
from tests.e2e.beside_karpenter.cluster import AGE
from tests.e2e.beside_karpenter.layout import TYPES
from tests.e2e.hosting.usage import CORES, GI, Usage


def _cores_of(node):
    """Go by the instance type, since the provider's nodes report KWOK's default capacity."""
    kind = node["metadata"]["labels"].get(INSTANCE_TYPE)
    return next((cores for cores, name in TYPES.items() if name == kind), CORES)


class WatchedUsage(Usage):
    """Takes its nodes and pods from watches."""

    def __init__(self, nodes, pods):
        super().__init__({}, boot=time.time() - 2 * AGE)
        self._nodes, self._pods = nodes, pods
        self._cores, self._running = {}, set()
        self.catch_up()

    def size_of(self, node):
        """Return a node's cores and memory."""
        return self._cores[node], 4 * GI * self._cores[node]

    def past_moments(self, last):
        """Leave out the hours that nobody asks about: a whole day would take minutes to write."""
        return sorted({int(at) - ago for at in (*history_times(last), last) for ago in range(0, 300, 15)})

    def catch_up(self):
        """Note what the watches have seen."""
        self._cores = {name: _cores_of(node) for name, node in self._nodes.newest().items()}
        self.addresses = {name: name for name in self._cores}
        running = {pod["metadata"]["uid"]: pod for pod in self._pods.newest().values() if "startTime" in pod["status"]}
        for uid in running.keys() - self._running:
            self.start(running[uid], seconds(running[uid]["status"]["startTime"]))
        for uid in self._running - running.keys():
            self.end(uid, time.time())
        self._running = set(running)


@contextmanager
def monitored(plane, nodes, pods):
    """Yield the URL of a Prometheus that has a day of history."""
    usage = WatchedUsage(nodes, pods)
    exposition = usage.backfill(plane.run.subfolder("prometheus"))

    def scraped(now):
        usage.catch_up()
        return exposition(now)

    with Exporter() as exporter:
        exporter.put("usage", scraped)
        with PrometheusProcess(plane.run, [scrape("usage", exporter.address)], interval="10s") as prometheus:
            wait_until(lambda: prometheus.query("up == 1"), "the first scrape", interval=1)
            yield prometheus.url

"""The kubelets of a simulated cluster, which count what its pods use."""

from collections import Counter

from policies.values.resources import parse_quantity
from simulator.memory import WORKING_SET
from sources.kubelet.client import Endpoint, KubeletError
from sources.kubelet.summary import decode_summary
from tests.sources.kubelet.fake import Cgroup

_HOUSEKEEPING = 10.0  # seconds between a kubelet's samples
_LONG_AGO = 3600.0
_IDLE_CORES = 0.01  # no real node uses nothing, and the kubelet writes 0 for "unknown"


class Kubelets:
    """Samples all nodes from `truth`, which is the cluster's own scraper."""

    def __init__(self, truth):
        self._silent_until = {}
        self._truth = truth
        self._clock = truth.server.clock
        self._cgroups = {}
        self._documents = {}
        self._sample()

    def endpoints(self):
        """Return what `list_endpoints` finds in a real cluster."""
        endpoints = {}
        for raw in self._truth.server.peek("nodes"):
            name = raw["metadata"]["name"]
            cores = float(parse_quantity(raw["status"]["capacity"]["cpu"]))
            endpoints[name] = Endpoint(node=name, url="", cores=cores)
        return endpoints

    def silence(self, node, seconds):
        """Let a node's kubelet refuse connections for a while."""
        self._silent_until[node] = self._clock.now() + seconds

    def summary(self, node):
        """Return a kubelet's newest summary, and its age."""
        if node not in self._documents or self._clock.now() < self._silent_until.get(node, 0.0):
            raise KubeletError("connection refused")
        summary = decode_summary(self._documents[node])
        return summary, self._clock.now() - summary.at

    def _sample(self):
        scrape = self._truth.scrapes[-1]
        values = scrape.values
        for node in values["cpu.node"]:
            pods = [pod for pod, place in scrape.places.items() if place == node]
            self._documents[node] = self._document(node, pods, values)
        self._clock.call_after(_HOUSEKEEPING, self._sample)

    def _document(self, node, pods, values):
        usage = {
            "cores": max(_IDLE_CORES, values["cpu.node"][node] * self._truth.machine.cores),
            "waits": values["cpu.pressure"][node],
            "memory": values[f"{WORKING_SET}.node"][node],
            "age": _LONG_AGO,
        }
        machine = self._stats(node, **usage)
        machine["memory"]["availableBytes"] = values[f"{WORKING_SET}.available"][node]
        all_pods = {"name": "pods", **self._stats(f"{node} pods", **usage)}
        return {
            "node": {"nodeName": node, "systemContainers": [all_pods], **machine},
            "pods": [self._pod(pod, values) for pod in pods],
        }

    def _pod(self, pod, values):
        namespace, _, name = pod.partition("/")
        memory = values[f"{WORKING_SET}.pod"][pod]
        stats = self._stats(pod, cores=values["cpu.pod"][pod], waits=values["cpu.waits"][pod], memory=memory, age=0)
        return {"podRef": {"namespace": namespace, "name": name, "uid": pod}, **stats}

    def _stats(self, name, *, cores, waits, memory, age):
        """Let a cgroup's counters grow by one period, and return them. A new cgroup is `age` seconds old."""
        now = self._clock.now()
        if name not in self._cgroups:
            # A counter of waits that is still 0 would look like a kernel without PSI.
            self._cgroups[name] = Cgroup(started=now - _HOUSEKEEPING - age, counted=Counter(waits=0.001))
        cgroup = self._cgroups[name]
        cgroup.cores = cores
        cgroup.waits = waits
        cgroup.memory = max(1, round(memory))
        cgroup.run(_HOUSEKEEPING)
        return cgroup.stats(now, psi=True)


class KubeletClient:
    """Stands in for one service's client. `wait` lets the time of an answer pass."""

    def __init__(self, kubelets, network, wait):
        self._kubelets = kubelets
        self._network = network
        self._wait = wait

    def summary(self, endpoint):
        """Return a kubelet's summary and its age, unless the answer is lost."""
        if loss := self._network.carry(self._wait):
            raise KubeletError(loss.value)
        return self._kubelets.summary(endpoint.node)

    def close(self):
        """Do nothing, as there is no connection."""

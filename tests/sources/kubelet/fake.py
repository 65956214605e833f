"""Kubelets whose counters grow at the rates that a test sets, in the Summary API's own format."""

from collections import Counter
from dataclasses import dataclass, field

from policies.model.loading import load
from simulator.kube.objects import timestamp
from sources.kubelet.client import Endpoint, KubeletError
from sources.kubelet.polling import KubeletPoller
from sources.kubelet.summary import decode_summary
from sources.signals.kubelet_reader import KubeletReader
from tests.builders import GIB, NOW

SHORT_POLICY = "preset: recommended-v2\nsignals: {source: kubelet}\n"
POLICY = load(SHORT_POLICY, file="policy.yaml").policy
START = NOW // 300 * 300 + 30


@dataclass
class Cgroup:
    """A pod, or a part of a node. `waits` and `stalls` are its CPU and IO pressure, and `counted` their seconds."""

    cores: float = 0.0
    waits: float = 0.0
    stalls: float = 0.0
    memory: int = GIB
    started: float = START - 3600
    counted: Counter = field(default_factory=lambda: Counter(cores=1000.0, waits=10.0))

    def run(self, seconds):
        self.counted.update(cores=self.cores * seconds, waits=self.waits * seconds, stalls=self.stalls * seconds)

    def stats(self, now, *, psi):
        def stalls(total, average):
            return {"psi": {"some": {"total": round(total * 1e6), "avg60": average * 100}}} if psi else {}

        cpu = {"usageCoreNanoSeconds": round(self.counted["cores"] * 1e9), "usageNanoCores": round(self.cores * 1e9)}
        return {
            "startTime": timestamp(self.started),
            "cpu": {"time": timestamp(now), **cpu, **stalls(self.counted["waits"], self.waits)},
            "memory": {"workingSetBytes": self.memory},
            "io": stalls(self.counted["stalls"], self.stalls),
        }


@dataclass
class FakeKubelet:
    """A node with 4 cores. `system` is what it uses besides its pods, and `error` makes it fail."""

    name: str
    pods: dict[str, Cgroup] = field(default_factory=dict)
    system: float = 0.0
    available: int = 8 * GIB
    machine: Cgroup = field(default_factory=Cgroup)
    together: Cgroup = field(default_factory=Cgroup)
    psi: bool = True
    skew: float = 0.0
    error: str = ""

    def run(self, seconds):
        self.together.cores = sum(one.cores for one in self.pods.values())
        self.together.memory = sum(one.memory for one in self.pods.values()) or 1
        self.machine.cores = self.together.cores + self.system
        for one in (self.machine, self.together, *self.pods.values()):
            one.run(seconds)

    def document(self, now):
        now += self.skew
        together = {"name": "pods", **self.together.stats(now, psi=self.psi)}
        node = {"nodeName": self.name, "systemContainers": [together], **self.machine.stats(now, psi=self.psi)}
        node["memory"]["availableBytes"] = self.available
        pods = [
            {"podRef": {"namespace": "default", "name": name, "uid": f"{name}-{one.started}"}}
            | one.stats(now, psi=self.psi)
            for name, one in self.pods.items()
        ]
        return {"node": node, "pods": pods}


class FakeKubelets(dict):
    """Kubelets by name, in place of a `KubeletClient`. Their samples are a second old."""

    def __init__(self, *kubelets, now=START):
        super().__init__({one.name: one for one in kubelets})
        self.now, self.asked = now, Counter()
        self.run(0)

    def run(self, seconds):
        self.now += seconds
        for one in self.values():
            one.run(seconds)

    def summary(self, endpoint):
        kubelet = self[endpoint.node]
        self.asked[kubelet.name] += 1
        if kubelet.error:
            raise KubeletError(kubelet.error)
        return decode_summary(kubelet.document(self.now)), 1.0

    def close(self):
        pass

    def endpoints(self):
        return {name: Endpoint(node=name, url="", cores=4.0) for name in self}

    def reader(self, inventory, policy=POLICY):
        return KubeletReader(policy, KubeletPoller(self, self.endpoints, timeout=30), inventory)

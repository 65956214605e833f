"""What a process remembers of metrics-server's answers. It is in cores and bytes, so it outlives any policy."""

import math
import threading
from collections import defaultdict
from collections.abc import Iterable
from typing import Final

import numpy as np

from policies.buoyancy.assumed_load import workloads_by_node
from policies.buoyancy.expected_use import HISTORY_STEP
from policies.values.pods import Pod
from policies.values.signals import Floats
from sources.kube.api import KubeApi
from sources.metrics_server.nodes import NodeSamples
from sources.metrics_server.pods import BYTES, CORES, TAKEN, PodSamples
from sources.signals.history import HistoryCache

LONGEST_PAUSE: Final = 240.0  # seconds between lists of all pods; each `HISTORY_STEP` must get one
_SHORTEST_PAUSE: Final = 60.0
_PODS_A_SECOND: Final = 50


class UsagePast:
    """Samples, and what follows from the last list of all pods. Users hold `lock`.

    Attributes:
        polled_at: when the nodes were last asked for, by any reader.
        totals: each workload's cores at `listed_at`, summed over so many `replicas`.
        system_memory: the bytes of each node's working set that belonged to no pod then.
        bound: the live pods by UID.
        left: the pods that are no longer among them, by name and node, with when they last may have run.
    """

    def __init__(self) -> None:
        self.lock = threading.RLock()
        self.workloads = HistoryCache()
        self.forget_samples()

    def forget_samples(self) -> None:
        """Begin anew, but keep the workloads' history."""
        self.nodes = NodeSamples()
        self.pods = PodSamples()
        self.totals: dict[str, float] = {}
        self.replicas: dict[str, int] = {}
        self.system_memory: dict[str, float] = {}
        self._certain_system_memory: dict[str, float] = {}  # when each of the node's pods last had a sample
        self.bound: dict[str, Pod] = {}
        self.left: dict[tuple[str, str], tuple[Pod, float]] = {}
        self.polled_at = self.listed_at = self._tried_at = self._recorded_at = -math.inf

    def is_list_due(self, at: float) -> bool:
        """Return whether all pods should be listed again. The more there are, the longer the pause."""
        pause = min(LONGEST_PAUSE, sum(self.replicas.values()) / _PODS_A_SECOND)
        return abs(at - self.listed_at) >= pause and abs(at - self._tried_at) >= _SHORTEST_PAUSE

    def list_all(self, api: KubeApi, bound: Iterable[Pod], *, at: float, stale_after: float) -> None:
        """List all pods, and add their use to the workloads' history.

        Raises:
            ApiError: the list cannot be read.
        """
        if not (pods := [pod for pod in bound if pod.node in self.nodes.row]):
            return  # the caller may not have listed them yet
        self._tried_at = at
        cells = self.pods.read_all(api, pods, at)
        self.listed_at = at
        self._find_system_memory(pods, cells[:, BYTES], at)
        self._add_up(pods, np.where(cells[:, TAKEN] >= at - stale_after, cells[:, CORES], np.nan))
        moment = at // HISTORY_STEP * HISTORY_STEP
        if self.totals and moment != self._recorded_at:
            self._recorded_at = moment
            means = np.array([total / self.replicas[name] for name, total in self.totals.items()])
            self.workloads.advance(at)
            self.workloads.add(np.array([moment]), [*self.totals], means[:, None])

    def _add_up(self, pods: list[Pod], cores: Floats) -> None:
        totals = defaultdict[str, float](float)
        replicas = defaultdict[str, int](int)
        for workload, used in zip(workloads_by_node({"": pods})[""], cores.tolist(), strict=True):
            if not math.isnan(used):
                totals[workload] += used
                replicas[workload] += 1
        # Both copies are made before either is stored, so that the totals and the replicas change together.
        new_totals = dict(totals)
        new_replicas = dict(replicas)
        self.totals = new_totals
        self.replicas = new_replicas

    def _find_system_memory(self, pods: list[Pod], sizes: Floats, at: float) -> None:
        nodes = self.nodes
        rows = np.fromiter((nodes.row[pod.node or ""] for pod in pods), np.intp)
        used = np.bincount(rows, np.nan_to_num(sizes), len(nodes.names))
        rest = np.maximum(nodes.at(np.array([at])).memory[:, 0] - used, 0.0)
        # metrics-server leaves out a whole pod while one of its containers is new. Its memory is not the system's.
        unsure = np.isnan(rest + np.bincount(rows, sizes, len(nodes.names)))
        certain = np.where(unsure, [self._certain_system_memory.get(name, np.nan) for name in nodes.names], rest)
        self._certain_system_memory = dict(zip(nodes.names, certain.tolist(), strict=True))
        self.system_memory = dict(zip(nodes.names, np.fmin(rest, certain).tolist(), strict=True))

    def follow(self, bound: Iterable[Pod], *, at: float, keep_from: float) -> None:
        """Note which pods have left. metrics-server forgets a pod at once, while its node's sample still has it."""
        before = self.bound
        self.bound = {pod.uid: pod for pod in bound}
        self.left = {key: departure for key, departure in self.left.items() if departure[1] >= keep_from}
        self.left |= {(str(pod), pod.node or ""): (pod, at) for uid, pod in before.items() if uid not in self.bound}

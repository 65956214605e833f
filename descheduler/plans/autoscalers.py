"""Follows what node autoscalers do for the pods that wait. It asks the API server only while some do."""

import math
from collections.abc import Callable, Iterable, Mapping
from dataclasses import replace
from typing import Final

from policies.model.policy import Policy
from policies.plans.autoscalers import check_autoscaler, find_waits, may_get_a_node
from policies.values.cluster import Cluster
from policies.values.evictions import Refusal
from policies.values.plans import Plan
from policies.values.pods import Pod
from policies.values.scale_ups import AutoscalerWait, ScaleUps, cluster_autoscaler_namespaces
from sources.kube.api import KubeApi
from sources.kube.scale_ups import ScaleUpReader
from sources.runtime import Clock

# Arbitrary. Where the lists are long, they get a twentieth of the time.
_READ_EVERY: Final = 5.0
_SHARE: Final = 0.05


class AutoscalerWatch:
    """Says which pods are left to an autoscaler. Only the planning thread may use it."""

    def __init__(self, api: KubeApi, clock: Clock) -> None:
        self._reader = ScaleUpReader(api, clock)
        self._clock = clock
        self._seen = ScaleUps()
        self._namespaces = set[str]()
        self._due_at = -math.inf
        self._last: tuple[Mapping[str, AutoscalerWait], Cluster] | None = None
        self._status_in = set[str]()  # kept for `check`, which sees only a part of the cluster

    def waits(self, cluster: Cluster, policy: Policy) -> Mapping[str, AutoscalerWait]:
        """Return, by UID, why some waiting pods get no plan for now."""
        self._status_in = cluster_autoscaler_namespaces(cluster)
        found = self._judge(cluster.pods.values(), cluster, policy)
        self._last = (found, _outline(cluster)) if found else None
        return found

    def has_news(self, pods: Callable[[], Mapping[str, Pod]], policy: Policy, *, now: float) -> bool:
        """Return whether `waits` would now answer otherwise for one of its pods. No pod event tells of that."""
        if self._last is None or self._clock.monotonic() < self._due_at:
            return False
        before, cluster = self._last
        waiting = may_get_a_node(filter(None, map(pods().get, before)), policy)
        found = self._judge(waiting, replace(cluster, now=now), policy)
        self._last = (found, cluster) if found else None
        return any(found.get(pod.uid) is not before[pod.uid] for pod in waiting)

    def check(self, plan: Plan, cluster: Cluster, policy: Policy) -> Refusal | None:
        """Refuse to go on with a plan if an autoscaler has begun to buy for one of its pods after all."""
        pods = [pod for entry in plan.entries if entry.source is None and (pod := cluster.pods.get(entry.uid))]
        waits = self._judge(pods, cluster, policy)
        bought = (pod for pod in pods if waits.get(pod.uid) is AutoscalerWait.BUYING)
        return next((check_autoscaler(pod, waits, policy) for pod in bought), None)

    def _judge(self, pods: Iterable[Pod], cluster: Cluster, policy: Policy) -> Mapping[str, AutoscalerWait]:
        if not (waiting := may_get_a_node(pods, policy)):
            return {}
        began = self._clock.monotonic()
        namespaces = {pod.namespace for pod in waiting}
        if began >= self._due_at or not namespaces <= self._namespaces:
            self._seen = self._reader.read(namespaces, now=cluster.now, status_in=self._status_in)
            self._namespaces = namespaces
            self._due_at = began + max(_READ_EVERY, (self._clock.monotonic() - began) / _SHARE)
        return find_waits(waiting, self._seen, cluster, policy)


def _outline(cluster: Cluster) -> Cluster:
    return Cluster(now=cluster.now, nodes=cluster.nodes, workloads=cluster.workloads)

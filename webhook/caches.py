"""What a replica of the webhook knows without asking: the policy, the pause and the watched objects."""

from dataclasses import replace
from typing import Protocol

from policies.drains.eligibility import find_drain_halt
from policies.eviction.context import EvictionContext
from policies.model.loading import LoadedPolicy
from policies.values.cluster import LEASES
from policies.values.controls import Controls
from policies.values.pods import Pod
from sources.kube.api import KubeApi
from sources.kube.holds import holds_of
from sources.kube.informers import ClusterWatch, ObjectChange, WatchSettings
from sources.kube.leases import PAUSE, decode_pause, leases_path
from sources.kube.listing import WatchedKind, by_name
from sources.kube.workload_index import INDEXED_KINDS, WorkloadIndex, workload_name
from sources.runtime import Clock, Health


class CurrentPolicy(Protocol):
    """A policy that may change while the process runs."""

    @property
    def current(self) -> LoadedPolicy:
        """The active policy."""

    @property
    def trouble(self) -> str | None:
        """Why the newest version of the policy was rejected, or None."""


class Caches:
    """The caches that all reviewers share. The caller starts or steps `watch`."""

    def __init__(self, api: KubeApi, policy: CurrentPolicy, *, namespace: str, clock: Clock, health: Health) -> None:
        select = {"fieldSelector": f"metadata.name={PAUSE}"}
        pause = WatchedKind(name=LEASES, path=leases_path(namespace), decode=decode_pause, key=by_name, select=select)
        settings = WatchSettings(kinds=(*INDEXED_KINDS, holds_of(namespace), pause), clock=clock, health=health)
        self.namespace = namespace
        self.policy = policy
        self.watch = ClusterWatch(api, settings=settings, on_change=self._heard)
        self.index = WorkloadIndex(self.watch)

    def context_of(self, pod: Pod, *, siblings: bool) -> EvictionContext:
        """Return a context whose cluster has only a pod and its workload."""
        policy = self.policy.current.policy
        cluster = self.index.cut(pod.namespace, workload_name(pod), pod, siblings=siblings)
        return EvictionContext(
            cluster=replace(cluster, unreadable={**cluster.unreadable, **self.watch.troubles()}),
            policy=policy,
            observing=policy.eviction.mode == "observe",
            own_namespace=self.namespace,
            controls=self._controls(),
            measured=cluster.nodes,
        )

    def why_idle(self) -> str | None:
        """Return why this replica lets every eviction pass, or None."""
        halt = find_drain_halt(self.policy.current.policy, self._controls())
        troubles = (f"{kind} could not be read: {why}" for kind, why in self.watch.troubles().items())
        return next(troubles, None if halt is None else halt.message)

    def _controls(self) -> Controls:
        return Controls(pause=self.watch.get(LEASES, PAUSE), rejection=self.policy.trouble)

    def _heard(self, change: ObjectChange) -> None:
        self.index.heard(change)

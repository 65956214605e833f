"""Read Argo Rollouts, for a policy that lets them surge. Otherwise a Rollout is known only by its ReplicaSets."""

from collections.abc import Collection, Mapping
from dataclasses import replace
from typing import Final

from policies.model.policy import Policy
from policies.values.cluster import Cluster, Workload, WorkloadRef
from policies.values.workload_kinds import ROLLOUT
from sources.kube.api import ApiError, KubeApi, StatusError
from sources.kube.decode.controllers import decode_rollout
from sources.kube.decode.fields import MalformedObject, decode_checked
from sources.runtime import Clock

_CACHED_FOR: Final = 60.0  # seconds; a pod's own Rollout is read again before it moves
_TIMEOUT: Final = 10.0
_Listed = Mapping[WorkloadRef, Workload] | Exception


class RolloutReader:
    """Lists Rollouts by namespace, since the right may be granted in some only. Threads may share an instance."""

    def __init__(self, api: KubeApi, clock: Clock) -> None:
        self._api = api
        self._clock = clock
        self._cache: Mapping[str, tuple[float, _Listed]] = {}

    def add_to(self, cluster: Cluster, policy: Policy, *, only: Collection[WorkloadRef] | None, fresh: bool) -> Cluster:
        """Return the cluster with its Rollouts' strategies and annotations. A failure is noted in `unreadable`.

        If `only` is given, just the namespaces of those controllers are read. `fresh` bypasses the cache.
        """
        now = self._clock.monotonic()
        workloads = dict(cluster.workloads)
        unreadable = dict(cluster.unreadable)
        cache = {namespace: cached for namespace, cached in self._cache.items() if now - cached[0] < _CACHED_FOR}
        namespaces = {ref.namespace for ref in workloads if ref.kind == ROLLOUT.name}
        if only is not None:
            namespaces &= {ref.namespace for ref in only}
        for namespace in filter(policy.scope.namespaces.cover, sorted(namespaces)):
            if fresh or namespace not in cache:
                cache[namespace] = now, self._list(namespace)
            listed = cache[namespace][1]
            if not isinstance(listed, Exception):
                workloads |= {
                    ref: _merge(workload, workloads[ref]) for ref, workload in listed.items() if ref in workloads
                }
                continue
            unreadable.setdefault(ROLLOUT.resource, str(listed))
            if not isinstance(listed, StatusError | MalformedObject):
                break  # each further namespace would wait for its timeout
        self._cache = cache
        return replace(cluster, workloads=workloads, unreadable=unreadable)

    def _list(self, namespace: str) -> _Listed:
        try:
            items = self._api.request("GET", ROLLOUT.path(namespace), timeout=_TIMEOUT).body.get("items") or ()
            workloads = [decode_checked(decode_rollout, raw).workload for raw in items]
        except (ApiError, MalformedObject) as error:
            return error
        return {workload.ref: workload for workload in workloads}


def _merge(read: Workload, derived: Workload) -> Workload:
    """Keep what the ReplicaSets say, because they are watched and so more recent."""
    return replace(read, wanted=derived.wanted, rollout=derived.rollout or read.rollout)

"""A cycle's view of the cluster: from a watch for the loop, from lists for a single run."""

from dataclasses import dataclass, field, replace
from typing import Any, Final

from policies.values.cluster import PODS, Cluster
from policies.values.evictions import Victim
from policies.values.pods import Pod
from sources.kube import listing
from sources.kube.api import KubeApi
from sources.kube.catching_up import catch_up
from sources.kube.informers import ClusterWatch
from sources.kube.refreshing import RefreshTarget
from sources.runtime import COLLECTOR, Clock

# Listing ten thousand pods takes seconds, so victims evicted in quick succession share one list.
_FRESH_FOR: Final = 5.0
_LONG_LIST: Final = 5_000  # below this, listing again is as fast as waiting a second or two for a watch bookmark


@dataclass(frozen=True, slots=True)
class WatchedClusters:
    """Cluster snapshots from a watch. They may lag, so objects are reread before an eviction."""

    watch: ClusterWatch

    def snapshot(self) -> Cluster:
        """Return the cluster as last seen."""
        return self.watch.snapshot()

    def fresh(self, victim: Victim) -> Cluster:
        """Return the cluster after rereading the objects that this eviction depends on.

        They are reread because a watch can stall for a minute.

        Raises:
            ApiError: one of the objects could not be read.
        """
        candidate = victim.candidate
        focus = RefreshTarget(pod=candidate.pod, workload=candidate.workload, destination=victim.destination)
        return self.watch.refreshed(focus)


@dataclass(slots=True)
class ListedClusters:
    """Cluster snapshots from list requests.

    In a large cluster the pods are listed once, and only their changes are read afterwards.
    """

    api: KubeApi
    clock: Clock
    _last: tuple[float, Cluster] | None = field(default=None, init=False)
    _pods: listing.DecodedList[Pod] | None = field(default=None, init=False)
    _kinds: tuple[listing.WatchedKind[Any], ...] = field(
        default_factory=lambda: tuple(map(listing.remembering, listing.DESCHEDULER_KINDS)), init=False
    )

    def snapshot(self) -> Cluster:
        """List the cluster.

        Raises:
            ApiError: the cluster cannot be read at all.
        """
        lists = listing.list_kinds(self.api, self._kinds)
        self._pods = lists.listed.get(PODS)
        return lists.cluster()

    def fresh(self, _victim: Victim) -> Cluster:
        """Read the cluster again before an eviction.

        A result of this method is reused for a few seconds. Results of `snapshot` are never reused.

        Raises:
            ApiError: the cluster cannot be read at all.
        """
        began = self.clock.monotonic()
        if self._last is None or began - self._last[0] >= _FRESH_FOR:
            with COLLECTOR.paused():
                self._last = began, self._caught_up() or self.snapshot()
        return self._last[1]

    def _caught_up(self) -> Cluster | None:
        """Apply the pod changes since the last list, then list all other objects. Return None if that fails.

        The other objects are listed last so that they are as fresh as possible. In a small cluster this also returns
        None, and the caller lists everything.
        """
        if self._pods is None or len(self._pods.values) < _LONG_LIST:
            return None
        self._pods = catch_up(self.api, listing.PODS, self._pods)
        if self._pods is None:
            return None
        others = listing.list_kinds(self.api, (kind for kind in self._kinds if kind.name != PODS))
        return replace(others, listed={**others.listed, PODS: self._pods}).cluster()

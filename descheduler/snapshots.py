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

# A list of ten thousand pods costs seconds: several victims of one run share it when they follow each other at once.
_FRESH_FOR: Final = 5.0
_LONG_LIST: Final = 5_000  # fewer pods are listed again in the second or two that a watch waits for its bookmark


@dataclass(frozen=True, slots=True)
class WatchedClusters:
    """Snapshots of a watch, which are as new as its newest event: good to decide on, not to act on."""

    watch: ClusterWatch

    def snapshot(self) -> Cluster:
        """Return the cluster as last seen."""
        return self.watch.snapshot()

    def fresh(self, victim: Victim) -> Cluster:
        """Return the cluster with the objects this eviction depends on reread; a watch can stall for a minute.

        Raises:
            ApiError: something of it could not be read.
        """
        candidate = victim.candidate
        focus = RefreshTarget(pod=candidate.pod, workload=candidate.workload, destination=victim.destination)
        return self.watch.refreshed(focus)


@dataclass(slots=True)
class ListedClusters:
    """Snapshots by listing everything. A long list of pods is read once, and after that only its changes."""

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
            ApiError: nothing at all can be read.
        """
        lists = listing.list_kinds(self.api, self._kinds)
        self._pods = lists.listed.get(PODS)
        return lists.cluster()

    def fresh(self, _victim: Victim) -> Cluster:
        """Return the last fresh list if it was begun a moment ago, else a new one; never what `snapshot` gave.

        Raises:
            ApiError: nothing at all can be read.
        """
        began = self.clock.monotonic()
        if self._last is None or began - self._last[0] >= _FRESH_FOR:
            with COLLECTOR.paused():
                self._last = began, self._caught_up() or self.snapshot()
        return self._last[1]

    def _caught_up(self) -> Cluster | None:
        """Read the changes of the pods, then list the other kinds, so that those do not age during the watch."""
        if self._pods is None or len(self._pods.values) < _LONG_LIST:
            return None
        self._pods = catch_up(self.api, listing.PODS, self._pods)
        if self._pods is None:
            return None
        others = listing.list_kinds(self.api, (kind for kind in self._kinds if kind.name != PODS))
        return replace(others, listed={**others.listed, PODS: self._pods}).cluster()

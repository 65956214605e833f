"""A cycle's view of the cluster: from a watch for the loop, from lists for a single run."""

from dataclasses import dataclass, field
from typing import Any, Final

from policies.values.cluster import Cluster
from policies.values.evictions import Victim
from sources.kube import listing
from sources.kube.api import KubeApi
from sources.kube.informers import ClusterWatch
from sources.kube.refreshing import RefreshTarget
from sources.runtime import COLLECTOR, Clock

# A list of ten thousand pods costs seconds: several victims of one run share it when they follow each other at once.
_FRESH_FOR: Final = 5.0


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
    """Snapshots by listing everything."""

    api: KubeApi
    clock: Clock
    _last: tuple[float, Cluster] | None = field(default=None, init=False)
    _kinds: tuple[listing.WatchedKind[Any], ...] = field(
        default_factory=lambda: tuple(map(listing.remembering, listing.DESCHEDULER_KINDS)), init=False
    )

    def snapshot(self) -> Cluster:
        """List the cluster.

        Raises:
            ApiError: nothing at all can be read.
        """
        return listing.list_cluster(self.api, kinds=self._kinds)

    def fresh(self, _victim: Victim) -> Cluster:
        """Return the last fresh list if it was begun a moment ago, else a new one; never what `snapshot` gave.

        Raises:
            ApiError: nothing at all can be read.
        """
        began = self.clock.monotonic()
        if self._last is None or began - self._last[0] >= _FRESH_FOR:
            with COLLECTOR.paused():
                self._last = began, listing.list_cluster(self.api, kinds=self._kinds)
        return self._last[1]

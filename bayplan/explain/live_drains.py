"""Reads what the preview of a drain needs beyond one node: room, and the objects that forbid a surge."""

from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import Executor
from dataclasses import dataclass
from functools import partial
from typing import Final

from descheduler.drains.starting import SharedReads
from descheduler.moves.surge.obstacles import ObstacleFinder
from policies.drains.preview import DrainPreviewer, Outcome, PodPreview
from policies.eviction.context import EvictionContext
from policies.explain.evaluation import EvictionCase
from policies.feasibility.occupancy import Occupancy
from policies.values.pods import Owner, Pod
from sources.kube.api import ApiError
from sources.kube.client import KubeClient
from sources.kube.decode.fields import MalformedObject
from sources.runtime import SystemClock

ROOM: Final = "room for replacements"


@dataclass(frozen=True, slots=True, kw_only=True)
class LiveDrainPreviewer:
    """Previews a drain on a live cluster, and adds what it could not check to `missing`."""

    api: KubeClient
    pool: Executor
    read_whole: Callable[[EvictionContext, str], EvictionContext | None]
    namespace: str
    missing: dict[str, str]

    def preview(self, case: EvictionCase, pods: Sequence[Pod]) -> list[PodPreview]:
        """Predict what a drain does to these pods. The API is asked about those that depend on a surge."""
        previewer = partial(DrainPreviewer, case.context, siblings_unknown=case.siblings_unknown)
        found = [*map(previewer().preview, pods)]
        if any(preview.held.outcome is Outcome.SURGES or case.context.view.pdbs_of(preview.pod) for preview in found):
            found = [*map(previewer(occupancy=self._read_occupancy(case.context)).preview, pods)]
        asked: dict[str, dict[Owner | None, Pod]] = {}
        for preview in found:
            if preview.held.outcome is Outcome.SURGES and preview.pod.detached is None:
                asked.setdefault(preview.pod.namespace, {})[preview.pod.owner] = preview.pod
        obstacles = dict(zip(asked, self.pool.map(self._find_obstacles, asked.values()), strict=True))
        for at, preview in enumerate(found):
            why = obstacles.get(preview.pod.namespace, {}).get(preview.pod.owner)
            if why and preview.held.outcome is Outcome.SURGES and preview.pod.detached is None:
                found[at] = preview.without_surge(f"its replacement cannot start first: {why}")
        return found

    def _read_occupancy(self, context: EvictionContext) -> Occupancy | None:
        if not context.policy.drains.enabled:
            self.missing[ROOM] = "checked with --snapshot, or with drains.enabled"
            return None
        whole = self.read_whole(context, ROOM)
        return None if whole is None else whole.new_occupancy()

    def _find_obstacles(self, pods: Mapping[Owner | None, Pod]) -> dict[Owner | None, str | None]:
        """Return what keeps one pod of each ReplicaSet in a namespace from surging."""
        finder = ObstacleFinder(SharedReads(self.api, SystemClock()), clock=SystemClock(), namespace=self.namespace)
        try:
            return {owner: finder.look(pod, patching=False) for owner, pod in pods.items()}
        except (ApiError, MalformedObject) as error:
            self.missing["drain's surges"] = f"not checked: Services, NetworkPolicies and quotas ({error})"
            return {}

"""Finds obstacles to a surge that a snapshot does not show.

It checks permissions, admission, Services, NetworkPolicies and quotas.
"""

from typing import Final

from descheduler.moves import detaching
from policies.eviction.rails.surge import why_adopted, why_selection_changes
from policies.values.pods import Owner, Pod
from sources.kube.api import ApiError, KubeApi, may_patch_pods
from sources.kube.decode_fields import MalformedObject
from sources.kube.surroundings import read_surroundings
from sources.runtime import Clock

_CACHED_FOR: Final = 60.0  # seconds; a surge that starts is checked again


class ObstacleFinder:
    """Checks whether a pod can surge, and caches the result per ReplicaSet.

    Each check takes about six API requests.
    """

    def __init__(self, api: KubeApi, *, clock: Clock, namespace: str) -> None:
        self._api = api
        self._clock = clock
        self._namespace = namespace
        self._found: dict[tuple[Owner | None, bool], tuple[float, str | None]] = {}

    def find(self, pod: Pod, *, patching: bool, fresh: bool = False) -> str | None:
        """Return why a pod cannot surge, or None if it can.

        With `patching`, also check the permission to patch pods and try the patch as a dry run.
        """
        now, key = self._clock.monotonic(), (pod.owner, patching)
        found = {other: one for other, one in self._found.items() if now - one[0] < _CACHED_FOR}
        if fresh or key not in found:
            try:
                found[key] = now, self.look(pod, patching=patching)
            except (ApiError, MalformedObject) as error:
                found[key] = now, f"the objects needed to check the surge could not be read: {error}"
        self._found = found
        return found[key][1]

    def look(self, pod: Pod, *, patching: bool) -> str | None:
        """Return why a pod cannot surge, or None if it can, bypassing the cache.

        Raises:
            ApiError, MalformedObject: something could not be read.
        """
        if patching and may_patch_pods(self._api, pod.namespace) is False:
            return f"the descheduler lacks permission to patch pods in {pod.namespace}; install the surge component"
        raw = detaching.read_pod(self._api, pod)
        if raw is None or not detaching.is_attached(raw):
            return f"{pod} has changed or is gone"
        around = read_surroundings(self._api, raw)
        why = why_selection_changes(pod, around.selectors) or why_adopted(pod, around.controllers) or around.full_quota
        return self._try_patch(pod, raw) if why is None and patching else why

    def _try_patch(self, pod: Pod, raw: detaching.RawPod) -> str | None:
        try:
            move = f"{self._namespace}/{pod.uid}"
            detaching.detach(self._api, raw, move=move, deadline=self._clock.now(), dry_run=True)
        except ApiError as error:
            return f"a dry run of the patch failed: {error}"
        return None

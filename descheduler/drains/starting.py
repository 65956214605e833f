"""The requests with which a drain's surge begins: who drains, what only the API shows, and the patch."""

from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from http import HTTPStatus
from typing import Any, Final

from descheduler.moves.surge import patches
from descheduler.moves.surge.obstacles import NO_ADMISSION_POLICY, ObstacleFinder
from policies.drains.autoscalers import uncounting_annotations
from policies.drains.deadlines import identify_drainer
from policies.model.drains import Drains
from policies.values.drains import Drainer, EvictionHold, mark_of
from policies.values.pods import Pod
from policies.values.surges import SURGE
from sources.kube.api import ACCESS_PATH, ApiResponse, Conflict, Forbidden, KubeApi, NotFound, StatusError
from sources.kube.decode.fields import decode_checked
from sources.kube.decode.objects import decode_cordoner, decode_node
from sources.kube.surge.admission_policy import has_current_admission_policy
from sources.runtime import Clock

_SHARED_FOR: Final = 2.0  # seconds
# With these, webhooks, RBAC and admission policies deny a request.
_DENIALS: Final = frozenset({HTTPStatus.BAD_REQUEST, HTTPStatus.FORBIDDEN, HTTPStatus.UNPROCESSABLE_ENTITY})


class SharedReads:
    """Lets the pods of one drain share what is read about their node and namespace. A pod is always read anew."""

    def __init__(self, api: KubeApi, clock: Clock) -> None:
        self._api = api
        self._clock = clock
        self._responses: dict[str, ApiResponse] = {}
        self._since = 0.0

    def request(self, method: str, path: str, **how: Any) -> ApiResponse:  # noqa: ANN401  # those of `KubeApi`
        """Send a request, unless its answer is shared."""
        if "/pods/" in path or (method != "GET" and path != ACCESS_PATH):
            return self._api.request(method, path, **how)
        if self._clock.monotonic() - self._since > _SHARED_FOR:
            self._responses = {}
            self._since = self._clock.monotonic()
        key = repr((path, how))
        if key not in self._responses:
            self._responses[key] = self._api.request(method, path, **how)
        return self._responses[key]

    def stream(self, path: str, *, query: Mapping[str, str], timeout: float) -> Iterator[dict[str, Any]]:
        """Open a watch, which is never shared."""
        return self._api.stream(path, query=query, timeout=timeout)


class SurgeStarter:
    """Starts the surges of one pass over the holds. Its methods raise `ApiError` or `MalformedObject` if they fail."""

    def __init__(self, api: KubeApi, *, clock: Clock, namespace: str, leads: Callable[[], bool]) -> None:
        self._api = SharedReads(api, clock)
        self._obstacles = ObstacleFinder(self._api, clock=clock, namespace=namespace)
        self._namespace = namespace
        self._leads = leads

    def read_drainer(self, hold: EvictionHold, settings: Drains) -> Drainer:
        """Tell who drains a hold's node. It is read anew: the eviction follows the cordon within milliseconds."""
        try:
            raw = self._api.request("GET", f"/api/v1/nodes/{hold.node}").body
        except NotFound, Forbidden:
            return Drainer.UNKNOWN
        return identify_drainer(
            hold.caller, decode_checked(decode_node, raw), settings, cordoned_by=decode_cordoner(raw)
        )

    def detach(self, hold: EvictionHold, pod: Pod, *, until: float = 0.0) -> str | None:
        """Detach a hold's pod, or return why it cannot surge. A pod that has just changed is left to the next pass.

        The pod may stay detached up to `until`, if that is after the hold's deadline.
        """
        raw = patches.read_pod(self._api, pod)
        if raw is None or not patches.is_attached(raw) or raw["metadata"].get("deletionTimestamp"):
            return None
        if (raw["metadata"].get("annotations") or {}).get(SURGE) != pod.annotations.get(SURGE):
            return None
        if why := self._obstacles.look_around(pod, raw) or (
            None if has_current_admission_policy(self._api) else NO_ADMISSION_POLICY
        ):
            return why
        stand_in = patches.read_stand_in(self._api, pod)
        if stand_in is None or not self._leads():
            return None
        try:
            with suppress(Conflict, NotFound):
                patches.detach(
                    self._api,
                    raw,
                    move=mark_of(pod.uid, namespace=self._namespace),
                    deadline=max(hold.deadline, until) + hold.retries_within,
                    stand_in=stand_in,
                    uncounting=uncounting_annotations(hold, pod),
                )
        except StatusError as error:
            if error.status not in _DENIALS:
                raise
            return f"the patch was refused: {error}"
        return None

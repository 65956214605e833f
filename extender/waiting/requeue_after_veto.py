"""Makes kube-scheduler retry a pod whose preemption was vetoed, once the reason for the veto has ended.

Such a pod fits on no node, so the extender's filter was never asked, and the annotation of `requeue.py` does not wake
it. kube-scheduler retries it only if room may have become free. The end of a nomination counts as that, so the pod is
nominated to a node for a moment.

That needs Kubernetes 1.33 and a scheduler's permissions, which the extender has only in the layout `base`. Elsewhere
the pod waits up to five and a half minutes for kube-scheduler's own retry. The shipped preset therefore vetoes
nothing for overload alone there, but a veto that protects a plan can outlast the plan by that long.
"""

import logging
import math
import re
from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Any, Final, NamedTuple

from extender.http.codec import Victims
from extender.replica_state import ReplicaState
from policies.values.pods import Pod
from sources.kube.api import MERGE_PATCH, ApiError, Forbidden, KubeApi, NotFound, may
from sources.runtime import Clock

_LOG = logging.getLogger("extender.waking")
_CHECK_EVERY: Final = 2.0
_PODS_PER_CHECK: Final = 10
_ASK_ABILITY_EVERY: Final = 600.0
_ASK_AGAIN_AFTER: Final = 30.0  # if the API server did not answer
_FIRST_VERSION: Final = (1, 33)  # kube-scheduler 1.32 ignores the end of a nomination
_TIMEOUT: Final = 2.0


class _Nomination(NamedTuple):
    """A pod as it was just after Bayplan nominated it."""

    path: str
    pod: Mapping[str, Any]


class VetoWaker:
    """Asks `node_to_preempt_on` about each vetoed pod by turns, and wakes those that would now get a node."""

    def __init__(
        self,
        api: KubeApi,
        memory: ReplicaState,
        *,
        node_to_preempt_on: Callable[[Pod, Mapping[str, Victims]], str | None],
        clock: Clock,
    ) -> None:
        self._api = api
        self._memory = memory
        self._node_to_preempt_on = node_to_preempt_on
        self._clock = clock
        self._nomination: _Nomination | None = None
        self._check_at = -math.inf
        self._ask_ability_at = -math.inf
        memory.vetoes.can_wake = False  # until the API server says otherwise

    def step(self) -> None:
        """Wake the pods that are due."""
        now = self._clock.monotonic()
        if now >= self._ask_ability_at:
            self._ask_ability(now)
        if not self._memory.vetoes.can_wake or now < self._check_at:
            return
        self._check_at = now + _CHECK_EVERY
        try:
            self._end_nomination()
            for veto in self._memory.vetoes.next_to_check(_PODS_PER_CHECK, now=now):
                if (node := self._node_to_preempt_on(veto.pod, veto.candidates)) is not None:
                    self._nominate(veto.pod, node)
                    self._end_nomination()
        except ApiError as problem:
            _LOG.warning("cannot trigger a retry of a pod whose preemption is no longer vetoed: %s", problem)
            self._memory.metrics.wakes.labels("failed").inc()
            if isinstance(problem, Forbidden):  # RBAC permits it, so an admission policy does not
                self._memory.vetoes.can_wake = False

    def _ask_ability(self, now: float) -> None:
        permitted = may(self._api, verb="patch", group="", resource="pods", subresource="status")
        if permitted:
            # The right of `extender.nominate` may look cluster-wide, but an admission policy exempts some pods.
            # Only a scheduler's account, which may also bind pods, can wake them all.
            permitted = may(self._api, verb="create", group="", resource="pods", subresource="binding")
        if permitted is None:
            self._ask_ability_at = now + _ASK_AGAIN_AFTER
            return
        self._memory.vetoes.can_wake = permitted and not self._is_too_old()
        self._ask_ability_at = now + _ASK_ABILITY_EVERY

    def _is_too_old(self) -> bool:
        try:
            version = self._api.request("GET", "/version", timeout=_TIMEOUT).body.get("gitVersion")
        except ApiError:
            return False
        numbers = re.match(r"v(\d+)\.(\d+)", str(version))
        return numbers is not None and (int(numbers[1]), int(numbers[2])) < _FIRST_VERSION

    def _nominate(self, pod: Pod, node: str) -> None:
        """Nominate a pod, unless it has got a node or a nomination since the veto."""
        path = f"/api/v1/namespaces/{pod.namespace}/pods/{pod.name}"
        with suppress(NotFound):
            current = self._api.request("GET", path, timeout=_TIMEOUT).body
            is_placed = current["spec"].get("nodeName") or (current.get("status") or {}).get("nominatedNodeName")
            if current["metadata"]["uid"] == pod.uid and not is_placed:
                # If the write succeeds but its answer is lost, the nomination must still be taken back.
                expected_status = {**(current.get("status") or {}), "nominatedNodeName": node}
                self._nomination = _Nomination(path, {**current, "status": expected_status})
                self._nomination = _Nomination(path, self._write(path, current, node=node))
        self._memory.vetoes.forget(pod.uid)

    def _end_nomination(self) -> None:
        """Take the last nomination back, which wakes the pod. After an error, the next step tries again."""
        if self._nomination is None:
            return
        path, nominated = self._nomination
        with suppress(NotFound):
            current = self._api.request("GET", path, timeout=_TIMEOUT).body
            # If the status has changed, kube-scheduler has retried the pod, and the nomination may now be its own.
            if current.get("status") == nominated.get("status"):
                self._write(path, current, node=None)
                self._memory.metrics.wakes.labels("woken").inc()
        self._nomination = None

    def _write(self, path: str, pod: Mapping[str, Any], *, node: str | None) -> Mapping[str, Any]:
        """Set a pod's nominated node unless the pod has changed since it was read, and return the new pod."""
        version = pod["metadata"]["resourceVersion"]
        body = {"metadata": {"resourceVersion": version}, "status": {"nominatedNodeName": node}}
        return self._api.request("PATCH", f"{path}/status", body=body, content_type=MERGE_PATCH, timeout=_TIMEOUT).body

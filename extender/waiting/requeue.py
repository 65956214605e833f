"""Make kube-scheduler retry ("wake") pods that were refused every node, by annotating the extender's own pod.

kube-scheduler does not retry pending pods when metrics or Bayplan's objects change, but it does when any bound pod is
updated. The annotation is written at most once a second. Pods on a detour are nominated to their node first.
"""

import logging
import math
import threading
from typing import Final

from extender.idling import Idler
from extender.replica_state import ReplicaState
from extender.waiting.requeue_after_veto import VetoWaker
from sources.kube.api import MERGE_PATCH, ApiError, Forbidden, KubeApi, ServerError, StatusError, TooManyRequests
from sources.kube.heartbeats import Replica
from sources.runtime import Clock

_LOG = logging.getLogger("extender.waking")
ANNOTATION: Final = "bayplan.dev/woken-at"
"""On the extender's own pod: changing it makes kube-scheduler retry Pending pods."""
AT_MOST_EVERY: Final = 1.0
_LOOK_EVERY: Final = 0.1
_REMARK_FOR: Final = 600.0  # once the cause is removed, no nomination may follow that would end the remark
_NOT_PERMITTED: Final = (
    "the extender needs the right to patch pods/status, or replacements wait longer and may miss their node; "
    "with the cluster's own kube-scheduler, write `nominate: true` under `extender` into values.yaml, "
    "which grants it only in the namespaces where Bayplan enforces"
)


class Waker:
    """Makes kube-scheduler retry waiting pods by annotating the extender's own pod.

    It does so when `nudged` is set while pods are waiting, and when a pod's hold ends. Each step also runs `vetoed`,
    which wakes the pods that this annotation does not reach.
    """

    def __init__(
        self, api: KubeApi, pod: Replica, memory: ReplicaState, *, clock: Clock, vetoed: VetoWaker | None = None
    ) -> None:
        self._vetoed = vetoed
        self._api = api
        self._pod = pod
        self._memory = memory
        self._clock = clock
        self._woken: dict[str, float] = {}
        self._tried = -AT_MOST_EVERY
        self._strangers = False
        self._forbidden_at = -math.inf
        self.trouble = ""

    @property
    def nomination_trouble(self) -> str:
        """A remark if a nomination was forbidden lately, or else an empty string."""
        lately = self._clock.monotonic() < self._forbidden_at + _REMARK_FOR
        return _NOT_PERMITTED if lately else ""

    def run(self, stop: threading.Event, *, idler: Idler | None = None) -> None:
        """Wake pods as needed until `stop` is set."""
        while not (idler.wait(stop, _LOOK_EVERY) if idler else stop.wait(_LOOK_EVERY)):
            self.step()

    def wake_untracked_pods(self) -> None:
        """Request one retry of pending pods even if this replica knows of none that are waiting.

        Another replica may have refused pods and been killed before it could have them retried.
        """
        self._strangers = True
        self._memory.nudged.set()

    def step(self) -> bool:
        """Wake pods if necessary, subject to the rate limit; return whether that was done."""
        if self._memory.compiled_policies.current.policy.steers_by_webhook:  # this process then only serves the page
            return False
        now = self._clock.monotonic()
        self._memory.waiting_pods.sweep(now)
        self._nominate(now)
        if self._vetoed is not None:
            self._vetoed.step()
        # Read the flag before the sleepers, so that a nudge for a pod added in between is kept.
        nudged = self._memory.nudged.is_set()
        if nudged:  # clearing unconditionally could lose a concurrent nudge
            self._memory.nudged.clear()
        sleepers = self._memory.waiting_pods.sleepers()
        # Wake a pod only once per deadline, even if kube-scheduler did not retry it.
        due = {
            uid: waiting.wakes
            for uid, waiting in sleepers.items()
            if waiting.wakes <= now and self._woken.get(uid) != waiting.wakes
        }
        plans = self._memory.plans
        if plans.released.is_set():
            plans.released.clear()
            self._strangers = True
        if not due and not (nudged and (sleepers or plans.waiting or self._strangers)):
            return False
        if now < self._tried + AT_MOST_EVERY or not self._annotate(now):
            self._memory.nudged.set()
            return False
        self._strangers = False
        self._woken = {uid: at for uid, at in (self._woken | due).items() if uid in sleepers}
        return True

    def _nominate(self, now: float) -> None:
        memory = self._memory
        for pod, node in memory.detours.due_nominations(now):
            path = f"/api/v1/namespaces/{pod.namespace}/pods/{pod.name}/status"
            body = {"metadata": {"uid": pod.uid}, "status": {"nominatedNodeName": node}}
            try:
                self._api.request("PATCH", path, body=body, content_type=MERGE_PATCH, timeout=2.0)
            except ApiError as problem:
                _LOG.warning("failed to set the nominated node of %s to %s: %s", pod, node or "none", problem)
                memory.metrics.nominations.labels("failed").inc()
                if not isinstance(problem, StatusError) or isinstance(problem, ServerError | TooManyRequests):
                    return  # further timeouts would delay the waking of other pods
                if isinstance(problem, Forbidden):
                    self._forbidden_at = now
                    memory.detours.note_forbidden(pod, now=now)
                else:
                    memory.detours.give_up(pod.uid)
            else:
                self._forbidden_at = -math.inf
                memory.metrics.nominations.labels("nominated" if node else "cleared").inc()
            memory.nudged.set()  # a change of its status alone does not make kube-scheduler retry a pod

    def _annotate(self, now: float) -> bool:
        self._tried = now
        path = f"/api/v1/namespaces/{self._pod.namespace}/pods/{self._pod.name}"
        body = {"metadata": {"annotations": {ANNOTATION: f"{self._clock.now():.3f}"}}}
        try:
            self._api.request("PATCH", path, body=body, content_type=MERGE_PATCH, timeout=2.0)
        except ApiError as problem:
            words = f"cannot trigger a retry of waiting pods: patching {self._pod.name} failed: {problem}"
            if words != self.trouble:
                _LOG.warning("%s", words)
            self.trouble = words
            self._memory.metrics.wakes.labels("failed").inc()
            return False
        self.trouble = ""
        self._memory.metrics.wakes.labels("woken").inc()
        return True

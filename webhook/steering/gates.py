"""Nominates the checked node for each gated pod, and lifts its gate. Every replica does so for every pod.

Above 100 nodes, a preference works only if its node is in kube-scheduler's sample. A step of a plan has just one node,
so large clusters need gates for plans. Gates are opt-in, because a gated pod waits for Bayplan, which then needs
`patch` on pods. The gate is lifted whether or not the nomination succeeded. A replica that cannot read pods, or has
failed to lift a gate, sets no further one.

KEP-5278 does not promise that a scheduler heeds such a nomination. If it does not, the preference still applies.
Autoscalers buy no node for a nominated pod, so the nomination is cleared if kube-scheduler finds no node and preempts
nothing.

If no replica lifts a gate, the descheduler's next cycle does, and so do `bayplan give-back` and uninstalling.
"""

import logging
import threading
from contextlib import suppress
from typing import Final

from policies.placement.steering import is_gated_for_rollback, is_nominated_in_vain, node_to_nominate
from policies.values.steering import GATE, NOMINATED_WITHIN
from sources.kube.api import ApiError, Conflict, NotFound
from sources.kube.decode.fields import MalformedObject
from sources.kube.gates import UNBOUND_PODS, UnboundPod, lift_gate, nominate
from sources.kube.informers import ClusterWatch, ObjectChange, WatchSettings
from webhook.reviewer import ReviewerDependencies
from webhook.steering.moves import OpenMoves

_LOG: Final = logging.getLogger("webhook.gates")
_RETRY_EVERY: Final = 1.0


class GateController:
    """Watches unbound pods from the moment that the policy asks for gates, as only then it has the right to."""

    def __init__(self, deps: ReviewerDependencies, moves: OpenMoves) -> None:
        settings = WatchSettings(kinds=(UNBOUND_PODS,), clock=deps.clock, health=deps.health)
        self.failed_writes = 0
        self._watch = ClusterWatch(deps.api, settings=settings, on_change=self._heard)
        self._api = deps.api
        self._policy = deps.policy
        self._moves = moves
        self._watching = False
        self._failure = ""
        self._nudged = threading.Event()

    @property
    def trouble(self) -> str:
        """Why this replica could not lift a gate now, and so sets none; empty if it can, or none is wanted."""
        unread = self._watch.troubles().values() if self._policy.current.policy.steering.gates else ()
        return next((f"no pod is gated, as pods cannot be read: {why}" for why in unread), self._failure)

    def run(self, stop: threading.Event) -> None:
        while not stop.is_set():
            if not self._watching and self._policy.current.policy.steering.gates:
                self._watching = True
                self._watch.start(stop)
            self._nudged.wait(_RETRY_EVERY)
            self._nudged.clear()
            self.flush()

    def step(self) -> None:
        """Poll the watch and lift gates, on a simulated clock."""
        self._watching |= self._policy.current.policy.steering.gates
        if self._watching:
            self._watch.step(threading.Event())
            self.flush()

    def flush(self) -> None:
        """Serve every pod that waits for Bayplan."""
        failure = ""
        for unbound in filter(_waits, self._watch.values(UNBOUND_PODS.name).values()):
            try:
                with suppress(Conflict, NotFound):  # another replica was first; the watch shows what is left to do
                    self._serve(unbound)
            except (ApiError, MalformedObject) as error:
                self.failed_writes += 1
                failure = f"failed to release {unbound.pod} to the scheduler: {error}"
        if failure and not self._failure:
            _LOG.warning("%s", failure)
        self._failure = failure

    def _serve(self, unbound: UnboundPod) -> None:
        if is_gated_for_rollback(unbound.pod, now=self._watch.server_time.now()):
            return
        if GATE in unbound.gates:
            lift_gate(self._api, self._nominate(unbound))
        else:
            nominate(self._api, unbound, None)

    def _nominate(self, unbound: UnboundPod) -> UnboundPod:
        pod = unbound.pod
        node = node_to_nominate(pod, self._moves.reservations())
        late = self._watch.server_time.now() - pod.created_at > NOMINATED_WITHIN
        # A nomination holds room, for as long as somebody else's gate may stay.
        if node is None or pod.nominated_node is not None or late or unbound.gates != (GATE,):
            return unbound
        try:
            return nominate(self._api, unbound, node)
        except Conflict, NotFound:
            raise
        except ApiError as error:
            self.failed_writes += 1
            _LOG.warning("failed to nominate %s for %s: %s", node, pod, error)
            return unbound

    def _heard(self, change: ObjectChange) -> None:
        if change.after is not None and _waits(change.after):
            self._nudged.set()


def _waits(unbound: UnboundPod) -> bool:
    return not unbound.pod.terminating and (GATE in unbound.gates or is_nominated_in_vain(unbound.pod))

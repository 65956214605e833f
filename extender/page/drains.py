"""Follows the held evictions, and describes them for the page."""

import threading
from typing import Final

from extender.page.timeline import Json
from extender.replica_state import ReplicaState
from policies.drains.eligibility import find_drain_halt
from policies.drains.summary import describe_holds
from policies.model.policy import Policy
from policies.values.controls import Controls
from policies.values.formatting import format_count
from policies.values.status import State
from sources.kube.api import KubeApi
from sources.kube.holds import holds_of
from sources.kube.informers import NOT_LISTED
from sources.kube.reflector import OnChange, Reflector
from sources.runtime import Clock

MAX_OPEN: Final = 250
_LOOK_EVERY: Final = 1.0


class HoldWatch:
    """Watches the EvictionHolds once the policy enables drains. Until then, the extender has no right to them."""

    def __init__(
        self, api: KubeApi, memory: ReplicaState, *, namespace: str, clock: Clock, heard: OnChange = lambda *_: None
    ) -> None:
        self._memory = memory
        self._reflector = Reflector(api, holds_of(namespace), heard, clock=clock)

    def run(self, stop: threading.Event) -> None:
        while not self._policy.drains.enabled and not stop.wait(_LOOK_EVERY):
            pass
        self._reflector.run(stop)

    def step(self, stop: threading.Event) -> None:
        """Apply the pending events of a watch that does not block."""
        if self._policy.drains.enabled:
            self._reflector.step(stop)

    def describe(self, *, now: float) -> Json | None:
        """Return the open holds and a sentence on the ended ones, or why they are unknown. None if drains are off."""
        policy = self._policy
        reflector = self._reflector
        if not policy.drains.enabled:
            return None
        if reflector.problem or not reflector.synced:
            return {"unreadable": reflector.problem or NOT_LISTED, "open": []}
        halted = find_drain_halt(policy, Controls()) is not None or self._memory.reports.status.state == State.PAUSED
        found = describe_holds(reflector.values().values(), policy.drains, now=now, halted=halted)
        return {
            "unreadable": format_count(len(reflector.skipped), "malformed EvictionHold") if reflector.skipped else None,
            "open": found["open"][:MAX_OPEN],
            "openCount": len(found["open"]),
            "ended": found["ended"] and found["ended"]["message"],
        }

    @property
    def _policy(self) -> Policy:
        return self._memory.compiled_policies.current.policy

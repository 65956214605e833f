"""Observed plans beside real ones: what could be done if `enforce` listed more namespaces.

If pods still wait, or kept room is still missing, a second search takes every namespace to be listed. It has a pace of
its own, and any real request cancels it. Its plan names the namespaces to add. They are enough, but fewer may do.
Relief for a listed pod that would need an unlisted one is neither made nor shown.
"""

import math
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from typing import Final

from descheduler.plans.problem.by_purpose import SAME_STATE
from descheduler.plans.requests import PlanRequest, PlanRequestQueue
from descheduler.plans.solve.request_solver import PlanningResult
from policies.model.loading import LoadedPolicy
from policies.plans.observed import describe_unlisted, observes_beside, unlisted_in
from policies.values.plans import KEEP_ROOM
from policies.values.pods import Pod

_ROOM_EVERY: Final = 600.0  # seconds; arbitrary: no pod waits for the answer


@dataclass(slots=True)
class UnlistedFindings:
    """Remembers which waiting pods the last observed plan would seat, since real searches go on failing for them."""

    _seated: frozenset[str] = frozenset()
    _names: Sequence[str] = ()
    _policy_hash: str = ""
    _room_at: float = field(default=-math.inf, init=False)

    def learn(self, result: PlanningResult, loaded: LoadedPolicy) -> list[Pod]:
        """Take the result of an observed search for waiting pods. Return the listed pods for which it is news."""
        if (computed := result.computed) is None or computed.why_none == SAME_STATE:
            return []
        before = (self._seated, self._names)
        plan = computed.plan
        policy = loaded.policy
        if plan is None or computed.question is None or not (names := unlisted_in(plan, policy)):
            self._seated = frozenset()
            return []
        served = (
            entry for entry in plan.entries if not entry.disrupts and (entry.tie or policy.acts_in(entry.namespace))
        )
        self._seated = frozenset(entry.uid for entry in served)
        self._policy_hash = loaded.hash
        self._names = names
        pods = computed.question.context.cluster.pods
        return [] if before == (self._seated, self._names) else [pods[uid] for uid in sorted(self._seated)]

    def why_waiting(self, pods: Iterable[Pod], loaded: LoadedPolicy, *, reader: str = "") -> str:
        """Return which namespaces would make room for one of these pods, or nothing."""
        if loaded.hash != self._policy_hash or not any(pod.uid in self._seated for pod in pods):
            return ""
        return f"room could be made, but {describe_unlisted(self._names, reader=reader)}"

    def ask_about_room(self, result: PlanningResult, loaded: LoadedPolicy, queue: PlanRequestQueue, now: float) -> None:
        """Ask now and then for an observed plan, if the listed pods cannot free the room of `plan.keepRoom`."""
        failed = result.computed is not None and result.computed.built is not None and result.computed.plan is None
        if failed and observes_beside(loaded.policy) and now - self._room_at >= _ROOM_EVERY:
            self._room_at = now
            queue.ask(PlanRequest(trigger=KEEP_ROOM, observed=True))

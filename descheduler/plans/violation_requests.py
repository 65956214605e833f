"""Selects the misplaced pods for which a cycle requests a plan (`plan.violations`)."""

import math
from collections.abc import Callable, Iterable, Iterator
from typing import Final

from descheduler.plans.requests import PlanRequest
from policies.eviction.context import EvictionContext
from policies.eviction.verdict.intents import NO_DESTINATION, NO_USEFUL_MOVE
from policies.plans.purposes.violations import MendViolations, MisplacedPod
from policies.rules.repair.violations import CHECKS
from policies.values.evictions import Outcome
from policies.values.plans import VIOLATIONS

_ASKS_EVERY: Final = 60.0  # seconds; arbitrary: a violation is not urgent, and one that cannot be mended stays
_MOST_PODS: Final = 3  # in one request; each may need a solve of its own


class ViolationRequests:
    """Asks for a plan at most once a minute. Misplaced pods take turns, so that hopeless ones hold up no others."""

    def __init__(self, ask: Callable[[PlanRequest], None]) -> None:
        self._ask = ask
        self._asked_at = -math.inf
        self._turn = 0

    def ask(self, outcomes: Iterable[Outcome], context: EvictionContext, *, at: float) -> None:
        """Request a plan for misplaced pods without a destination, if one is due at `at` (monotonic seconds)."""
        plan = context.policy.plan
        is_due = at >= self._asked_at + max(_ASKS_EVERY, plan.interval)
        if not is_due:
            return
        misplaced_pods = _without_destination(outcomes, context)
        stuck = {misplaced.candidate.pod.uid: misplaced for misplaced in misplaced_pods}
        if not stuck:
            return
        every = sorted(stuck)
        uids = [every[(self._turn + at) % len(every)] for at in range(min(_MOST_PODS, len(every)))]
        self._asked_at = at
        self._turn += len(uids)
        alone = tuple(frozenset({uid}) for uid in uids)
        # Together, the pods of a rule could exceed its limits, which the solver does not know.
        limited = any(context.policy.rules[stuck[uid].candidate.rule].limits for uid in uids)
        first, *others = alone if limited or len(uids) == 1 else (frozenset(uids), *alone)
        purpose = MendViolations({uid: stuck[uid] for uid in uids})
        self._ask(PlanRequest(trigger=VIOLATIONS, relief=first, otherwise=tuple(others), purpose=purpose))


def _without_destination(outcomes: Iterable[Outcome], context: EvictionContext) -> Iterator[MisplacedPod]:
    """Yield each unmended violation's best pod that passed the safety checks, and that the extender would steer."""
    for outcome in outcomes:
        settings = context.policy.rules.get(outcome.proposal.rule)
        if outcome.victim is None and settings is not None and type(settings) in CHECKS:
            lacking = (
                candidate for candidate, refusal in outcome.refused if refusal.check in {NO_DESTINATION, NO_USEFUL_MOVE}
            )
            best = next((candidate for candidate in lacking if context.is_steered(candidate.pod)), None)
            if best is not None:
                yield MisplacedPod(best, CHECKS[type(settings)](settings))

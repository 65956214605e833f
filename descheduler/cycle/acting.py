"""Starts the moves that a cycle has chosen.

`moves/evicting.py` takes each pod through the steps: check it again, write its EvictionRecord, and evict it or start
its surge. This module supplies what those steps need from the cycle. An observed move is only recorded.
"""

import math
import random
from collections.abc import Callable, Sequence
from contextlib import nullcontext
from functools import partial
from typing import Final

from descheduler.cycle.dependencies import CycleDependencies
from descheduler.cycle.rechecking import Recheck
from descheduler.cycle.signals import CycleSignals
from descheduler.cycle.state import CycleState
from descheduler.cycle.surges import CycleSurges
from descheduler.evictor import ApiEvictor, RecordingEvictor, last_check_for
from descheduler.moves import evicting
from descheduler.moves.evicting import EvictionAttempt, EvictionDependencies, EvictionOptions, await_reservation
from policies.eviction.reservations import reserve_destination
from policies.model.loading import LoadedPolicy
from policies.values.evictions import EvictionRecord, Outcome, Refusal, Victim
from policies.values.pods import Pod

_GATE_POLL_SECONDS: Final = 0.25  # seconds between tries to take the lock


class MoveStarter:
    """Hands the chosen pods, which the code calls victims, to the evictor."""

    def __init__(self, deps: CycleDependencies, signals: CycleSignals, surges: CycleSurges) -> None:
        self._deps = deps
        self._signals = signals
        self._surges = surges
        self._rng = random.Random(deps.seed)  # noqa: S311  # retry jitter, not cryptography

    def start(
        self, outcomes: tuple[Outcome, ...], state: CycleState, loaded: LoadedPolicy, *, at: float, patience: float
    ) -> tuple[EvictionAttempt, ...]:
        """Try to move each chosen pod, and return the attempts.

        `at` is when the cycle began (monotonic seconds). `patience` caps the seconds spent on retries.
        """
        deps = self._deps
        with self._signals.turn():
            chosen = [outcome.victim for outcome in outcomes if outcome.victim]
            victims = self._signals.measure_victims(chosen, state, loaded)

        recheck = Recheck(deps, self._signals, state, loaded, victims, at=at)
        options = EvictionOptions(
            observing=state.observing,
            evictor=RecordingEvictor(deps.api) if state.observing else self._api_evictor(victims, state, loaded),
            retry_for=min(state.policy.eviction.retry_for, patience),
            good_for=state.policy.signals.stale_after,
            # Reading all signals again can be slow. That time must not count against the decision that it has renewed.
            extra_time=lambda: recheck.first_renewal_took,
            draft=partial(self._draft_record, state=state, loaded=loaded),
            announce=partial(
                await_reservation, api=deps.api, namespace=deps.own_namespace, clock=deps.clock, pause=deps.pause
            ),
            confirm=partial(deps.controls.confirm, policy=state.policy),
            surge_runner=self._surges.surge_runner,
        )
        eviction_deps = self._eviction_dependencies(state, loaded)
        # The re-check may read signals while the planner's thread does, so each call waits for its turn at the reader.
        revalidate = self._signals.turn()(recheck)
        return evicting.evict_victims(victims, options=options, deps=eviction_deps, revalidate=revalidate)

    def _api_evictor(self, victims: Sequence[Victim], state: CycleState, loaded: LoadedPolicy) -> ApiEvictor:
        """Return an evictor that asks, right before each call, whether it may still evict.

        Since the decision, this process may have lost the Lease, or an operator may have paused evictions.
        """
        deps = self._deps

        def halted(pod: Pod) -> Refusal | None:
            candidate = next(victim.candidate for victim in victims if victim.candidate.pod.uid == pod.uid)
            return deps.controls.check(candidate, state.policy)

        barred = last_check_for(leads=deps.leads, stopping=deps.stopping, outdated=partial(self._is_outdated, loaded))
        return ApiEvictor(deps.api, barred=barred, halted=halted)

    def _is_outdated(self, loaded: LoadedPolicy) -> bool:
        """Return whether another policy has replaced the one under which the moves were chosen."""
        return self._deps.policy().hash != loaded.hash

    def _draft_record(self, victim: Victim, *, state: CycleState, loaded: LoadedPolicy) -> EvictionRecord:
        record = evicting.draft_record(victim, policy_hash=loaded.hash)
        context = state.context(own_namespace=self._deps.own_namespace)
        return reserve_destination(record, victim.candidate.pod, context)

    def _eviction_dependencies(self, state: CycleState, loaded: LoadedPolicy) -> EvictionDependencies:
        deps = self._deps
        return EvictionDependencies(
            record_store=deps.record_store,
            leads=deps.leads,
            stopping=deps.stopping,
            outdated=partial(self._is_outdated, loaded),
            pause=deps.pause,
            clock=deps.clock,
            rng=self._rng,
            # Single moves and the running plan share the limits, so they take turns through a lock. The moves of
            # unlisted namespaces are only recorded, and need none.
            lock=nullcontext if state.for_unlisted else partial(deps.gate.single, wait=self._gate_wait(state)),
        )

    def _gate_wait(self, state: CycleState) -> Callable[[], bool]:
        """Return the `wait` callback for `EvictionGate.single`, which returns whether to try the lock again.

        All victims of a cycle together wait for at most one `signals.step`.
        """
        polls = iter(range(math.ceil(state.policy.signals.step / _GATE_POLL_SECONDS)))

        def wait() -> bool:
            if next(polls, None) is None:
                return False
            is_stopping = self._deps.pause(_GATE_POLL_SECONDS)
            return not is_stopping

        return wait

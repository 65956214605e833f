"""One descheduling cycle. `Cycle.run` lists its steps, which come in this order.

1. Read the cluster and its signals, follow up on earlier moves (`past_moves.py`), and choose new ones (`choosing.py`).
2. Share the measurements with the other parts of the process.
3. Start the chosen moves (`acting.py`). Each is checked once more on fresh state (`rechecking.py`).
4. Ask the planner for what single moves cannot do, and find the nodes that services' new pods should avoid.
5. Record what would move in the namespaces that are only observed.
6. Remember the nodes on which nothing could move, and in a single run wait for the surges.
7. Report the result: in the log, as Events, as metrics and in the DeschedulerReport.

This module only sets the order. Decisions come from `policies`. Writes go through the evictor, the record store, the
reporter or the event writer.
"""

import math
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import partial
from typing import Final

from descheduler import evictor
from descheduler.cycle.acting import MoveStarter
from descheduler.cycle.choosing import Choice, MoveChooser
from descheduler.cycle.dependencies import CycleDependencies
from descheduler.cycle.enrolment import EnrolmentController
from descheduler.cycle.gates import lift_forgotten_gates
from descheduler.cycle.objective_learning import ServiceStates, ToleranceLearner
from descheduler.cycle.objective_pacing import ObjectiveSearchPace
from descheduler.cycle.past_moves import record_benefits, record_landings
from descheduler.cycle.plan_requests import PlanRequester
from descheduler.cycle.scored_nodes import ScoredNodes
from descheduler.cycle.shared_signals import SharedSignals
from descheduler.cycle.signals import CycleSignals
from descheduler.cycle.state import (
    CycleState,
    Landed,
    refuse_whole_nodes,
    stranded_pods,
)
from descheduler.cycle.status import EvictionRight, automatic_stops, record_cycle, status_of
from descheduler.cycle.stuck_nodes import StuckNodes
from descheduler.cycle.surges import CycleSurges
from descheduler.cycle.totals import TotalsCounter
from descheduler.moves.evicting import EvictionAttempt
from descheduler.records.expiry import ExpiryClock
from descheduler.records.store import RecordList, RecordsUnreadable, on_one_clock
from descheduler.reporting import decisions
from descheduler.reporting.decisions import CycleResult
from descheduler.reporting.totals import Count
from policies.buoyancy.saturation import Measured
from policies.consolidation.objective_misses import find_misses
from policies.eviction.checks.cluster import READABLE
from policies.eviction.observed_namespaces import listed_refusals
from policies.explain.situation import find_overloads
from policies.model.loading import LoadedPolicy
from policies.model.policy import Policy
from policies.placement.avoided_nodes import find_avoided_nodes
from policies.rules.analysis import SignalAnalysis, nodes_to_relieve
from policies.rules.objectives.replicas import cpu_use
from policies.scope import uses_enrolment
from policies.values.cluster import Cluster
from policies.values.evictions import Outcome, Refusal, Scope
from policies.values.indexer import select
from policies.values.pods import Pod
from policies.values.resources import CPU
from policies.values.status import CauseKind, State, Status
from sources.kube.api import ask_server_time
from sources.kube.leases import leases_path
from sources.kube.report.avoided_nodes import AVOIDED_NODES, encode_avoided_nodes
from sources.kube.report.clock_leap import CLOCK_LEAP, encode_clock_leap
from sources.kube.workloads import ScaleReader
from sources.runtime import COLLECTOR

# A single run must end before the CronJob's deadline of 300 s, or its surges would be undone. So after slow reads it
# waits less for them: until it is this many seconds old, but at least `_LEAST_WAIT` seconds.
_WAITS_UNTIL: Final = 210.0
_LEAST_WAIT: Final = 10.0


@dataclass(slots=True, kw_only=True)
class _Run:
    """What the steps of one cycle hand on to each other."""

    loaded: LoadedPolicy
    began: float  # monotonic seconds
    state: CycleState
    choice: Choice
    landed: Landed  # earlier moves whose outcome became known in this cycle
    judged: Landed  # earlier moves whose benefit was measured in this cycle

    # Later steps fill these in. "Unlisted" are the namespaces outside `enforce`, whose moves are only recorded.
    passed_over: tuple[Outcome, ...] = ()  # why listed pods stay on the overloaded nodes that were not searched
    avoided_nodes: str = ""  # for the webhook, as the report stores them
    attempts: tuple[EvictionAttempt, ...] = ()
    unlisted_outcomes: tuple[Outcome, ...] = ()
    unlisted_attempts: tuple[EvictionAttempt, ...] = ()


class Cycle:
    """Runs descheduling cycles. Between cycles it keeps only caches, what the report stores, and what it has logged."""

    def __init__(self, deps: CycleDependencies) -> None:
        self.measured = Measured()
        self.scored: ScoredNodes | None = None
        self._deps = deps
        self._scales = ScaleReader(deps.api, deps.clock)
        self.enrolment = EnrolmentController(
            api=deps.api,
            namespace=deps.own_namespace,
            clock=deps.clock,
            leads=lambda: deps.leads() and not deps.stopping(),
            wait=deps.pause,
        )
        self._right = EvictionRight(deps.api, deps.clock)
        self._decision_log = decisions.DecisionLogger(warm_up=deps.warm_up)
        self._objective_pace = ObjectiveSearchPace()
        self._unlisted_objective_pace = ObjectiveSearchPace(for_unlisted=True)
        self._stuck: StuckNodes | None = None
        self._tolerances = ToleranceLearner(deps.reporter)
        self._services = ServiceStates()
        self._expiry = ExpiryClock(deps.clock, deps.reporter.read_clock_readings)
        self._totals = TotalsCounter(deps, self._expiry)
        self._signals = CycleSignals(
            deps.signals,
            timed=self._timed,
            pause=deps.pause,
            learn=self._tolerances.add_to,
            last_measured=deps.reporter.read_last_measured,
            server_time=partial(ask_server_time, deps.api, leases_path(deps.own_namespace), clock=deps.clock),
        )
        self.moves = CycleSurges(deps, measure_again=self._signals.measure_again, is_idle=self._is_idle)
        self.shared = SharedSignals(self._signals, deps)
        self._requester = PlanRequester(deps, self._signals, self.shared)
        self._chooser = MoveChooser(deps, self._signals, timed=self._timed)
        self._starter = MoveStarter(deps, self._signals, self.moves)

    def run(self, loaded: LoadedPolicy, *, patience: float = math.inf, surge_wait: float = 0.0) -> CycleResult:
        """Run one cycle under this policy and return what it did.

        `patience` caps the seconds spent retrying temporarily refused evictions, so that the next cycle is not held up.
        `surge_wait` is how many seconds a `--once` run waits for its surges to end.
        """
        run = self._read_and_decide(loaded)
        self._publish_measurements(run)
        self._evict(run, patience)
        self._request_plans(run)
        self._find_avoided_nodes(run)
        self._record_observed_moves(run)
        self._remember_stuck_nodes(run)
        self._await_surges(run, surge_wait)
        return self._conclude(run)

    # ------------------------------------------------------------------ read and decide

    def _read_and_decide(self, loaded: LoadedPolicy) -> _Run:
        began = self._deps.clock.monotonic()
        # Everything read here lives until the cycle ends, so garbage collection would take time and free nothing.
        with self._signals.turn(), COLLECTOR.paused():
            # The planner may reuse the last cycle's state. Drop it first, or two large states would be in memory.
            self.shared.offered = None
            state = self._read_state(loaded)
            with self._timed("verify"):
                state, landed = record_landings(self._deps, state, expires_by=self._expiry.confirmed(state.cluster.now))
                judged: Landed = ()
                if not self._expiry.may_be_far_off:
                    state, judged = record_benefits(self._deps, state, loaded)
            state, choice = self._chooser.decide(state, loaded)
            self.shared.offered = (state, loaded, began) if loaded.policy.plans_on_demand else None
        return _Run(loaded=loaded, began=began, state=state, choice=choice, landed=landed, judged=judged)

    def _read_state(self, loaded: LoadedPolicy) -> CycleState:
        """Read the records of earlier moves, the cluster, and the signals."""
        deps = self._deps
        policy = loaded.policy
        with self._timed("ledger"):
            # Surges that are under way need neither the snapshot nor signals. They advance first, so that a failure
            # to read those cannot hold them up.
            record_list = self.moves.advance(self.settle())

        with self._timed("snapshot"):
            cluster, known_records = on_one_clock(deps.clusters.snapshot(), record_list)
            snapshot_taken = deps.clock.monotonic()
            self._clean_up_pods(cluster, policy)
            cluster = self._complete_snapshot(cluster, policy)
            if policy.steers_by_webhook:
                deps.controls.probe_webhook(cluster, policy)
            controls = deps.controls.read(policy)

        # What was stuck under one policy may be able to move under the next.
        if self._stuck is None or self._stuck.policy_hash != loaded.hash:
            self._stuck = StuckNodes(loaded.hash) if policy.skips_stuck_nodes else None
        state = self._signals.evaluate(
            cluster,
            known_records,
            loaded,
            age=deps.clock.monotonic() - snapshot_taken,
            pace=partial(self._pace_misses, loaded=loaded),
            pass_over=lambda early_state: self._pass_over(replace(early_state, controls=controls)),
        )
        return replace(state, controls=controls, lookups=self.moves.surge_runner)

    def _pace_misses(self, seen: SignalAnalysis, loaded: LoadedPolicy) -> SignalAnalysis:
        """A search for the cause of missed objectives takes many queries, so not every cycle makes one."""
        policy = loaded.policy
        return replace(
            seen,
            examines_misses=not policy.protects_services or self._objective_pace.are_due(seen, loaded),
            examines_unlisted_misses=not policy.observes_others or self._unlisted_objective_pace.are_due(seen, loaded),
        )

    def settle(self) -> RecordList | RecordsUnreadable:
        """Read the records, and write any outcomes that are still missing for this process's eviction attempts."""
        record_store = self._deps.record_store
        try:
            return record_store.settle(
                record_store.read_again(), runs=partial(evictor.recorded_pod_runs, self._deps.api)
            )
        except RecordsUnreadable as error:
            return error

    def _is_idle(self, pod: Pod, now: float) -> bool:
        return not self._deps.stopping() and self._signals.is_idle(pod, self._deps.policy(), now=now)

    def _clean_up_pods(self, cluster: Cluster, policy: Policy) -> None:
        """Reattach the detached pods, and lift the scheduling gates, that an interrupted move has left behind."""
        self.moves.sweep(cluster)
        if policy.steering.gates or select(cluster.pods, _is_gated):
            lift_forgotten_gates(self._deps.api, cluster, policy)

    def _complete_snapshot(self, cluster: Cluster, policy: Policy) -> Cluster:
        """Add what takes requests of its own: the state of enrolment, and the scale of the pods' owners."""
        if self.enrolment.was_on or uses_enrolment(cluster, policy):
            cluster = self.enrolment.add_to(cluster, policy)
        return self._scales.add_to(cluster, policy)

    def _pass_over(self, state: CycleState) -> CycleState:
        """Mark the overloaded nodes from which no pod can move now, so that their pods need not be measured."""
        # While a plan runs, no node is passed over: the plan may have to make way for a move from any of them.
        if state.analysis is None or self._deps.gate.plan or not nodes_to_relieve(state.analysis):
            return state
        context = state.context(own_namespace=self._deps.own_namespace)
        state = state.passing_over(refuse_whole_nodes(state, context))
        if self._stuck is None or state.analysis is None:
            return state

        # An earlier cycle found these nodes stuck, and its refusals still hold.
        repeated = [*self._stuck.repeated(state.analysis, context)]
        repeated_nodes = frozenset(outcome.proposal.node for outcome in repeated)
        return replace(state.passing_over(repeated), repeated=repeated_nodes)

    # ------------------------------------------------------------------ publish

    def _publish_measurements(self, run: _Run) -> None:
        """Share what was measured with the surges, with `/nodes` and `/readyz`, and with consolidation."""
        state = run.state
        self.moves.load = state.load
        self.scored = ScoredNodes.of(state, run.loaded, at=run.began) if run.loaded.policy.steers_by_webhook else None
        self.measured = self.measured.after(None if state.analysis is None else state.analysis.saturation)

        context = run.choice.context
        run.passed_over = tuple(listed_refusals(state.passed_over, context)) if context else state.passed_over
        self._tell_consolidation(state, run.choice.outcomes + run.passed_over)

    def _tell_consolidation(self, state: CycleState, outcomes: tuple[Outcome, ...]) -> None:
        """Name the services whose misses hold consolidation up, and the pods that need a node it has closed."""
        deps = self._deps
        policy = state.policy
        analysis = state.analysis if policy.consolidates and policy.learns_tolerances else None
        if analysis:
            deps.tell_misses(find_misses(analysis.cluster, analysis.tolerances, cpu_use(analysis.saturation)))
        else:
            deps.tell_misses(())
        rules = (outcome.proposal.rule for outcome in outcomes)
        urgent_rules = {rule for rule in rules if not policy.urgency_of(rule).can_wait}
        deps.tell_node_closer(state.cluster, stranded_pods(outcomes, state.recovering, urgent_rules))

    # ------------------------------------------------------------------ act

    def _evict(self, run: _Run, patience: float) -> None:
        """End the surges that are no longer needed, start the chosen moves, and follow the new surges from now on."""
        state = run.state
        with self._timed("act"):
            self.moves.end_needless(state.cluster, state.record_list)
            run.attempts = self._starter.start(run.choice.outcomes, state, run.loaded, at=run.began, patience=patience)
        self.moves.follow(attempt.record for attempt in run.attempts if attempt.record is not None)

    def _request_plans(self, run: _Run) -> None:
        with self._signals.turn(), self._timed("plans"):
            self._requester.serve(run.choice.outcomes, run.state, run.loaded, at=run.began)

    def _find_avoided_nodes(self, run: _Run) -> None:
        """Find the nodes on which services are known to miss, so that the webhook can keep their new pods away."""
        state = run.state
        if not (state.policy.steers_by_webhook and state.policy.protects_services) or not state.analysis or state.mixed:
            return
        with self._signals.turn():
            nodes = find_avoided_nodes(
                state.context(own_namespace=self._deps.own_namespace),
                cpu_use(state.analysis.saturation),
                measure=lambda pods: self._signals.use_of(pods, state, run.loaded).use.get(CPU, {}),
            )
        run.avoided_nodes = encode_avoided_nodes(nodes, now=state.cluster.now)

    def _record_observed_moves(self, run: _Run) -> None:
        """Record what would move in the namespaces that `enforce` does not list.

        This comes after the real moves and gets only what they leave, so that observing never holds up a real move.
        """
        real = run.choice
        if real.context is None or not real.unlisted_proposals:
            return

        state = replace(run.state, for_unlisted=True)
        chosen = (outcome.victim for outcome in real.outcomes if outcome.victim is not None)
        victims = [victim for victim in chosen if not victim.candidate.hypothetical]
        context = replace(real.context, observing=True, victims=(*real.context.victims, *victims))
        with self._timed("unlisted"):
            with self._signals.turn(), COLLECTOR.paused():
                choice = self._chooser.choose(real.unlisted_proposals, state, context, run.loaded)
            # `start` evicts nothing here. A state that is `for_unlisted` makes it a dry run, which only records moves.
            run.unlisted_attempts = self._starter.start(choice.outcomes, state, run.loaded, at=run.began, patience=0.0)
            with self._signals.turn():
                self._requester.serve(choice.outcomes, state, run.loaded, at=run.began)
        run.unlisted_outcomes = choice.outcomes

    def _remember_stuck_nodes(self, run: _Run) -> None:
        """Note the nodes from which no pod could move, so that the next cycles can pass over them."""
        if self._stuck is not None:
            self._stuck.note(run.choice.outcomes + run.unlisted_outcomes, run.state)

    def _await_surges(self, run: _Run, surge_wait: float) -> None:
        """Wait for the surges to end. Only a single run does so: the loop advances them between its cycles."""
        if surge_wait:
            time_left = run.began + _WAITS_UNTIL - self._deps.clock.monotonic()
            self.moves.finish(min(surge_wait, max(_LEAST_WAIT, time_left)))

    # ------------------------------------------------------------------ report

    def _conclude(self, run: _Run) -> CycleResult:
        state = run.state
        ended_surges = self.moves.take_ended()
        outcomes = run.choice.outcomes
        unlisted_outcomes = run.unlisted_outcomes
        if run.loaded.policy.protects_services:
            # A cycle that skipped the search for misses repeats the last refusals, or they would seem resolved.
            outcomes = self._objective_pace.add_to(outcomes, state, run.loaded)
            unlisted_state = replace(state, for_unlisted=True)
            unlisted_outcomes = self._unlisted_objective_pace.add_to(unlisted_outcomes, unlisted_state, run.loaded)

        self._services.update(None if state.mixed else state.analysis, use=self._tolerances.use)
        attempts = run.attempts + run.unlisted_attempts
        # A surge whose replacement is not confirmed yet is reported later, like a plain eviction.
        confirmed = (record for record in ended_surges if record.counts and not record.awaits_replacement)
        landed_surges = [(record, record.verification) for record in confirmed]
        result = CycleResult(
            at=state.cluster.now,
            mode="observe" if state.observing else "enforce",
            policy_hash=run.loaded.hash,
            leading=self._deps.leads(),
            duration=self._deps.clock.monotonic() - run.began,
            decisions=decisions.decisions_of(outcomes + state.passed_over + unlisted_outcomes, attempts),
            landed=(*run.landed, *landed_surges),
            moves=ended_surges,
            judged=run.judged,
            troubles=state.troubles,
            top_users=state.top_users,
            overloads={} if state.analysis is None else find_overloads(state.analysis.contention, state.policy),
            overload_wait=None if state.analysis is None else state.policy.buoyancy.deschedule_after,
            misses=self._services.misses,
            interval=self._deps.interval(run.loaded),
            status=self._status(state, outcomes + run.passed_over, acted=bool(run.attempts)),
        )

        new_records = [attempt.record for attempt in attempts if attempt.record is not None]
        count_totals = partial(self._totals.count, state=state, written=(*new_records, *ended_surges))
        with self._timed("tell"):
            self._report(result, run, outcomes, count_totals)
        return result

    def _status(self, state: CycleState, outcomes: tuple[Outcome, ...], *, acted: bool) -> Status:
        # Evicting may have taken minutes, or an operator may have halted it. The status must show what holds now.
        if acted:
            state = replace(state, controls=self._deps.controls.read(state.policy))
        context = state.context(own_namespace=self._deps.own_namespace)
        self._deps.stops.note(automatic_stops(context), at=self._deps.clock.monotonic())
        return status_of(state, context, outcomes, denied=self._right.check(context))

    def _report(self, result: CycleResult, run: _Run, outcomes: Iterable[Outcome], count: Count) -> None:
        deps = self._deps
        state = run.state
        self._decision_log.log(result)
        self._write_events(result, state)
        context = state.context(own_namespace=deps.own_namespace)
        record_cycle(deps.metrics, state, result, context=context)
        deps.metrics.show_services(self._services.shown, now=result.at)
        if deps.leads():
            deps.reporter.write(
                result,
                consolidating=state.policy.plan.consolidation.enabled,
                count=count,
                sightings=self._chooser.encode_sightings(outcomes, state.policy),
                annotations={AVOIDED_NODES: run.avoided_nodes, CLOCK_LEAP: encode_clock_leap(self._expiry.readings)},
                tolerances=self._services.annotation if state.policy.learns_tolerances else "",
            )
            deps.metrics.totals.show(deps.reporter.daily, now=result.at)

    def _write_events(self, result: CycleResult, state: CycleState) -> None:
        # On a node that was passed over, the refusals are those of an earlier cycle. Their pods have an Event already.
        already_told = {
            (candidate.pod.uid, candidate.rule) for outcome in state.passed_over for candidate, _ in outcome.refused
        }
        new_decisions = tuple(
            decision
            for decision in result.decisions
            if decision.pod is None or (decision.pod.uid, decision.rule) not in already_told
        )
        notices = [
            *decisions.notices(replace(result, decisions=new_decisions), state.cluster),
            *decisions.objective_notices(state.analysis),
        ]
        self._deps.events.tell(notices)

    def report_blind(self, cause: str, *, kind: CauseKind = CauseKind.OTHER) -> None:
        """Report that no cycle could complete, so that the previous state is not shown as current."""
        deps = self._deps
        status = Status({State.BLIND: cause}, {State.BLIND: kind})
        deps.metrics.show_state(status.state)
        self.measured = self.measured.after(None)
        deps.stops.note([Refusal(READABLE, cause, Scope.CLUSTER)], at=deps.clock.monotonic())
        lift_forgotten_gates(deps.api, None, deps.policy().policy)
        if deps.leads():
            deps.reporter.write_status(status)
            self.moves.rescue(cause)

    @contextmanager
    def _timed(self, step: str) -> Iterator[None]:
        began = self._deps.clock.monotonic()
        yield
        self._deps.metrics.cycle_seconds.labels(step).observe(self._deps.clock.monotonic() - began)


def _is_gated(pod: Pod) -> bool:
    return pod.gated

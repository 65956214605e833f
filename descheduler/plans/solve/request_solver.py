"""The solving stage of a planning attempt: run the solver on the posed problem and convert its solution to a plan.

Also defines the result of an attempt and the state kept between attempts.
"""

import math
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Final

from descheduler.ledger.store import Ledger, on_one_clock
from descheduler.plans import outcome
from descheduler.plans.dependencies import PlanDependencies
from descheduler.plans.measurements import NOTHING_MEASURED
from descheduler.plans.outcome import ExecutionResult
from descheduler.plans.problem.builder import BuiltProblem
from descheduler.plans.problem.by_purpose import (
    NOTHING_PENDING,
    ComputedPlan,
    SolveInput,
    given_moves,
    problem_to_solve,
)
from descheduler.plans.problem.yielding import pods_to_judge
from descheduler.plans.recovery import PlanRecovery, UnwrittenResult
from descheduler.plans.requests import PERIODIC, PlanRequest, PlanRequestQueue
from descheduler.plans.solve.competing_pods import without_contests
from descheduler.plans.solve.from_moves import plan_given_moves
from descheduler.plans.solve.from_solution import to_plan
from descheduler.plans.solve.lower_priority import Solved, with_lower_priorities
from descheduler.plans.solve.measured_use import solve_with_own_use
from descheduler.plans.solve.preferred_targets import PAPER_SOLVERS, with_preferred_targets
from descheduler.plans.solve.replicas_apart import with_replicas_apart
from descheduler.plans.solve.second_solves import solve_in_stages
from descheduler.plans.solve.surge_limits import first_problem, within_outright_budgets, without_stuck_parts
from descheduler.solver.opening import options_of
from descheduler.solver.solution import Assignment, Options, Proof, Solution, Solver, Stop, doing_nothing
from policies.eviction.context import EvictionContext
from policies.eviction.rails.surge import NO_SURGE
from policies.model.loading import LoadedPolicy
from policies.model.policy import Policy
from policies.plans.barriers import Barrier
from policies.plans.competing_pods import find_contests
from policies.plans.lifecycle import SolvedStates
from policies.plans.node_bound_pods import tie_of
from policies.plans.surges import order_surges
from policies.values.cluster import NODES, PODS
from policies.values.evictions import Refusal
from policies.values.plans import RELIEF, RULE, Plan
from sources.kube import api
from sources.runtime import Clock

MIN_SOLVE_SECONDS: Final = 0.05  # the minimum solve time (s), even if building the problem used up the limit
# Enough for the heuristic at 1,000 nodes; a longer repair is more likely to be invalidated in turn.
REPAIR_SECONDS: Final = 0.25
_MOST_CONTESTED: Final = 8  # solutions in a row whose room a rival would take; arbitrary
_TIE_SECONDS: Final = 2.0  # arbitrary; a pod waits meanwhile
_FIRST_SHARE: Final = 2 / 3  # of the time that is left, for a solve that may have to be repeated
_UNPROVEN: Final = {Proof.IMPROVED_PROVEN: Proof.IMPROVED, Proof.NOTHING_BETTER: Proof.NOTHING_FOUND}

_NAMED: Final = 3  # how many pods a message lists by name; the rest are counted

# Outcomes of an attempt other than a plan's final phase.
STANDBY: Final = "standby"
RESTING: Final = "resting"
CANCELLED: Final = "cancelled"
BUSY: Final = "busy"
OBSERVED: Final = "observed"
UNREADABLE: Final = "unreadable"
REFUSED: Final = "refused"
UNWANTED: Final = "unwanted"
OUTDATED: Final = "outdated"


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanSolver:
    """Solves with the policy's solver, which stays open from one solve to the next."""

    solver: Callable[[], Solver]
    clock: Clock
    seed: int = 1

    def compute(self, question: SolveInput, template: Plan, stop: Stop) -> ComputedPlan:
        """Solve the problem and fill `template` with the solution; the plan is not stored."""
        if (given := given_moves(question)) is not None:
            return given if isinstance(given, ComputedPlan) else plan_given_moves(given, question, template)
        began = self.clock.monotonic()
        to_judge = partial(pods_to_judge, give_way=question.give_way, stop=stop) if question.give_way else None
        posed = problem_to_solve(replace(question, to_judge=to_judge))
        if to_judge is not None and stop.is_set():
            return ComputedPlan(why_none=CANCELLED)
        if isinstance(posed, ComputedPlan):
            return posed
        built, state = posed
        options = options_of(built.context.policy.plan, seed=self.seed)
        left = max(MIN_SOLVE_SECONDS, question.time_limit - (self.clock.monotonic() - began))
        if question.give_way is not None:  # or a large cluster's build would leave the search no time
            left = max(left, question.time_limit / 2)
        if question.start is not None:
            # A repair's limit is shorter than the build of a large problem, so only the search counts against it.
            options = replace(options, start=_assignment_of(question.start, built))
            left = question.time_limit
        whole = built
        ends = self.clock.monotonic() + left

        def solve(posed: BuiltProblem) -> tuple[BuiltProblem, Solution, Plan | Refusal]:
            limit = left if posed is whole else max(MIN_SOLVE_SECONDS, ends - self.clock.monotonic())
            return self._solve_with_ties(posed, replace(options, time_limit=limit), template, stop)

        built, solution, answer = solve_in_stages(built, solve)
        solution = _unproven(solution) if built.shortlist else solution
        took = self.clock.monotonic() - began
        found = ComputedPlan(built=built, solution=solution, state=state, seconds=took, question=question)
        if isinstance(answer, Plan) and answer.entries:
            answer = question.purpose.check_solution(answer, question.context) or answer
        if isinstance(answer, Refusal):
            return replace(found, why_none=answer.rail, refusal=answer)
        relieves_none = question.relief and all(entry.uid not in question.relief for entry in answer.entries)
        if answer.entries and relieves_none and question.context.policy.plan.trigger == "off":
            # It would move pods for pending ones alone, which the policy has switched off.
            return replace(found, why_none=str(Proof.NOTHING_FOUND))
        return replace(found, plan=answer) if answer.entries else replace(found, why_none=str(solution.proof))

    def _solve_with_ties(self, built: BuiltProblem, options: Options, template: Plan, stop: Stop) -> Solved:
        """Solve, and spend a little of the time that is left on keeping replicas apart and sparing important pods."""
        began = self.clock.monotonic()
        first = self._solve(built, options, template, stop)
        ends = min(began + options.time_limit, self.clock.monotonic() + _TIE_SECONDS)

        def again(narrower: BuiltProblem) -> Solved | None:
            left = (ends - self.clock.monotonic()) * _FIRST_SHARE
            if left < MIN_SOLVE_SECONDS or stop.is_set():
                return None
            return self._solve(narrower, replace(options, time_limit=left), template, stop)

        def again_sparing(narrower: BuiltProblem) -> Solved | None:
            found = again(narrower)
            return None if found is None else with_lower_priorities(found, again)

        # A repair keeps to the plan that it mends, and the paper's algorithms are there to be compared as they are.
        if options.start is not None or built.context.policy.plan.solver in PAPER_SOLVERS:
            return first
        return with_replicas_apart(with_lower_priorities(first, again), again_sparing)

    def _solve(
        self, built: BuiltProblem, options: Options, template: Plan, stop: Stop
    ) -> tuple[BuiltProblem, Solution, Plan | Refusal]:
        """Solve the problem, and return the final problem, its solution and the plan or refusal.

        If a solution needs a plain eviction of a pod that may only surge, the problem is narrowed and solved again.
        The same happens if it takes a service to a node that becomes too busy for it, or frees room for a rival.
        """
        built, narrowings = first_problem(built)
        left = options.time_limit
        contested = 0
        while True:
            began = self.clock.monotonic()
            limits = built.limits
            within = built if limits is None else replace(built, problem=limits.applied_to(built.problem))
            may_repeat = narrowings or built.outright.at_once or (limits and limits.brought and not limits.final)
            limit = max(MIN_SOLVE_SECONDS, left * _FIRST_SHARE) if may_repeat else left
            solution = self.solver().solve(within.problem, replace(options, time_limit=limit), stop)
            solution = with_preferred_targets(within, solution, options)
            if limits and (lower := limits.after(built.problem, solution.assignment)):
                built = replace(built, limits=lower)
                left = max(MIN_SOLVE_SECONDS, left - (self.clock.monotonic() - began))
                continue
            answer = to_plan(built, solution, template)
            if isinstance(answer, Refusal):
                return built, solution, answer
            answer, stuck = order_surges(answer, built.context, surge_only=built.surge_only)
            contests = [*find_contests(answer, built.context, before_keepers=True)] if built.context.unheld else []
            if contests and not stuck:
                contested += 1
                if contested > _MOST_CONTESTED or stop.is_set():
                    return built, solution, contests[0].refusal
                built = without_contests(built, contests)
                left = max(MIN_SOLVE_SECONDS, left - (self.clock.monotonic() - began))
                continue
            if not stuck and (narrower := within_outright_budgets(built, answer)):
                built = narrower
                left = max(MIN_SOLVE_SECONDS, left - (self.clock.monotonic() - began))
                continue
            if not stuck:
                return built, solution, answer
            if not narrowings or stop.is_set():
                return (
                    built,
                    solution,
                    Refusal(
                        NO_SURGE,
                        f"{stuck[0]} can only be moved by a surge, but the solution requires evicting it first",
                    ),
                )
            narrow = narrowings.pop(0)
            built = without_stuck_parts(built, answer, stuck) or narrow(built, stuck)
            left = max(MIN_SOLVE_SECONDS, left - (self.clock.monotonic() - began))


def _unproven(solution: Solution) -> Solution:
    """Drop the proof and the bounds, which hold only for a shortlist of nodes."""
    return replace(solution, proof=_UNPROVEN.get(solution.proof, solution.proof), bounds=(), disruptions_bound=None)


def _assignment_of(plan: Plan, built: BuiltProblem) -> Assignment:
    """Return a plan's moves and placements as an assignment of a newer problem, as far as they still apply."""
    sites = {name: at for at, name in enumerate(built.nodes)}
    entries = {(entry.uid, entry.source): sites[entry.target] for entry in plan.entries if entry.target in sites}
    today = zip(built.pods, doing_nothing(built.problem), strict=True)
    return tuple(entries.get((pod.uid, pod.node), site) for pod, site in today)


def _hot_node_lost_pod(first: SolveInput, context: EvictionContext) -> bool:
    """Return whether any pod has left a contended node, or begun terminating there, since the first solve."""
    before = first.context.cluster.pods
    now = context.cluster.pods
    hot = {before[uid].node for uid in first.relief if uid in before}
    running = (pod.uid for pod in before.values() if pod.node in hot and not (pod.ended or pod.terminating))
    return any(pod is None or pod.ended or pod.terminating for pod in map(now.get, running))


@dataclass(frozen=True, slots=True, kw_only=True)
class PendingExplanation:
    """An explanation of why pods stay pending.

    A plan with this many `moves` and `evictions` would place `pods`, but the limits and budgets in `barriers` forbid
    it. Or `cause` says what else does, such as load.
    If both are empty, either the cluster is too small or immovable pods occupy the capacity.
    """

    pods: tuple[str, ...] = ()
    moves: int = 0
    evictions: int = 0
    barriers: tuple[Barrier, ...] = ()
    cause: str = ""

    def __str__(self) -> str:
        if self.cause:
            return self.cause
        if not self.barriers:
            return "not blocked by a limit, floor or budget: there is too little room, or immovable pods occupy it"
        counts = (("move", self.moves), ("eviction", self.evictions))
        steps = " and ".join(f"{count} {name}{'s' if count > 1 else ''}" for name, count in counts if count)
        more = len(self.pods) - _NAMED
        names = ", ".join(self.pods[:_NAMED]) + (f" and {more} more" if more > 0 else "")
        return f"{steps} would place {names}, but {'; and '.join(map(str, self.barriers))}"


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanningResult:
    """The result of a planning attempt: an outcome label, a message, and the plan and solve if there were any.

    `verdict` is why pods stay pending, if known. `for_nothing` means that cluster changes invalidated the plan before
    its first eviction, and `held_pods` that `plan.blocking` kept pods waiting during the attempt.
    """

    outcome: str
    detail: str = ""
    plan: Plan | None = None
    computed: ComputedPlan | None = None
    for_nothing: bool = False
    held_pods: bool = False
    verdict: PendingExplanation | None = None


@dataclass(slots=True)
class PlannerState:
    """The planner's state between attempts.

    `current` is the running plan and `solved` the states that need no further solve. `why_none` explains why pending
    pods have no plan, and is empty if that is unknown or does not apply.
    """

    deps: PlanDependencies
    current: Plan | None = field(default=None, init=False)
    why_none: str = field(default="", init=False)
    solved: SolvedStates = field(default_factory=SolvedStates, init=False)
    recovery: PlanRecovery = field(init=False)

    def __post_init__(self) -> None:
        """Start with no known plans."""
        self.recovery = PlanRecovery(self.deps)

    def learn(self, computed: ComputedPlan, *, again: bool = False) -> None:
        """Update the solve metrics, and remember the cluster state unless it needs to be solved again."""
        if computed.skipped_load is not None:
            self.solved = self.solved.after_skip(computed.state, load=computed.skipped_load)
        solution = computed.solution
        if solution is None:
            return
        self.deps.metrics.solves.labels(solution.solver, solution.proof).inc()
        self.deps.metrics.rejected.labels(solution.solver).inc(solution.counts.get("rejected", 0))
        self.deps.metrics.solve_seconds.observe(computed.seconds)
        if computed.state and not again:
            load = computed.question.summarize_load() if computed.plan is None and computed.question else None
            self.solved = self.solved.after(computed.state, proven=computed.proven, load=load)

    def finished(self, carried: ExecutionResult, loaded: LoadedPolicy) -> None:
        """Record and report a finished plan, and delete expired ones."""
        if not carried.written:
            self.recovery.queue_status_write(
                UnwrittenResult(plan=carried.plan, word=carried.end.word, counted=carried.ours)
            )
        if carried.ours:
            self._report(carried)
        # The local copy lacks the operator's `spec.abort`.
        plan = replace(carried.plan, abort=carried.end.reason) if carried.end.by_hand else carried.plan
        self.recovery.remember(plan, loaded)

    def _report(self, carried: ExecutionResult) -> None:
        deps = self.deps
        plan = carried.plan
        deps.metrics.ended(plan, outcome=str(plan.phase), word=carried.end.word)
        deps.events.tell(outcome.end_events(plan, deps.namespace, carried.evicted))
        deps.reporter.write_plan(plan, outcome=str(plan.phase))


@dataclass(frozen=True, slots=True, kw_only=True)
class RequestSolver:
    """Runs the solves for one plan request."""

    deps: PlanDependencies
    solver: PlanSolver
    memory: PlannerState
    request: PlanRequest
    loaded: LoadedPolicy
    ledger: Ledger
    queue: PlanRequestQueue
    give_way: Callable[[], None] | None = None

    def first_plan(
        self, template: Plan, *, within: float = math.inf, stop: Stop | None = None
    ) -> ComputedPlan | PlanningResult:
        """Solve for each set of relief candidates in turn until one yields a plan.

        All solves together take at most `within` seconds: each gets half of the remaining time, and the last solve gets
        all of it. If `stop` is given, it is the stop signal instead of the request queue.
        """
        began = self.deps.clock.monotonic()
        ends = began + within
        since = began if within < math.inf else -math.inf
        turns = [self.request.relief, *self.request.otherwise]
        while True:
            relief = turns.pop(0)
            left = ends - self.deps.clock.monotonic()
            limit = min(self.loaded.policy.plan.time_limit, left / 2 if turns else left)
            computed = self._compute(
                self.question(limit, relief, observing=template.observing, since=since), template, stop or self.queue
            )
            if isinstance(computed, PlanningResult) or computed.plan is not None or (stop or self.queue).is_set():
                return computed
            if not turns or ends - self.deps.clock.monotonic() < MIN_SOLVE_SECONDS:
                return computed
            self.memory.learn(computed)

    def repair(self, first: SolveInput, plan: Plan, context: EvictionContext, stop: Stop) -> Plan | None:
        """Repair an invalidated plan by solving again on the current cluster, starting from that plan.

        Return its next revision, or None if there is none.
        """
        if _hot_node_lost_pod(first, context):
            return None  # only the next cycle can tell whether the node still needs relief
        question = replace(
            first,
            context=replace(
                self._with_autoscalers(context),
                surge_obstacle=first.context.surge_obstacle,
                autoscaler_of=first.context.autoscaler_of,
            ),
            time_limit=min(first.time_limit, REPAIR_SECONDS),
            solved=SolvedStates(),
            measured=first.measured if self._fresh else NOTHING_MEASURED,
            start=plan,
            give_way=None,
        )
        computed = self._solve_and_judge(question, replace(plan, revision=plan.revision + 1, conditions=()), stop)
        self.memory.learn(computed, again=True)
        return computed.plan

    def idle(self, template: Plan) -> PlanningResult | None:
        """Return a result if there is nothing to solve, so that `plan.blocking` does not hold pods back needlessly."""
        idle = None
        for relief in (self.request.relief, *self.request.otherwise):
            question = self.question(self.loaded.policy.plan.time_limit, relief, observing=template.observing)
            if isinstance(question, PlanningResult):
                return question
            posed = problem_to_solve(question)
            if not isinstance(posed, ComputedPlan):
                return None
            self.memory.learn(posed)  # the caller sees only the last
            idle = PlanningResult(outcome=posed.why_none, computed=posed)
        return idle

    def _compute(
        self, question: SolveInput | PlanningResult, template: Plan, stop: Stop
    ) -> ComputedPlan | PlanningResult:
        if isinstance(question, PlanningResult):
            return question
        self.queue.solving(self.request.trigger)
        try:
            return self._solve_and_judge(question, template, stop)
        finally:
            self.queue.solving("")

    def _solve_and_judge(self, question: SolveInput, template: Plan, stop: Stop) -> ComputedPlan:
        solve = partial(self.solver.compute, template=template, stop=stop)
        return solve_with_own_use(question, solve, measure=self.deps.measure, stop=stop)

    def question(
        self, limit: float, relief: frozenset[str] = frozenset(), *, observing: bool, since: float = -math.inf
    ) -> SolveInput | PlanningResult:
        """Build a solve's input from a snapshot no older than `since` (monotonic seconds)."""
        deps = self.deps
        try:
            seen = deps.reader.snapshot(since=since)
        except api.ApiError as error:
            return PlanningResult(outcome=UNREADABLE, detail=str(error))
        missing = next((kind for kind in (PODS, NODES) if kind in seen.unreadable), None)
        if missing is not None:
            return PlanningResult(outcome=UNREADABLE, detail=f"{missing}: {seen.unreadable[missing]}")
        cluster, ledger = on_one_clock(seen, self.ledger)
        context = deps.context(cluster, ledger, self.loaded.policy, deps.load, observing=observing)
        pending = sum(pod.node is None and not pod.ended for pod in cluster.pods.values())
        deps.metrics.pending.set(pending)
        idle = not pending and self.request.trigger == PERIODIC  # the usual case, and building the problem is expensive
        if idle and not any(tie_of(pod, context.policy) for pod in cluster.pods.values() if pod.deferred is not None):
            return PlanningResult(outcome=NOTHING_PENDING, computed=ComputedPlan(why_none=NOTHING_PENDING))
        return SolveInput(
            context=self._with_autoscalers(context),
            time_limit=limit,
            policy_hash=self.loaded.hash + " observed" * self.request.observed,  # the same state is another question
            solved=self.memory.solved,
            relief=relief,
            measured=self.request.measured if self._fresh else NOTHING_MEASURED,
            resting=self.memory.recovery.resting(self.loaded, cluster.now),
            purpose=self.request.purpose,
            give_way=self.give_way if self.request.purpose.name == RULE else None,
        )

    def _with_autoscalers(self, context: EvictionContext) -> EvictionContext:
        if self.request.purpose.name not in {RULE, RELIEF}:  # the others place no pending pod
            return context
        return replace(context, autoscaler_waits=self.deps.autoscalers.waits(context.cluster, context.policy))

    def plan_of(self, computed: ComputedPlan) -> Plan | PlanningResult:
        """Return the plan, or the attempt's result if there is none."""
        if self.queue.is_set():
            return PlanningResult(outcome=CANCELLED, computed=computed)
        if computed.refusal is not None:
            return PlanningResult(outcome=REFUSED, detail=str(computed.refusal), computed=computed)
        if computed.plan is None:
            return PlanningResult(outcome=computed.why_none, computed=computed)
        return computed.plan

    @property
    def _fresh(self) -> bool:
        """Return whether the request's measurements are still fresh enough to act on."""
        return self.deps.clock.monotonic() <= good_until(self.request, self.loaded.policy)


def good_until(request: PlanRequest, policy: Policy) -> float:
    """Return the time (monotonic seconds) at which a request's measurements become stale."""
    return request.at + policy.signals.stale_after

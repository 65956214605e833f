"""Computes the plan for one request. Nothing is stored or evicted here.

1. `RequestSolver.first_plan` reads the cluster and the eviction records into a question, a `SolveInput`.
2. `PlanSolver.compute` builds the solver's problem from that question, and runs the solver.
3. `solution_review.py` turns the solution into a plan, or narrows the problem for another solve.
4. The time that is left goes into finding an equally good plan that keeps replicas apart and spares important pods.

This file also defines the result of an attempt and the state that is kept between attempts.
"""

import math
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Final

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
from descheduler.plans.solve.from_moves import plan_given_moves
from descheduler.plans.solve.lower_priority import Solved, with_lower_priorities
from descheduler.plans.solve.measured_use import solve_with_own_use
from descheduler.plans.solve.preferred_targets import PAPER_SOLVERS, with_preferred_targets
from descheduler.plans.solve.replicas_apart import with_replicas_apart
from descheduler.plans.solve.second_solves import solve_in_stages
from descheduler.plans.solve.solution_review import SolutionReview
from descheduler.records.store import RecordList, on_one_clock
from descheduler.solver.opening import options_of
from descheduler.solver.solution import UNPROVEN, Assignment, Options, Proof, Solution, Solver, Stop, doing_nothing
from policies.eviction.context import EvictionContext
from policies.model.loading import LoadedPolicy
from policies.model.policy import Policy
from policies.plans.barriers import Barrier
from policies.plans.lifecycle import SolvedStates
from policies.plans.node_bound_pods import tie_of
from policies.values.cluster import NODES, PODS, Cluster
from policies.values.evictions import Refusal
from policies.values.formatting import first_and_count
from policies.values.plans import RULE, Plan
from sources.kube import api
from sources.runtime import Clock

MIN_SOLVE_SECONDS: Final = 0.05  # the minimum solve time (s), even if building the problem used up the limit
# Enough for the heuristic at 1,000 nodes; a longer repair is more likely to be invalidated in turn.
REPAIR_SECONDS: Final = 0.25
_TIE_SECONDS: Final = 2.0  # arbitrary; a pod waits meanwhile
_FIRST_SHARE: Final = 2 / 3  # of the time that is left, for a solve that may have to be repeated

_NAMED: Final = 3  # how many pods a message lists by name; the rest are counted

# Outcomes of an attempt other than a plan's final phase.
STANDBY: Final = "standby"
"""This replica is not the leader.

What to do: No action is needed.
"""
RESTING: Final = "resting"
"""Bayplan is backing off, as after an aborted plan, or has not measured the nodes yet.

What to do: Wait.
"""
CANCELLED: Final = "cancelled"
"""The search was interrupted.

What to do: Wait.
"""
BUSY: Final = "busy"
"""The descheduler is evicting other pods.

What to do: Wait.
"""
OBSERVED: Final = "observed"
"""Bayplan only recorded what it would do.

What to do: Add the namespaces to `enforce` to let it act.
"""
UNREADABLE: Final = "unreadable"
REFUSED: Final = "refused"
"""A check blocked the plan before it began.

What to do: Run `bayplan plan solve --live` to see which.
"""
UNWANTED: Final = "unwanted"
"""This kind of plan is switched off, or an enforced plan can do the same.

What to do: No action is needed.
"""
OUTDATED: Final = "outdated"
"""The measurements of the overloaded nodes are too old.

What to do: Wait.
"""


@dataclass(frozen=True, slots=True, kw_only=True)
class PlanSolver:
    """Solves with the policy's solver, which stays open from one solve to the next."""

    solver: Callable[[], Solver]
    clock: Clock
    seed: int = 1

    def compute(self, question: SolveInput, template: Plan, stop: Stop) -> ComputedPlan:
        """Solve the problem and fill `template` with the solution; the plan is not stored."""
        given = given_moves(question)
        if isinstance(given, ComputedPlan):
            return given
        if given is not None:  # a consolidation has chosen its moves already, and needs no solver
            return plan_given_moves(given, question, template)

        began = self.clock.monotonic()
        to_judge = partial(pods_to_judge, give_way=question.give_way, stop=stop) if question.give_way else None
        posed = problem_to_solve(replace(question, to_judge=to_judge))
        # `pods_to_judge` ends early when it is told to stop, so the problem may be incomplete.
        if to_judge is not None and stop.is_set():
            return ComputedPlan(why_none=CANCELLED)
        if isinstance(posed, ComputedPlan):
            return posed
        built, state = posed

        options = self._search_options(question, built, began=began)
        built, solution, answer = self._search(built, options, template, stop)
        seconds = self.clock.monotonic() - began
        computed = ComputedPlan(built=built, solution=solution, state=state, seconds=seconds, question=question)
        return _with_answer(computed, answer, question, solution.proof)

    def _search_options(self, question: SolveInput, built: BuiltProblem, *, began: float) -> Options:
        """Return the solver's options, with the time that is left since building the problem `began`."""
        options = options_of(built.context.policy.plan, seed=self.seed)
        seconds_left = self._seconds_left(question.time_limit, since=began)
        if question.start is not None:
            # This is a repair. Building a large problem takes longer than its whole limit, so only the search counts.
            return replace(options, start=_assignment_of(question.start, built), time_limit=question.time_limit)
        if question.give_way is not None:
            # Building has paused for the eviction cycle. In a large cluster that could leave the search no time.
            seconds_left = max(seconds_left, question.time_limit / 2)
        return replace(options, time_limit=seconds_left)

    def _search(self, whole: BuiltProblem, options: Options, template: Plan, stop: Stop) -> Solved:
        """Solve the problem, and the variants of it that `second_solves.py` asks for, within one time limit."""
        deadline = self.clock.monotonic() + options.time_limit

        def solve(variant: BuiltProblem) -> Solved:
            if variant is whole:
                return self._solve_and_break_ties(variant, options, template, stop)
            seconds_left = max(MIN_SOLVE_SECONDS, deadline - self.clock.monotonic())
            return self._solve_and_break_ties(variant, replace(options, time_limit=seconds_left), template, stop)

        built, solution, answer = solve_in_stages(whole, solve)
        if built.shortlist:  # the proof and the bounds hold only for those nodes
            proof = UNPROVEN.get(solution.proof, solution.proof)
            solution = replace(solution, proof=proof, bounds=(), disruptions_bound=None)
        return built, solution, answer

    def _solve_and_break_ties(self, built: BuiltProblem, options: Options, template: Plan, stop: Stop) -> Solved:
        """Solve, and spend a little of the time that is left on keeping replicas apart and sparing important pods."""
        began = self.clock.monotonic()
        first = self._solve(built, options, template, stop)
        deadline = min(began + options.time_limit, self.clock.monotonic() + _TIE_SECONDS)

        def solve_again(narrower: BuiltProblem) -> Solved | None:
            seconds = (deadline - self.clock.monotonic()) * _FIRST_SHARE
            if seconds < MIN_SOLVE_SECONDS or stop.is_set():
                return None
            return self._solve(narrower, replace(options, time_limit=seconds), template, stop)

        def solve_again_and_spare_pods(narrower: BuiltProblem) -> Solved | None:
            solved = solve_again(narrower)
            return None if solved is None else with_lower_priorities(solved, solve_again)

        # A repair keeps to the plan that it fixes, and the paper's algorithms are there to be compared as they are.
        if options.start is not None or built.context.policy.plan.solver in PAPER_SOLVERS:
            return first
        sparing = with_lower_priorities(first, solve_again)
        return with_replicas_apart(sparing, solve_again_and_spare_pods)

    def _solve(self, built: BuiltProblem, options: Options, template: Plan, stop: Stop) -> Solved:
        """Solve the problem, and return the final problem, its solution and the plan or refusal.

        The solver does not know every rule. If a solution breaks one, the problem is narrowed and solved again.
        """
        reviewer = SolutionReview(built, template, stop)
        built = reviewer.first_problem
        seconds_left = options.time_limit
        while True:
            began = self.clock.monotonic()
            time_limit = seconds_left
            if reviewer.may_narrow(built):
                time_limit = max(MIN_SOLVE_SECONDS, seconds_left * _FIRST_SHARE)
            solution = self._run_solver(built, options, stop, time_limit=time_limit)
            verdict = reviewer.review(built, solution)
            if not isinstance(verdict, BuiltProblem):
                return built, solution, verdict
            built = verdict
            seconds_left = self._seconds_left(seconds_left, since=began)

    def _run_solver(self, built: BuiltProblem, options: Options, stop: Stop, *, time_limit: float) -> Solution:
        """Run the solver once, within the limits of the services, and give the pods the targets that they prefer."""
        if built.limits is not None:
            built = replace(built, problem=built.limits.applied_to(built.problem))
        solution = self.solver().solve(built.problem, replace(options, time_limit=time_limit), stop)
        return with_preferred_targets(built, solution, options)

    def _seconds_left(self, seconds: float, *, since: float) -> float:
        """Return what is left of `seconds`, but at least enough for a short solve."""
        elapsed = self.clock.monotonic() - since
        return max(MIN_SOLVE_SECONDS, seconds - elapsed)


def _with_answer(computed: ComputedPlan, answer: Plan | Refusal, question: SolveInput, proof: Proof) -> ComputedPlan:
    """Add the plan to the result if it serves the request's purpose. Otherwise add why there is no plan."""
    if isinstance(answer, Plan) and answer.entries:
        answer = question.purpose.check_solution(answer, question.context) or answer
    if isinstance(answer, Refusal):
        return replace(computed, why_none=answer.check, refusal=answer)
    if not answer.entries:
        return replace(computed, why_none=str(proof))
    return replace(computed, plan=answer)


def _assignment_of(plan: Plan, built: BuiltProblem) -> Assignment:
    """Return a plan's moves and placements as an assignment of a newer problem, as far as they still apply."""
    sites = {name: at for at, name in enumerate(built.nodes)}
    entries = {(entry.uid, entry.source): sites[entry.target] for entry in plan.entries if entry.target in sites}
    today = zip(built.pods, doing_nothing(built.problem), strict=True)
    return tuple(entries.get((pod.uid, pod.node), site) for pod, site in today)


def _overloaded_node_lost_pod(first: SolveInput, context: EvictionContext) -> bool:
    """Return whether any pod has left an overloaded node, or begun terminating there, since the first solve."""
    before = first.context.cluster.pods
    now = context.cluster.pods
    overloaded = {before[uid].node for uid in first.relief if uid in before}
    running = (pod.uid for pod in before.values() if pod.node in overloaded and not (pod.ended or pod.terminating))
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
        names = first_and_count(self.pods, most=_NAMED)
        return f"{steps} would place {names}, but {'; and '.join(map(str, self.barriers))}"

    @property
    def for_event(self) -> str:
        """The text with the kinds of barrier first, since an Event ends at the first name from another namespace."""
        kinds = " and ".join(dict.fromkeys(barrier.anonymous for barrier in self.barriers))
        return f"blocked by {kinds}: {self}" if kinds else str(self)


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
        deps = self.deps
        plan = carried.plan
        if not carried.written:
            self.recovery.queue_status_write(UnwrittenResult(plan=plan, word=carried.end.word, counted=carried.ours))
        if carried.ours:
            deps.metrics.ended(plan, outcome=str(plan.phase), word=carried.end.word)
            deps.events.tell(outcome.end_events(plan, deps.namespace, carried.evicted))
            deps.reporter.write_plan(plan, outcome=str(plan.phase))
        # The local copy lacks the operator's `spec.abort`.
        if carried.end.word == outcome.ABORT_REQUESTED:
            plan = replace(plan, abort=carried.end.reason)
        self.recovery.remember(plan, loaded)


@dataclass(frozen=True, slots=True, kw_only=True)
class RequestSolver:
    """Runs the solves for one plan request."""

    deps: PlanDependencies
    solver: PlanSolver
    memory: PlannerState
    request: PlanRequest
    loaded: LoadedPolicy
    record_list: RecordList
    queue: PlanRequestQueue
    give_way: Callable[[], None] | None = None

    def first_plan(
        self, template: Plan, *, within: float = math.inf, stop: Stop | None = None
    ) -> ComputedPlan | PlanningResult:
        """Solve for each set of relief candidates in turn until one yields a plan.

        All solves together take at most `within` seconds: each gets half of the remaining time, and the last solve gets
        all of it. If `stop` is given, it is the stop signal instead of the request queue.
        """
        clock = self.deps.clock
        stop = stop or self.queue
        began = clock.monotonic()
        deadline = began + within
        # Only a blocking solve has a deadline. An older snapshot would miss the pods bound just before its pause.
        snapshot_since = began if within < math.inf else -math.inf
        reliefs = [self.request.relief, *self.request.otherwise]
        while True:
            relief = reliefs.pop(0)
            time_limit = self._time_limit(deadline, is_last=not reliefs)
            question = self.question(time_limit, relief, observing=template.observing, since=snapshot_since)
            if isinstance(question, PlanningResult):
                return question
            computed = self._compute(question, template, stop)
            if computed.plan is not None or stop.is_set():
                return computed
            if not reliefs or deadline - clock.monotonic() < MIN_SOLVE_SECONDS:
                return computed
            self.memory.learn(computed)  # the caller sees only the last solve, so the others are recorded here

    def _time_limit(self, deadline: float, *, is_last: bool) -> float:
        seconds_left = deadline - self.deps.clock.monotonic()
        share = seconds_left if is_last else seconds_left / 2
        return min(self.loaded.policy.plan.time_limit, share)

    def repair(self, first: SolveInput, plan: Plan, context: EvictionContext, stop: Stop) -> Plan | None:
        """Repair an invalidated plan by solving again on the current cluster, starting from that plan.

        Return its next revision, or None if there is none.
        """
        if _overloaded_node_lost_pod(first, context):
            return None  # only the next cycle can tell whether the node still needs relief
        question = self._repair_question(first, plan, context)
        next_revision = replace(plan, revision=plan.revision + 1, conditions=())
        computed = self._solve_with_measured_use(question, next_revision, stop)
        self.memory.learn(computed, again=True)
        return computed.plan

    def _repair_question(self, first: SolveInput, plan: Plan, context: EvictionContext) -> SolveInput:
        """Return the first question again, but about the current cluster and with little time."""
        context = replace(
            self._with_autoscalers(context),
            surge_obstacle=first.context.surge_obstacle,
            autoscaler_of=first.context.autoscaler_of,
        )
        return replace(
            first,
            context=context,
            time_limit=min(first.time_limit, REPAIR_SECONDS),
            solved=SolvedStates(),
            measured=first.measured if self._fresh else NOTHING_MEASURED,
            start=plan,
            give_way=None,
        )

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

    def _compute(self, question: SolveInput, template: Plan, stop: Stop) -> ComputedPlan:
        """Solve, and let the queue know meanwhile which trigger is being solved for."""
        self.queue.computing = self.request.trigger
        try:
            return self._solve_with_measured_use(question, template, stop)
        finally:
            self.queue.computing = ""

    def _solve_with_measured_use(self, question: SolveInput, template: Plan, stop: Stop) -> ComputedPlan:
        solve = partial(self.solver.compute, template=template, stop=stop)
        return solve_with_own_use(question, solve, measure=self.deps.measure, stop=stop)

    def question(
        self, limit: float, relief: frozenset[str] = frozenset(), *, observing: bool, since: float = -math.inf
    ) -> SolveInput | PlanningResult:
        """Build a solve's input from a snapshot no older than `since` (monotonic seconds)."""
        deps = self.deps
        snapshot = self._read_cluster(since)
        if isinstance(snapshot, PlanningResult):
            return snapshot
        cluster, record_list = on_one_clock(snapshot, self.record_list)
        context = deps.context(cluster, record_list, self.loaded.policy, deps.load, observing=observing)
        pending = sum(pod.node is None and not pod.ended for pod in cluster.pods.values())
        deps.metrics.pending.set(pending)
        # Most periodic requests find no pod waiting, and building the problem only to learn that is expensive.
        if not pending and self.request.trigger == PERIODIC and not _has_waiting_resize(cluster, context.policy):
            return PlanningResult(outcome=NOTHING_PENDING, computed=ComputedPlan(why_none=NOTHING_PENDING))
        # An observed request asks another question about the same state. With the same hash, it would count as solved.
        policy_hash = f"{self.loaded.hash} observed" if self.request.observed else self.loaded.hash
        return SolveInput(
            context=self._with_autoscalers(context),
            time_limit=limit,
            policy_hash=policy_hash,
            solved=self.memory.solved,
            relief=relief,
            measured=self.request.measured if self._fresh else NOTHING_MEASURED,
            resting=self.memory.recovery.resting(self.loaded, cluster.now),
            purpose=self.request.purpose,
            give_way=self.give_way if self.request.purpose.name == RULE else None,
        )

    def _read_cluster(self, since: float) -> Cluster | PlanningResult:
        """Return a snapshot, or the attempt's result if the pods or the nodes cannot be read."""
        try:
            cluster = self.deps.reader.snapshot(since=since)
        except api.ApiError as error:
            return PlanningResult(outcome=UNREADABLE, detail=str(error))
        for kind in (PODS, NODES):
            if kind in cluster.unreadable:
                return PlanningResult(outcome=UNREADABLE, detail=f"{kind}: {cluster.unreadable[kind]}")
        return cluster

    def _with_autoscalers(self, context: EvictionContext) -> EvictionContext:
        if self.request.purpose.name != RULE:  # the others place no pending pod
            return context
        return replace(context, autoscaler_waits=self.deps.autoscalers.waits(context.cluster, context.policy))

    def plan_of(self, computed: ComputedPlan) -> Plan | PlanningResult:
        """Return the plan, or the attempt's result if there is none."""
        solve_was_cancelled = self.queue.is_set()
        if solve_was_cancelled:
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


def _has_waiting_resize(cluster: Cluster, policy: Policy) -> bool:
    """Return whether the kubelet has deferred the resize of a pod for which a plan may make room."""
    return any(tie_of(pod, policy) for pod in cluster.pods.values() if pod.deferred is not None)


def good_until(request: PlanRequest, policy: Policy) -> float:
    """Return the time (monotonic seconds) at which a request's measurements become stale."""
    return request.at + policy.signals.stale_after

"""Explains why pods stay pending, by solving again without restrictions such as PDBs and eviction limits.

Such a restriction is called a `Barrier`. Barriers are reported only if a plan was found that nothing else forbids. If
time runs out before such a plan is found, no barrier is reported.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Any, Final

from descheduler.plans.problem.by_purpose import ComputedPlan, SolveInput
from descheduler.plans.solve.request_solver import MIN_SOLVE_SECONDS, PendingExplanation, PlanSolver
from descheduler.solver.solution import Proof, Stop
from policies.eviction.checks.history import COOL_DOWN, JUST_MOVED, REFUSED_LATELY
from policies.eviction.checks.order import FAILED_PLAN
from policies.eviction.known_load import KnownLoad
from policies.eviction.verdict.intents import NO_HEADROOM
from policies.plans.barriers import Barrier, BarrierKind, barriers, lift
from policies.plans.lifecycle import SolvedStates
from policies.plans.targets import PlanTargets
from policies.plans.unreserved import OTHER_TURN
from policies.values.evictions import Refusal
from policies.values.messages import without_pod_name
from policies.values.plans import Plan, PlanEntry
from policies.values.pods import Pod

_NO_SURGES: Final = (
    "there is too little free capacity, or the pods in the way cannot move "
    "(without the extender, a pod moves only if its replacement can start first on another node)"
)
_NOT_YET: Final = "there is too little free capacity, or the pods in the way cannot move now"
_FOR_NOW: Final = frozenset({FAILED_PLAN, COOL_DOWN, JUST_MOVED, REFUSED_LATELY})
_BY_LOAD: Final = "there is room by requests, but measured load forbids the plan"


def waiting(computed: ComputedPlan) -> Iterator[Pod]:
    """Yield the placeable pods that a solve leaves without a node."""
    built = computed.built
    solution = computed.solution
    if built is not None and solution is not None:
        for pod, item, place in zip(built.pods, built.problem.items, solution.assignment, strict=True):
            if (place is None or computed.refusal is not None) and item.node is None:
                yield built.tied.get(pod.uid, pod)


def left_out_among(pods: Iterable[Pod], computed: ComputedPlan | None) -> Iterator[tuple[Pod, Refusal]]:
    """Yield those of these pods that were no part of the problem, each with the reason."""
    reasons = computed.built.left_out if computed and computed.built else {}
    for pod in pods:
        if (why := reasons.get(pod.uid)) is not None and why.check != OTHER_TURN:
            yield pod, why


def explain(computed: ComputedPlan, solver: PlanSolver, stop: Stop) -> PendingExplanation | None:
    """Return why pods stay pending, or None if there are none or the cause is unknown.

    The search takes at most `plan.timeLimit`.
    """
    question = computed.question
    solution = computed.solution
    if question is not None and question.purpose.background:
        return None
    if computed.refusal is not None and computed.refusal.check == NO_HEADROOM:
        return PendingExplanation(cause=f"{_BY_LOAD}: {computed.refusal.message}")
    contested = computed.built.contested if computed.built else {}
    if rival := next((contested[pod.uid] for pod in waiting(computed) if pod.uid in contested), None):
        return PendingExplanation(cause=rival.message)
    if question is None or solution is None or computed.refusal is not None or not any(waiting(computed)):
        return None
    # Use a new time limit: on a large cluster the first solve leaves no time over.
    ends = solver.clock.monotonic() + question.context.policy.plan.time_limit
    verdict = _BarrierSearch(question, computed, solver, stop, ends=ends).verdict()
    if verdict is None and (built := computed.built) and built.shortlist and not stop.is_set():
        tried = f"the pods of {len(built.shortlist)} of {len(built.nodes)} nodes"
        return PendingExplanation(cause=f"no plan was found that moves only {tried}; the next search chooses anew")
    return verdict


@dataclass(slots=True)
class _BarrierSearch:
    """Finds the restrictions, such as PDBs and eviction limits, that prevent a better plan.

    It lifts all of them, then restores each one that a better plan can still satisfy.
    """

    question: SolveInput
    first: ComputedPlan
    solver: PlanSolver
    stop: Stop
    ends: float

    def verdict(self) -> PendingExplanation | None:
        found = self._ask(tuple(BarrierKind))
        if found is None:
            return None
        if not self._gains(found):
            return self._by_load() or (
                _no_room(found) if found.solution is not None and found.solution.proof is Proof.NOTHING_BETTER else None
            )
        forbidden = self._forbidden(found, tuple(BarrierKind))
        for bound in tuple(forbidden):
            fewer = forbidden.keys() - {bound}
            again = self._ask(fewer) if bound in forbidden else None
            if again is not None and self._gains(again):
                found = again
                forbidden = self._forbidden(again, fewer)
        return self._to_verdict(_entries(found), forbidden) if forbidden else None

    def _by_load(self) -> PendingExplanation | None:
        """Return which load forbids a plan that the pods' requests would allow, if there is such a plan."""
        question = self.question
        found = self._ask(tuple(BarrierKind), by_requests=True) if question.measured.standings else None
        if found is None or found.plan is None or not self._gains(found):
            return None
        context = replace(question.context, standings=question.measured.standings)
        targets = PlanTargets(
            found.plan, question.purpose.with_limits(lift(context, tuple(BarrierKind))), question.purpose
        )
        placed = (entry for entry in found.plan.entries if entry.source is None and not entry.tie)
        why = targets.first_refusal(targets.due) or targets.check_open(placed) or targets.check_placements()
        tried = self.first.built.shortlist if self.first.built else frozenset()
        if why is None and tried and any(step.source not in tried for step in found.plan.disruptions):
            return None  # the first search may only have missed these nodes
        how = why.message if why else "a node would be too busy for a moved pod or for a service with an objective"
        return replace(self._to_verdict(found.plan.entries, {}), cause=f"{_BY_LOAD}: {how}")

    def _ask(self, bounds: Collection[BarrierKind], *, by_requests: bool = False) -> ComputedPlan | None:
        """Solve with `bounds` lifted, in half of the remaining time; None if there is no time left."""
        left = (self.ends - self.solver.clock.monotonic()) / 2
        if left < MIN_SOLVE_SECONDS or self.stop.is_set():
            return None
        context = lift(self.question.context, bounds)
        question = replace(self.question, context=context, time_limit=left, solved=SolvedStates())
        if by_requests:
            unloaded = context.with_load(KnownLoad(measured=context.measured, idle=context.idle))
            unloaded = unloaded.with_recent_cpu(context.samples.recent_cpu)
            question = replace(question, context=unloaded, measured=replace(question.measured, standings={}))
        found = self.solver.compute(question, Plan(name="without-bounds", observing=True), self.stop)
        return None if self.stop.is_set() else found

    def _gains(self, found: ComputedPlan) -> bool:
        """Return whether a plan places more pods than the original one, comparing the highest priority first."""
        before = self._gained(self.first)
        after = self._gained(found)
        for priority in sorted({*before, *after}, reverse=True):
            if after[priority] != before[priority]:
                return after[priority] > before[priority]
        return False

    def _forbidden(
        self, found: ComputedPlan, lifted: Collection[BarrierKind]
    ) -> Mapping[BarrierKind, tuple[Barrier, ...]]:
        seen = barriers(self.question.purpose.with_limits(self.question.context), _entries(found))
        return {bound: barriers for bound, barriers in seen.items() if bound in lifted}

    def _gained(self, computed: ComputedPlan) -> Counter[int]:
        """Return, by priority, how many more pods have a node with the plan than without it."""
        gained = Counter[int]()
        for entry in _entries(computed):
            gained[entry.priority] += self._placed(entry) - (entry.target is None)
        return gained

    def _placed(self, entry: PlanEntry) -> bool:
        return entry.target is not None and entry.source is None

    def _to_verdict(
        self, entries: tuple[PlanEntry, ...], forbidden: Mapping[BarrierKind, tuple[Barrier, ...]]
    ) -> PendingExplanation:
        return PendingExplanation(
            pods=tuple(str(entry) for entry in entries if self._placed(entry)),
            moves=sum(entry.disrupts and entry.target is not None for entry in entries),
            evictions=sum(entry.target is None for entry in entries),
            barriers=tuple(barrier for barriers in forbidden.values() for barrier in barriers),
        )


def _no_room(found: ComputedPlan) -> PendingExplanation:
    """Return the verdict if no setting is in the way. Name a pod that stays only for now, or in an unreserved plan."""
    if (built := found.built) is None:
        return PendingExplanation()
    problem = built.problem
    pods = built.context.cluster.pods
    wanted = {
        built.nodes[at] for item in problem.items if item.node is None for at in problem.eligibility[item.eligible]
    }
    unreserved = built.context.unreserved
    notable = (uid for uid, why in built.fixed.items() if why.check in _FOR_NOW or (unreserved and why.no_surge))
    pod = next((pods[uid] for uid in notable if pods[uid].node in wanted), None)
    named = "" if pod is None else f"; {pod} stays: {without_pod_name(built.fixed[pod.uid].message, pod)}"
    return PendingExplanation(cause=_NO_SURGES + named if unreserved else named and _NOT_YET + named)


def _entries(computed: ComputedPlan) -> tuple[PlanEntry, ...]:
    return () if computed.plan is None else computed.plan.entries


def as_fields(verdict: PendingExplanation) -> dict[str, Any]:
    """Return an explanation of why pods stay pending as a JSON-serialisable dict."""
    return {
        "text": str(verdict),
        "places": list(verdict.pods),
        "moves": verdict.moves,
        "evictions": verdict.evictions,
        "by": [
            {"name": barrier.name, "allowed": barrier.allowed, "enough": barrier.enough, "text": str(barrier)}
            for barrier in verdict.barriers
        ],
    }

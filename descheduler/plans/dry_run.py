"""Dry runs of the planner on a snapshot, with the policy's `plan.price` or with a range of prices."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Final, Literal

from descheduler.plans.measurements import LoadMeasurements
from descheduler.plans.problem.by_purpose import ComputedPlan, SolveInput
from descheduler.plans.solve.request_solver import PendingExplanation, PlanSolver
from descheduler.plans.solve.solve_order import first_turn, leaves_unreserved_pods
from descheduler.plans.solve.why_not import explain
from descheduler.solver.solution import Proof, Solver, Stop, tally
from policies.eviction.context import preview_context
from policies.eviction.kept_room import KeptRoom, kept_room
from policies.eviction.known_load import KnownLoad, Samples
from policies.model.policy import Policy, enforcing_in
from policies.plans.end_state import end_state
from policies.plans.kept_room import moves_left, why_not_quiet
from policies.plans.observed import as_if_listed, describe_unlisted, unlisted_in
from policies.plans.purposes.registry import KEPT_ROOM, PENDING_PODS, UNRESERVED_PODS
from policies.values.plans import Plan
from policies.values.recent_cpu import assume_steady
from policies.values.tolerances import NO_TOLERANCES
from sources.runtime import Clock
from sources.snapshots.snapshot import Snapshot

Price = int | Literal["any"]
PRICES: Final[Sequence[Price]] = (3, 6, 12, "any")
_TEMPLATE: Final = Plan(name="tried", trigger="by hand", observing=True)


@dataclass(frozen=True, slots=True, kw_only=True)
class PricePoint:
    """The result at one price: the pods placed, moved and evicted, whether it is proven optimal, and the solve time."""

    price: Price
    placed: int = 0
    moved: int = 0
    evicted: int = 0
    proof: Proof = Proof.NOTHING_BETTER
    seconds: float = 0.0

    @property
    def disruptions(self) -> int:
        """The number of running pods that are moved or evicted."""
        return self.moved + self.evicted


@dataclass(frozen=True, slots=True, kw_only=True)
class RoomDryRun:
    """A dry run for `plan.keepRoom`.

    `now` and `after` are the spare capacity without and with the plan. `moves_left` is how many moves are still
    allowed, and `waits` is why the plan would have to wait, if it would.
    """

    now: KeptRoom
    after: KeptRoom
    computed: ComputedPlan
    moves_left: int
    waits: str | None


@dataclass(frozen=True, slots=True, kw_only=True)
class DryRunner:
    """Computes plans for one snapshot. `solver` is already open and is reused for every solve."""

    snapshot: Snapshot
    policy: Policy
    own_namespace: str
    solver: Solver
    clock: Clock
    seed: int = 1

    def attempt(self, stop: Stop) -> ComputedPlan:
        """Compute a plan at the policy's price.

        If the namespaces in `enforce` allow none, it may be one for all namespaces; `why_observed` then says so.
        """
        first = self._attempt(stop, self.policy, everywhere=not self.policy.moves_pods)
        if first.plan is not None or not self.policy.moves_pods:
            return first
        wider = self._attempt(stop, self.policy, everywhere=True)
        return first if wider.plan is None else wider

    def why_observed(self, computed: ComputedPlan) -> str | None:
        """Return why the list `enforce` would not have this plan carried out, or None."""
        if computed.plan is None or not _is_everywhere(computed):
            return None
        names = unlisted_in(computed.plan, self.policy)
        return describe_unlisted(names) if names else "that needs enrolment to be in force; see `bayplan doctor`"

    def _attempt(self, stop: Stop, policy: Policy, *, everywhere: bool) -> ComputedPlan:
        question = replace(self._question(policy, everywhere=everywhere), purpose=first_turn(PENDING_PODS, policy))
        first = self._solver.compute(question, replace(_TEMPLATE, hold=policy.plan.hold), stop)
        if first.plan is not None or not leaves_unreserved_pods(question.purpose, first):
            return first
        second = self._solver.compute(replace(question, purpose=UNRESERVED_PODS), _TEMPLATE, stop)
        return first if second.plan is None and first.solution is not None else second

    def attempt_room(self, stop: Stop) -> RoomDryRun | None:
        """Compute only the plan that restores the spare capacity of `plan.keepRoom`; return None if that is not set.

        The plan is computed even if recent scheduling activity would make a real run wait.
        """
        if not self.policy.plan.keep_room:
            return None
        question = self._question(self.policy, everywhere=not self.policy.moves_pods)
        question = replace(question, purpose=KEPT_ROOM, only_if_quiet=False)
        computed = self._solver.compute(question, replace(_TEMPLATE, trigger=KEPT_ROOM.name), stop)
        context = question.context
        plan = computed.plan
        now = kept_room(context)
        return RoomDryRun(
            now=now,
            after=now if plan is None else kept_room(context, end_state(plan, context.cluster).cluster.pods.values()),
            computed=computed,
            moves_left=moves_left(context),
            waits=None if plan is None else why_not_quiet(context, now),
        )

    def _question(self, policy: Policy, *, everywhere: bool) -> SolveInput:
        context = preview_context(
            self.snapshot.cluster,
            policy,
            observing=False,  # observed evictions must not count against limits
            records=self.snapshot.records,
            own_namespace=self.own_namespace,
            load=KnownLoad(
                measured=self.snapshot.standings,
                standings=self.snapshot.standings,
                samples=Samples(recent_cpu=assume_steady(self.snapshot.use)),
                tolerances=self.snapshot.tolerances if policy.learns_tolerances else NO_TOLERANCES,
            ),
        )
        context = replace(context, autoscaler_waits=self.snapshot.autoscaler_waits)
        if everywhere:
            context = as_if_listed(replace(context, policy=enforcing_in(policy)))
        measured = LoadMeasurements(standings=self.snapshot.standings, use=self.snapshot.use)
        return SolveInput(context=context, time_limit=policy.plan.time_limit, measured=measured)

    def explain(self, computed: ComputedPlan, stop: Stop) -> PendingExplanation | None:
        """Return why pods stay pending after an attempt. The search takes at most `plan.timeLimit`."""
        return explain(computed, self._solver, stop)

    @property
    def _solver(self) -> PlanSolver:
        return PlanSolver(solver=lambda: self.solver, clock=self.clock, seed=self.seed)

    def curve(self, first: ComputedPlan, stop: Stop) -> Iterator[PricePoint]:
        """Yield the planning result at each standard price.

        `first` is the result at the policy's own price, which is not computed again.
        """
        for price in PRICES:
            if stop.is_set():
                return
            known = price == self.policy.plan.price
            policy = _at_price(self.policy, price)
            yield price_point(first if known else self._attempt(stop, policy, everywhere=_is_everywhere(first)), price)


def _is_everywhere(computed: ComputedPlan) -> bool:
    return computed.question is not None and computed.question.context.observing


def price_point(computed: ComputedPlan, price: Price) -> PricePoint:
    """Summarise a computed plan as a point on the curve of placed pods against disruptions."""
    built = computed.built
    solution = computed.solution
    if built is None or solution is None:
        return PricePoint(price=price)
    counted = tally(built.problem, solution.assignment)
    places = zip(built.problem.items, solution.assignment, strict=True)
    return PricePoint(
        price=price,
        placed=sum(item.node is None and place is not None for item, place in places),
        moved=sum(counted.moved),
        evicted=sum(counted.evicted),
        proof=solution.proof,
        seconds=computed.seconds,
    )


def _at_price(policy: Policy, price: Price) -> Policy:
    return policy.model_copy(update={"plan": policy.plan.model_copy(update={"price": price})})

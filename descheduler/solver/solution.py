"""The solver interface, its options and result, and the objective vector by which plans are compared.

All arithmetic is exact. Every assignment has a vector, even an infeasible one. See docs/design/plans.md.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from fractions import Fraction
from typing import Final, Literal, Protocol

from descheduler.solver.problem import Item, Problem

LARGEST: Final = 2**31 - 1
"""The largest seed that CP-SAT accepts; also serves as an unlimited price."""

Assignment = tuple[int | None, ...]
"""Each item's node, or None if it is unplaced. A `must_leave` item that stays on its node has None."""

Order = Literal["placement-first", "frozen"]


class Proof(StrEnum):
    """Whether an answer improves on doing nothing, and whether it is proven optimal."""

    IMPROVED_PROVEN = "improved-proven"
    IMPROVED = "improved"
    NOTHING_BETTER = "nothing-better"
    """The solver proved that no allowed set of moves helps.

    What to do: Read the pod's Event `NoPlan` for the setting that prevents a plan, or add nodes.
    """
    NOTHING_FOUND = "nothing-found"
    """The solver found no plan within `plan.timeLimit`.

    What to do: Raise that setting, or add nodes.
    """


PROVEN: Final = frozenset({Proof.IMPROVED_PROVEN, Proof.NOTHING_BETTER})
UNPROVEN: Final = {Proof.IMPROVED_PROVEN: Proof.IMPROVED, Proof.NOTHING_BETTER: Proof.NOTHING_FOUND}
"""What each result becomes when its proof no longer holds."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Options:
    """Solver options. `time_limit` is in wall-clock seconds and includes building the model.

    `order` selects how plans are compared (docs/design/plans.md). `evict_for_count` drops the rule that a pod is
    evicted only for a strictly higher tier. `price` is the number of extra disruptions allowed for each extra placed
    pod, or None for no limit. `deterministic` replaces the time limit with a limit in CP-SAT's deterministic time,
    which makes runs reproducible. `start` is an earlier plan to start from; it need not be valid, and a solver may
    ignore it.
    """

    time_limit: float = 10.0
    order: Literal["placement-first", "frozen"] = "placement-first"
    evict_for_count: bool = False
    price: int | None = 8
    seed: int = 1
    workers: int = 2
    deterministic: float | None = None
    start: Assignment | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class ProgressPoint:
    """An intermediate plan: seconds since the start, pods placed by tier, and disruptions."""

    at: float
    placed: tuple[int, ...]
    disruptions: int


@dataclass(frozen=True, slots=True, kw_only=True)
class Solution:
    """The best plan that a solver found.

    `vector` is its objective vector (`V[0]`, `U[0]`, …, `D`), and `baseline` is the vector of the empty plan.

    `bounds` are proven lower bounds on the unplaced pods by tier. `disruptions_bound` is a lower bound on the
    disruptions of plans that place as many pods, or None. `path` lists each improvement, `timings` the seconds by
    stage, `counts` named events (solver statuses, failed checks) and `troubles` error messages.
    """

    assignment: Assignment
    proof: Proof
    solver: str
    vector: Mapping[str, int] = field(default_factory=dict)
    baseline: Mapping[str, int] = field(default_factory=dict)
    bounds: tuple[int, ...] = ()
    disruptions_bound: float | None = None
    path: tuple[ProgressPoint, ...] = ()
    timings: Mapping[str, float] = field(default_factory=dict)
    counts: Mapping[str, int] = field(default_factory=dict)
    troubles: tuple[str, ...] = ()


class Stop(Protocol):
    """A cancellation flag, such as a `threading.Event`."""

    def is_set(self) -> bool: ...


class Solver(Protocol):
    """A placement solver. It never raises for a valid problem, and returns its incumbent when cancelled."""

    @property
    def name(self) -> str:
        """Return the solver's name, as used in policies, plans and metrics."""
        ...

    def solve(self, problem: Problem, options: Options, stop: Stop) -> Solution:
        """Return the best plan found within the options, or the empty plan if none is better."""
        ...


def doing_nothing(problem: Problem) -> Assignment:
    """Return the empty plan: running pods stay on their nodes and pending pods stay pending."""
    return tuple(None if item.must_leave else item.node for item in problem.items)


@dataclass(frozen=True, slots=True, kw_only=True)
class TierCounts:
    """An assignment's pod counts by tier. `weights` is the total weight of the disrupted pods.

    A relief victim counts as `placed` or `unplaced`, like a pending pod. It is never counted as evicted and adds no
    weight, because that would be the same for every plan.
    """

    placed: tuple[int, ...]
    unplaced: tuple[int, ...]
    moved: tuple[int, ...]
    evicted: tuple[int, ...]
    weights: tuple[int, ...]


def tally(problem: Problem, assignment: Assignment) -> TierCounts:
    """Count what happens to the pods of each tier."""
    placed, unplaced, moved, evicted, weights = ([0] * problem.tiers for _ in range(5))
    for item, node in zip(problem.items, assignment, strict=True):
        tier = item.tier
        (unplaced if node is None else placed)[tier] += 1
        if item.must_leave or not disturbed(item, node):
            continue
        (evicted if node is None else moved)[tier] += 1
        weights[tier] += item.weight
    return TierCounts(
        placed=tuple(placed),
        unplaced=tuple(unplaced),
        moved=tuple(moved),
        evicted=tuple(evicted),
        weights=tuple(weights),
    )


def disturbed(item: Item, node: int | None) -> bool:
    """Whether this assignment moves or evicts a running pod. An unplaced relief victim stays where it is."""
    return item.node is not None and effective_node(item, node) != item.node


def effective_node(item: Item, node: int | None) -> int | None:
    """Return the node the pod ends up on, or None. An unplaced relief victim stays where it is."""
    return item.node if node is None and item.must_leave else node


def disruptions(problem: Problem, assignment: Assignment) -> int:
    """Return the number of moved or evicted pods, including relief victims."""
    return sum(disturbed(item, node) for item, node in zip(problem.items, assignment, strict=True))


def vector(problem: Problem, assignment: Assignment, *, order: Order, evict_for_count: bool) -> dict[str, int]:
    """Return a plan's objective vector, with the most important component first.

    The lexicographically smaller of two vectors is the better one.

    `V[t]` and `U[t]` are the evicted and unplaced pods of tier t. The last component, `D`, is the weight of all
    disrupted pods. Under `frozen`, each tier is instead followed by `D[t]`, the disrupted weight of that tier alone.
    """
    counted = tally(problem, assignment)
    named: dict[str, int] = {}
    for tier in range(problem.tiers):
        if not evict_for_count:
            named[f"V[{tier}]"] = counted.evicted[tier]
        named[f"U[{tier}]"] = counted.unplaced[tier]
        if order == "frozen":
            named[f"D[{tier}]"] = counted.weights[tier]
    if order == "placement-first":
        named["D"] = sum(counted.weights)
    return named


def vector_of(problem: Problem, assignment: Assignment, options: Options) -> dict[str, int]:
    """Return a plan's objective vector, with the components that `options` selects."""
    return vector(problem, assignment, order=options.order, evict_for_count=options.evict_for_count)


def smaller(left: Mapping[str, int], right: Mapping[str, int]) -> bool:
    """Whether `left` is better than `right`; both vectors must come from the same problem and order."""
    return tuple(left.values()) < tuple(right.values())


def better(problem: Problem, left: Assignment, right: Assignment, options: Options) -> bool:
    """Whether the first assignment is strictly better than the second."""
    return smaller(vector_of(problem, left, options), vector_of(problem, right, options))


def usage(problem: Problem, assignment: Assignment) -> Fraction:
    """Return cluster usage: the requested share of CPU or memory, whichever is higher.

    Pods that cannot move are included.

    Resources that no node has are left out.
    """
    shares = [_share(problem, assignment, resource) for resource in problem.primary]
    return max(shares, default=Fraction(0))


def _share(problem: Problem, assignment: Assignment, resource: int) -> Fraction:
    capacity = sum(site.allocatable[resource] for site in problem.sites)
    if capacity <= 0:
        return Fraction(0)
    fixed = capacity - sum(site.room[resource] for site in problem.sites)
    asked = sum(
        item.requests[resource]
        for item, node in zip(problem.items, assignment, strict=True)
        if effective_node(item, node) is not None
    )
    return Fraction(fixed + asked, capacity)


_PROOFS: Final = {
    (True, True): Proof.IMPROVED_PROVEN,
    (True, False): Proof.IMPROVED,
    (False, True): Proof.NOTHING_BETTER,
    (False, False): Proof.NOTHING_FOUND,
}


@dataclass(frozen=True, slots=True, kw_only=True)
class SolverReport:
    """What a solver reports besides the assignment."""

    solver: str
    proven: bool = False
    path: tuple[ProgressPoint, ...] = ()
    timings: Mapping[str, float] = field(default_factory=dict)
    counts: Mapping[str, int] = field(default_factory=dict)
    troubles: tuple[str, ...] = ()


def conclude(problem: Problem, assignment: Assignment, options: Options, findings: SolverReport) -> Solution:
    """Build the solution, falling back to the empty plan unless the assignment improves on it.

    A claim of optimality for an assignment worse than the empty plan is ignored.
    """
    nothing = doing_nothing(problem)
    baseline = vector_of(problem, nothing, options)
    reached = vector_of(problem, assignment, options)
    improved = smaller(reached, baseline)
    proven = findings.proven and not smaller(baseline, reached)
    return Solution(
        assignment=assignment if improved else nothing,
        proof=_PROOFS[improved, proven],
        solver=findings.solver,
        vector=reached if improved else baseline,
        baseline=baseline,
        path=findings.path,
        timings=findings.timings,
        counts=findings.counts,
        troubles=findings.troubles,
    )


def point(problem: Problem, assignment: Assignment, *, at: float) -> ProgressPoint:
    """Return a plan's entry for `Solution.path`."""
    return ProgressPoint(
        at=at,
        placed=tally(problem, assignment).placed,
        disruptions=disruptions(problem, assignment),
    )

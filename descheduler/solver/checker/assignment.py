"""The checker's types, and the first check: that an assignment gives each pod an existing node or none."""

from collections.abc import Iterator
from dataclasses import dataclass
from enum import StrEnum

from descheduler.solver import solution
from descheduler.solver.problem import Problem
from descheduler.solver.solution import Assignment, Options


class ViolationKind(StrEnum):
    """The rules that a plan must satisfy."""

    FATE = "fate"
    CAPACITY = "capacity"
    ELIGIBILITY = "eligibility"
    EXCLUSIVE = "exclusive"
    SEPARATION = "separation"
    ATTRACTION = "attraction"
    SPREAD = "spread"
    GANG = "gang"
    BUDGET = "budget"
    EVICTION = "eviction"
    VECTOR = "vector"
    USAGE = "usage"
    STEP = "step"
    NODE = "node"
    MARGIN = "margin"


@dataclass(frozen=True, slots=True, kw_only=True)
class Violation:
    """One violation of a rule: where it occurs, the actual value (`seen`) and the expected one (`allowed`)."""

    rule: ViolationKind
    where: str
    seen: str
    allowed: str

    def __str__(self) -> str:
        return f"{self.rule}: {self.where}: expected {self.allowed}, got {self.seen}"


@dataclass(frozen=True, slots=True, kw_only=True)
class ResolvedAssignment:
    """A problem and an assignment, prepared for the checks.

    `places` is each pod's final node; an unplaced relief victim stays where it is. `comers` are the pods that arrive on
    a new node; kube-scheduler would run its filters only for these pods. `steps` is the order of the disruptions, if
    given.
    """

    problem: Problem
    assignment: Assignment
    options: Options
    steps: tuple[int, ...] | None
    places: tuple[int | None, ...]
    comers: frozenset[int]

    def pod(self, index: int) -> str:
        """Return a pod's key, for messages."""
        return self.problem.items[index].key

    def site(self, index: int) -> str:
        """Return a node's name, for messages."""
        return self.problem.sites[index].name


def resolve_assignment(
    problem: Problem, assignment: Assignment, options: Options, steps: tuple[int, ...] | None
) -> ResolvedAssignment:
    """Work out each pod's final node and which pods arrive on a new node.

    The assignment must have passed `check_assignment`.
    """
    places = tuple(solution.effective_node(item, node) for item, node in zip(problem.items, assignment, strict=True))
    return ResolvedAssignment(
        problem=problem,
        assignment=assignment,
        options=options,
        steps=steps,
        places=places,
        comers=frozenset(
            index for index, place in enumerate(places) if place is not None and place != problem.items[index].node
        ),
    )


def check_assignment(problem: Problem, assignment: Assignment) -> Iterator[Violation]:
    """Yield a violation if the assignment has the wrong length, or else one for each invalid node index."""
    if len(assignment) != len(problem.items):
        yield Violation(
            rule=ViolationKind.FATE,
            where="assignment",
            seen=str(len(assignment)),
            allowed=f"one entry per pod ({len(problem.items)})",
        )
        return
    for item, node in zip(problem.items, assignment, strict=True):
        # A bool is an int to Python, and 1.0 equals 1: both are an external solver's mistake.
        if node is not None and (type(node) is not int or not 0 <= node < len(problem.sites)):
            yield Violation(
                rule=ViolationKind.FATE,
                where=item.key,
                seen=repr(node),
                allowed=f"null or a node index from 0 to {len(problem.sites) - 1}",
            )

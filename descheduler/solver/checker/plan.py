"""The checker's entry point, `check`, and the plan-wide rules: budgets, evictions, gain and step order."""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from typing import Final

from descheduler.solver import solution
from descheduler.solver.checker.assignment import (
    ResolvedAssignment,
    Violation,
    ViolationKind,
    check_assignment,
    resolve_assignment,
)
from descheduler.solver.checker.placement import (
    check_affinity,
    check_anti_affinity,
    check_capacity,
    check_eligibility,
    check_gangs,
    check_host_ports,
    check_spreads,
)
from descheduler.solver.problem import Problem
from descheduler.solver.solution import Assignment, Options, doing_nothing


def check_budgets(judged: ResolvedAssignment) -> Iterator[Violation]:
    """Report the disruption budgets that the plan exceeds. A negative budget counts as zero."""
    items = judged.problem.items
    disturbed = {index for index, node in enumerate(judged.assignment) if solution.disturbed(items[index], node)}
    for budget in judged.problem.budgets:
        yield from _overdrawn(budget.name, len(disturbed.intersection(budget.members)), budget.allowed)
    if judged.problem.max_disruptions is not None:
        yield from _overdrawn("the plan", len(disturbed), judged.problem.max_disruptions)


def _at_most(allowed: int) -> str:
    return f"at most {max(0, allowed)} disruption{'' if allowed == 1 else 's'}"


def _overdrawn(where: str, seen: int, allowed: int) -> Iterator[Violation]:
    if seen > max(0, allowed):
        yield Violation(rule=ViolationKind.BUDGET, where=where, seen=str(seen), allowed=_at_most(allowed))


def check_evictions(judged: ResolvedAssignment) -> Iterator[Violation]:
    """Report each tier from which the plan evicts pods without placing more pods of a higher tier.

    The check is skipped if `evict_for_count` is set.
    """
    if judged.options.evict_for_count:
        return
    planned = solution.tally(judged.problem, judged.assignment)
    today = solution.tally(judged.problem, doing_nothing(judged.problem))
    gaining = False
    for tier in range(judged.problem.tiers):
        if planned.evicted[tier] and not gaining:
            yield Violation(
                rule=ViolationKind.EVICTION,
                where=f"tier {tier}",
                seen=str(planned.evicted[tier]),
                allowed="no evictions unless more pods of a higher tier are placed",
            )
        gaining = gaining or planned.unplaced[tier] < today.unplaced[tier]


def check_gains(judged: ResolvedAssignment) -> Iterator[Violation]:
    """Report a plan that is worse than doing nothing.

    It is worse if its objective vector is larger, or if it lowers cluster usage without placing more pods of a higher
    tier.
    """
    problem = judged.problem
    nothing = doing_nothing(judged.problem)
    planned = solution.vector_of(problem, judged.assignment, judged.options)
    today = solution.vector_of(problem, nothing, judged.options)
    if solution.smaller(today, planned):
        yield Violation(
            rule=ViolationKind.VECTOR, where="the plan", seen=_text(planned), allowed=f"at most {_text(today)}"
        )
    before = solution.usage(problem, nothing)
    after = solution.usage(problem, judged.assignment)
    if after < before and not _excused(judged):
        yield Violation(
            rule=ViolationKind.USAGE,
            where="the cluster",
            seen=f"{float(after):.4%}",
            allowed=f"at least {float(before):.4%} usage unless more pods of a higher tier are placed",
        )


def _excused(judged: ResolvedAssignment) -> bool:
    """Whether the plan places more pods in a tier that is higher than every tier it evicts from."""
    planned = solution.tally(judged.problem, judged.assignment)
    today = solution.tally(judged.problem, doing_nothing(judged.problem))
    losing = next((tier for tier, evicted in enumerate(planned.evicted) if evicted), judged.problem.tiers)
    return any(planned.unplaced[tier] < today.unplaced[tier] for tier in range(losing))


def _text(named: dict[str, int]) -> str:
    return " ".join(f"{name}={value}" for name, value in named.items())


def check_ordering(judged: ResolvedAssignment) -> Iterator[Violation]:
    """Report errors in the order of the plan's steps.

    A step is wrong if it is unplanned, repeated or over a budget. A disruption without a step is also reported.

    Capacity needs no check here: an eviction only frees room, and a moved pod waits until later steps have made room on
    its new node.
    """
    if judged.steps is None:
        return
    items = judged.problem.items
    open_steps = {index for index, node in enumerate(judged.assignment) if solution.disturbed(items[index], node)}
    spent: Counter[int] = Counter()
    for position, step in enumerate(judged.steps):
        where = f"step {position}"
        if step not in open_steps:
            yield _wrong(where, _name(judged, step), "a moved or evicted pod not listed in an earlier step")
            continue
        open_steps.remove(step)
        yield from _overdrawn_at_step(judged, step, where, spent)
    for index in sorted(open_steps):
        yield _wrong(judged.pod(index), "none", "a step that moves or evicts this pod")


def _overdrawn_at_step(judged: ResolvedAssignment, step: int, where: str, spent: Counter[int]) -> Iterator[Violation]:
    # Budgets are keyed by index, because two may have the same name.
    limits = [
        (at, budget.name, budget.allowed) for at, budget in enumerate(judged.problem.budgets) if step in budget.members
    ]
    if judged.problem.max_disruptions is not None:
        limits.append((-1, "the plan", judged.problem.max_disruptions))
    for at, name, allowed in limits:
        spent[at] += 1
        if spent[at] > max(0, allowed):
            yield _wrong(where, f"{spent[at]} with {judged.pod(step)}", f"{_at_most(allowed)} for {name}")


def _name(judged: ResolvedAssignment, step: int) -> str:
    known = 0 <= step < len(judged.problem.items)
    return judged.pod(step) if known else f"pod number {step}"


def _wrong(where: str, seen: str, allowed: str) -> Violation:
    return Violation(rule=ViolationKind.STEP, where=where, seen=seen, allowed=allowed)


_RULES: Final[tuple[Callable[[ResolvedAssignment], Iterator[Violation]], ...]] = (
    check_capacity,
    check_eligibility,
    check_host_ports,
    check_anti_affinity,
    check_affinity,
    check_spreads,
    check_gangs,
    check_budgets,
    check_evictions,
    check_gains,
    check_ordering,
)


def check(
    problem: Problem, assignment: Assignment, options: Options, *, steps: Sequence[int] | None = None
) -> tuple[Violation, ...]:
    """Return all violations of a plan; it is valid if there are none.

    `steps` lists the pods' indices in the order in which they are disrupted. A malformed assignment is not checked
    further.
    """
    unreadable = tuple(check_assignment(problem, assignment))
    if unreadable:
        return unreadable
    judged = resolve_assignment(problem, assignment, options, None if steps is None else tuple(steps))
    return tuple(violation for rule in _RULES for violation in rule(judged))

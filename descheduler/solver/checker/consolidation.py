"""The check of a consolidation: whole nodes, budgets, every step, and the cluster once the emptied nodes are gone."""

import math
from collections import Counter
from collections.abc import Iterator, Sequence
from fractions import Fraction

from descheduler.solver.checker.assignment import Violation, ViolationKind
from descheduler.solver.checker.steps import Replay, least_count
from descheduler.solver.consolidation.problem import ConsolidationProblem, Margin, Move
from descheduler.solver.problem import Problem, Spread


def check_consolidation(
    consolidation: ConsolidationProblem, nodes: Sequence[int], moves: Sequence[Move]
) -> tuple[Violation, ...]:
    """Return all violations of a plan that empties `nodes` by `moves`, in this order. Doing nothing is valid."""
    problem = consolidation.problem
    malformed = tuple(_check_indices(consolidation, nodes, moves))
    if malformed or not (nodes or moves):
        return malformed
    emptied = frozenset(nodes)
    moved = frozenset(move.item for move in moves)
    replay = Replay(problem, moved)
    matched = [(term, pod) for term in problem.attractions for pod in set(term.carriers) if replay.has_match(term, pod)]
    skews = [_skew(spread, replay, replay.set_of(spread.least_over)) for spread in problem.spreads]
    found = [*_check_nodes(consolidation, emptied, moves), *_check_budgets(problem, moved)]
    for move in moves:
        found += replay.move(move.item, move.site)
    found += (
        _violation(ViolationKind.ATTRACTION, f"{term.name}: {problem.items[pod].key}", "it to keep a match", "none")
        for term, pod in matched
        if not replay.has_match(term, pod)
    )
    return (*found, *_check_spreads(replay, emptied, skews), *_check_margins(consolidation, replay, emptied))


def _violation(rule: ViolationKind, where: str, allowed: str, seen: object) -> Violation:
    return Violation(rule=rule, where=where, seen=str(seen), allowed=allowed)


def _check_indices(
    consolidation: ConsolidationProblem, nodes: Sequence[int], moves: Sequence[Move]
) -> Iterator[Violation]:
    problem = consolidation.problem
    for node, times in Counter(nodes).items():
        if node not in consolidation.weights or times > 1:
            yield _violation(ViolationKind.NODE, "the plan", "nodes that may be emptied, each once", f"node {node}")
    seen: set[int] = set()
    for at, (pod, node, _) in enumerate(moves):
        if not (0 <= pod < len(problem.items) and 0 <= node < len(problem.sites)):
            yield _violation(ViolationKind.STEP, f"step {at}", "a known pod and node", f"pod {pod} and node {node}")
        elif pod in seen or node == problem.items[pod].node:
            yield _violation(ViolationKind.STEP, f"step {at}", "one move to another node", problem.items[pod].key)
        seen.add(pod)


def _check_nodes(
    consolidation: ConsolidationProblem, emptied: frozenset[int], moves: Sequence[Move]
) -> Iterator[Violation]:
    """Report nodes that are emptied only in part or receive pods, and other nodes that give up too many pods."""
    problem = consolidation.problem
    if consolidation.max_nodes is not None and len(emptied) > consolidation.max_nodes:
        yield _violation(ViolationKind.NODE, "the plan", f"at most {consolidation.max_nodes} nodes", len(emptied))
    pods = Counter(item.node for item in problem.items)
    departures = Counter(problem.items[move.item].node for move in moves)
    arrivals = Counter(move.site for move in moves)
    for node, site in enumerate(problem.sites):
        if node in emptied and departures[node] < pods[node]:
            yield _violation(ViolationKind.NODE, site.name, f"all {pods[node]} pods to leave", departures[node])
        if node not in emptied and departures[node] > (most := consolidation.most_departures(node)):
            yield _violation(ViolationKind.NODE, site.name, f"at most {most} pods to leave", departures[node])
        if arrivals[node] and (node in emptied or node in consolidation.closed):
            yield _violation(ViolationKind.NODE, site.name, "no pods to arrive on a closed node", arrivals[node])


def _check_budgets(problem: Problem, moved: frozenset[int]) -> Iterator[Violation]:
    spent = [(budget.name, len(moved.intersection(budget.members)), budget.allowed) for budget in problem.budgets]
    if problem.max_disruptions is not None:
        spent.append(("the plan", len(moved), problem.max_disruptions))
    for name, moves, allowed in spent:
        if moves > max(0, allowed):
            yield _violation(ViolationKind.BUDGET, name, f"at most {max(0, allowed)} moves", moves)


def _skew(spread: Spread, replay: Replay, domains: frozenset[int]) -> int:
    if not domains:
        return 0
    counts = replay.spread_counts(spread)
    most = max((pods for domain, pods in counts.items() if domain in domains), default=0)
    return most - least_count(spread, counts, domains)


def _check_spreads(replay: Replay, emptied: frozenset[int], skews: list[int]) -> Iterator[Violation]:
    """Report spread constraints that hold less well without the emptied nodes than they do today."""
    remaining: dict[tuple[int, frozenset[int]], frozenset[int]] = {}  # thousands of constraints share their domains
    for spread, before in zip(replay.problem.spreads, skews, strict=True):
        today = replay.set_of(spread.least_over)
        if (key := (id(spread.domains), today)) not in remaining:
            kept = {domain for node, domain in enumerate(spread.domains) if node not in emptied}
            remaining[key] = today - ({spread.domains[node] for node in emptied} - kept)
        domains = remaining[key]
        if len(domains) < spread.min_domains <= len(today):
            yield _violation(ViolationKind.SPREAD, spread.name, f"{spread.min_domains} domains to remain", len(domains))
        skew = _skew(spread, replay, domains)
        allowed = max(spread.max_skew, before)
        if skew > allowed:
            yield _violation(ViolationKind.SPREAD, spread.name, f"a final skew of at most {allowed}", skew)


def _check_margins(consolidation: ConsolidationProblem, replay: Replay, emptied: frozenset[int]) -> Iterator[Violation]:
    """Report margins that the plan takes from and leaves too small."""
    problem = consolidation.problem
    for margin in consolidation.margins:
        after = _spare(problem, margin, replay.free, set(margin.sites) - emptied)
        if after < 0 and after < _spare(problem, margin, replay.free_today, set(margin.sites)):
            allowed = f"{float(margin.share):.0%} to stay unrequested"
            yield _violation(
                ViolationKind.MARGIN, problem.resources[margin.resource], allowed, f"{math.ceil(-after)} too little"
            )


def _spare(problem: Problem, margin: Margin, free: list[list[int]], sites: set[int]) -> Fraction:
    """Return by how much the free room of these nodes exceeds a margin."""
    needed = margin.share * sum(problem.sites[node].allocatable[margin.resource] for node in sites)
    return margin.credit + sum(free[node][margin.resource] for node in sites) - needed

"""Structural validation of a problem and its options: indices, lengths and ranges.

Problems built from a cluster are well-formed by construction. These checks keep files and snapshots with absurd
quantities from reaching a solver.
"""

import itertools
import math
from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from descheduler.solver.problem import Item, Problem, Spread
from descheduler.solver.solution import LARGEST, Options

_MOST: Final = 2**63 - 1  # Kubernetes keeps quantities in 64 bits; a request beyond that fits nowhere
_MOST_PODS: Final = 2**31 - 1  # Kubernetes keeps a skew in 32 bits; rows of several such numbers fit into 64
_HEAVIEST: Final = 2**40  # keeps penalised sums over 100,000 pods within 64 bits

_Fault = tuple[str, object, str]


def all_faults(problem: Problem, options: Options) -> tuple[str, ...]:
    return (*faults(problem), *option_faults(options), *_start_faults(problem, options))


def _start_faults(problem: Problem, options: Options) -> Iterator[str]:
    if options.start is None:
        return
    if len(options.start) != len(problem.items):
        yield f"options.start: expected one entry per pod ({len(problem.items)}), got {len(options.start)}"
    for at, node in enumerate(options.start):
        if node is not None and not 0 <= node < len(problem.sites):
            yield f"options.start[{at}]: expected {_below(problem.sites)}, got {node}"


def faults(problem: Problem) -> tuple[str, ...]:
    """Return every error in a problem, each with its path, the expected value and the actual one."""
    return tuple(
        f"problem.{path}: expected {allowed}, got {seen}"
        for part in (_heads, _sites, _items, _eligibility, _groups, _domains, _spreads, _gangs)
        for path, seen, allowed in part(problem)
    )


def option_faults(options: Options) -> tuple[str, ...]:
    """Return every error in the options, each with its path, the expected value and the actual one."""
    return tuple(f"options.{path}: expected {allowed}, got {seen}" for path, seen, allowed in _options(options))


def _options(options: Options) -> Iterator[_Fault]:
    for label, limit in (("time_limit", options.time_limit), ("deterministic", options.deterministic)):
        if limit is not None and not (math.isfinite(limit) and limit >= 0):
            yield label, limit, "a finite number of 0 or more"
    for label, number in (("price", options.price), ("seed", options.seed)):
        if number is not None and not 0 <= number <= LARGEST:
            yield label, number, f"0 to {LARGEST}"
    if options.workers < 1:
        yield "workers", options.workers, "1 or more"


def _heads(problem: Problem) -> Iterator[_Fault]:
    if problem.tiers < 0:
        yield "tiers", problem.tiers, "0 or more"
    for at, resource in enumerate(problem.primary):
        if not 0 <= resource < len(problem.resources):
            yield f"primary[{at}]", resource, _below(problem.resources)
    yield from _repeated("items", "key", [item.key for item in problem.items])
    yield from _repeated("sites", "name", [site.name for site in problem.sites])


def _repeated(path: str, label: str, names: Sequence[str]) -> Iterator[_Fault]:
    seen: set[str] = set()
    for at, name in enumerate(names):
        if name in seen:
            yield f"{path}[{at}].{label}", f"{name!r} again", "a unique value"
        seen.add(name)


def _sites(problem: Problem) -> Iterator[_Fault]:
    for at, site in enumerate(problem.sites):
        for label, amounts in (("room", site.room), ("allocatable", site.allocatable)):
            if len(amounts) != len(problem.resources):
                yield f"sites[{at}].{label}", len(amounts), f"one amount per resource ({len(problem.resources)})"
            for resource, amount in enumerate(amounts):
                if abs(amount) > _MOST:
                    yield f"sites[{at}].{label}[{resource}]", amount, f"-{_MOST} to {_MOST}"


def _items(problem: Problem) -> Iterator[_Fault]:
    for at, item in enumerate(problem.items):
        for label, seen, allowed in _item(problem, item):
            yield f"items[{at}].{label}", seen, allowed


def _item(problem: Problem, item: Item) -> Iterator[_Fault]:
    if len(item.requests) != len(problem.resources):
        yield "requests", len(item.requests), f"one amount per resource ({len(problem.resources)})"
    for at, amount in enumerate(item.requests):
        if not 0 <= amount <= _MOST:
            yield f"requests[{at}]", amount, f"0 to {_MOST}"
    if not 0 <= item.tier < problem.tiers:
        yield "tier", item.tier, f"0 to {problem.tiers - 1}"
    if not 0 <= item.eligible < len(problem.eligibility):
        yield "eligible", item.eligible, _below(problem.eligibility)
    if item.node is not None and not 0 <= item.node < len(problem.sites):
        yield "node", item.node, f"null or {_below(problem.sites)}"
    if not 1 <= item.weight <= _HEAVIEST:
        yield "weight", item.weight, f"1 to {_HEAVIEST}"
    if not math.isfinite(item.keep_first):
        yield "keep_first", item.keep_first, "a finite number"


def _eligibility(problem: Problem) -> Iterator[_Fault]:
    for at, nodes in enumerate(problem.eligibility):
        yield from _indices(f"eligibility[{at}]", nodes, problem.sites)
        if any(left >= right for left, right in itertools.pairwise(nodes)):
            yield f"eligibility[{at}]", "unsorted or repeated indices", "unique node indices in ascending order"


def _groups(problem: Problem) -> Iterator[_Fault]:
    named: list[tuple[str, Iterable[int]]] = []
    named += [(f"budgets[{at}].members", budget.members) for at, budget in enumerate(problem.budgets)]
    named += [(f"exclusives[{at}].members", conflict.members) for at, conflict in enumerate(problem.exclusives)]
    for at, apart in enumerate(problem.separations):
        named += [(f"separations[{at}].carriers", apart.carriers), (f"separations[{at}].others", apart.others)]
    for at, near in enumerate(problem.attractions):
        named += [(f"attractions[{at}].carriers", near.carriers), (f"attractions[{at}].matching", near.matching)]
    for at, even in enumerate(problem.spreads):
        named += [(f"spreads[{at}].carriers", even.carriers), (f"spreads[{at}].counted", even.counted)]
    named += [(f"gangs[{at}].members", gang.members) for at, gang in enumerate(problem.gangs)]
    for path, members in named:
        yield from _indices(path, members, problem.items)


def _domains(problem: Problem) -> Iterator[_Fault]:
    named = [(f"separations[{at}].domains", separation.domains) for at, separation in enumerate(problem.separations)]
    named += [(f"attractions[{at}].domains", attraction.domains) for at, attraction in enumerate(problem.attractions)]
    named += [(f"spreads[{at}].domains", spread.domains) for at, spread in enumerate(problem.spreads)]
    for path, domains in named:
        if len(domains) != len(problem.sites):
            yield path, len(domains), f"one domain per node ({len(problem.sites)})"


def _spreads(problem: Problem) -> Iterator[_Fault]:
    for at, spread in enumerate(problem.spreads):
        for label, seen, allowed in _spread(spread):
            yield f"spreads[{at}].{label}", seen, allowed


def _spread(spread: Spread) -> Iterator[_Fault]:
    if not 1 <= spread.max_skew <= _MOST_PODS:
        yield "max_skew", spread.max_skew, f"1 to {_MOST_PODS}"
    for at, (domain, pods) in enumerate(spread.fixed):
        if domain < 0 or not 0 <= pods <= _MOST_PODS:
            yield f"fixed[{at}]", [domain, pods], f"a non-negative domain index and 0 to {_MOST_PODS} pods"


def _gangs(problem: Problem) -> Iterator[_Fault]:
    for at, gang in enumerate(problem.gangs):
        if not 1 <= gang.least <= len(gang.members):
            yield f"gangs[{at}].least", gang.least, f"1 to {len(gang.members)} (the number of members)"


def _indices(path: str, indices: Iterable[int], of: Sequence[object]) -> Iterator[_Fault]:
    for at, index in enumerate(indices):
        if not 0 <= index < len(of):
            yield f"{path}[{at}]", index, _below(of)


def _below(of: Sequence[object]) -> str:
    return f"0 to {len(of) - 1}" if of else "no index (the list is empty)"

"""Tiny random consolidation problems, and their optimum by trying every sequence of moves.

The rules are written out once more, pod by pod, so that they share nothing with the checker or the search.
"""

import itertools
import random
from fractions import Fraction

from descheduler.solver.consolidation.problem import ConsolidationProblem, Margin
from descheduler.solver.problem import Budget, HostPortConflict, PodAffinity, PodAntiAffinity, Spread
from tests.descheduler.solver.builders import make_item, make_problem, make_site


def random_problem(seed, *, pods=6, nodes=4):
    chance = random.Random(seed)
    hosts, indices = tuple(range(chance.randint(3, nodes))), range(chance.randint(3, pods))
    zones = tuple(chance.choice([0, 0, 0, 1, 1, 1, 2, -1]) for _ in hosts)
    sizes = [(chance.randint(1, 6), chance.randint(0, 4), 1) for _ in range(3)]
    items = [
        make_item(
            f"p{pod}",
            requests=chance.choice(sizes),
            node=chance.choice(hosts),
            eligible=int(chance.random() < 0.2),
            weight=chance.choice([1, 1, 1, 3]),
        )
        for pod in indices
    ]
    sites = []
    for node in hosts:
        shape = (chance.choice([8, 10, 14]), chance.choice([6, 10]), 5)
        room = (shape[0] - chance.choice([0, 0, 1]), *shape[1:])
        sites.append(make_site(f"n{node}", room=room, allocatable=shape, accepts=chance.random() < 0.93))

    def some(of, least=1):
        return tuple(sorted(chance.sample(of, chance.randint(least, min(4, len(of))))))

    def maybe(make, odds=0.25):
        return (make(some(indices, 2), chance.choice([hosts, zones])),) if chance.random() < odds else ()

    def partner(group):
        return chance.choice([group, group, some(indices)])

    problem = make_problem(
        items,
        sites,
        eligibility=(hosts, some(hosts)),
        budgets=maybe(lambda group, _: Budget(name="pdb", members=group, allowed=chance.randint(0, 2))),
        exclusives=maybe(lambda group, _: HostPortConflict(name="port", members=group), 0.1),
        separations=maybe(
            lambda group, by: PodAntiAffinity(name="apart", carriers=group, others=partner(group), domains=by)
        ),
        attractions=maybe(
            lambda group, by: PodAffinity(
                name="near",
                carriers=group,
                matching=partner(group),
                domains=by,
                fixed=chance.choice([(), (), (1,)]),
                first_exempt=True,
            )
        ),
        spreads=maybe(
            lambda group, by: Spread(
                name="even",
                carriers=group,
                counted=partner(group),
                domains=by,
                least_over=tuple(sorted(set(by) - {-1})),
                max_skew=chance.randint(1, 2),
                min_domains=chance.choice([1, 1, 2, 3]),
                fixed=chance.choice([(), ((0, 1),)]) if 0 in by else (),
            ),
            0.35,
        ),
        max_disruptions=chance.choice([None] * 6 + [2]),
    )
    weights = {node: chance.choice([1, 1, 2, 5]) for node in hosts if chance.random() < 0.85}
    return ConsolidationProblem(
        problem=problem,
        weights=weights,
        closed=frozenset(node for node in weights if chance.random() < 0.1),
        margins=maybe(
            lambda *_: Margin(
                resource=0, share=Fraction(1, chance.choice([4, 10])), sites=chance.choice([hosts, some(hosts)])
            ),
            0.4,
        ),
        max_nodes=chance.choice([None, None, None, 1]),
        max_departures=chance.choice([0, 1, 3, 3]),
    )


def free(problem, places, node, resource):
    there = (item.requests[resource] for item, place in zip(problem.items, places, strict=True) if place == node)
    return problem.sites[node].room[resource] - sum(there)


def beside(places, pod, others, domains):
    """Return the other pods in this pod's domain."""
    domain = domains[places[pod]]
    return [other for other in others if other != pod and domain >= 0 and domains[places[other]] == domain]


def has_match(term, places, pod):
    return bool(beside(places, pod, term.matching, term.domains)) or term.domains[places[pod]] in term.fixed


def skews(spread, places, domains):
    """Return by how much each of these domains exceeds the global minimum."""
    counts = {
        domain: dict(spread.fixed).get(domain, 0) + sum(spread.domains[places[pod]] == domain for pod in spread.counted)
        for domain in domains
    }
    least = min(counts.values()) if len(counts) >= spread.min_domains else 0
    return {domain: count - least for domain, count in counts.items()}


def may_arrive(problem, places, pod):
    """Whether a pod may be where it has just arrived."""
    node, home = places[pod], [item.node for item in problem.items]
    return (
        problem.sites[node].accepts
        and node in problem.eligibility[problem.items[pod].eligible]
        and all(free(problem, each, node, resource) >= 0 for each in (home, places) for resource in range(3))
        and not any(
            pod in port.members and beside(places, pod, port.members, range(len(problem.sites)))
            for port in problem.exclusives
        )
        and not any(
            pod in mine and beside(places, pod, theirs, term.domains)
            for term in problem.separations
            for mine, theirs in ((term.carriers, term.others), (term.others, term.carriers))
        )
        and all(
            has_match(term, places, pod)
            or (
                not term.fixed
                and term.domains[node] >= 0
                and [other for other in term.matching if term.domains[places[other]] >= 0] == [pod]
            )
            for term in problem.attractions
            if pod in term.carriers
        )
        and all(
            skews(spread, places, spread.least_over).get(spread.domains[node], 99) <= spread.max_skew
            for spread in problem.spreads
            if pod in spread.carriers
        )
    )


def may_end(consolidation, places, nodes):
    """Whether a plan may end with the pods in these places and these nodes gone."""
    problem = consolidation.problem
    home = [item.node for item in problem.items]
    moved = [pod for pod, place in enumerate(places) if place != home[pod]]
    staying = set(range(len(problem.sites))) - set(nodes)

    def spare(margin, places, sites):
        return sum(free(problem, places, node, 0) - margin.share * problem.sites[node].allocatable[0] for node in sites)

    def spread_holds(spread):
        left = {spread.domains[node] for node in staying} - {-1}
        allowed = max([spread.max_skew, *skews(spread, home, spread.least_over).values()])
        enough = len(left) >= spread.min_domains or len(spread.least_over) < spread.min_domains
        return enough and max(skews(spread, places, left).values(), default=0) <= allowed

    return (
        set(places) <= staying
        and not any(places[pod] in consolidation.closed for pod in moved)
        and len(nodes) <= (consolidation.max_nodes or 99)
        and len(moved) <= (problem.max_disruptions or 99)
        and all(sum(home[pod] == node for pod in moved) <= consolidation.max_departures for node in staying)
        and all(len(set(budget.members) & set(moved)) <= budget.allowed for budget in problem.budgets)
        and all(
            has_match(term, places, pod) >= has_match(term, home, pod)
            for term in problem.attractions
            for pod in term.carriers
        )
        and all(map(spread_holds, problem.spreads))
        and all(
            spare(margin, places, staying & set(margin.sites)) >= min(0, spare(margin, home, margin.sites))
            for margin in consolidation.margins
        )
    )


def valid_scores(consolidation):
    """Return (closed nodes, weight, -cost, nodes) of every valid plan."""
    problem = consolidation.problem
    home = tuple(item.node for item in problem.items)
    reached, seen, scores = [home], {home}, set()
    for places in reached:
        for pod, node in itertools.product(range(len(home)), range(len(problem.sites))):
            after = (*places[:pod], node, *places[pod + 1 :])
            if places[pod] == home[pod] and after not in seen and may_arrive(problem, after, pod):
                seen.add(after)
                reached.append(after)
        cost = sum(item.weight for item, place in zip(problem.items, places, strict=True) if place != item.node)
        empty = [node for node in consolidation.weights if node not in places]
        for nodes in (nodes for count in range(len(empty) + 1) for nodes in itertools.combinations(empty, count)):
            if may_end(consolidation, places, nodes):
                weight = sum(consolidation.weights[node] for node in nodes)
                scores.add((len(consolidation.closed.intersection(nodes)), weight, -cost, len(nodes)))
    return scores

"""Consolidation problems written as the sizes of the pods on each node."""

import threading

from descheduler.solver.consolidation.problem import ConsolidationProblem
from descheduler.solver.consolidation.solving import consolidate
from descheduler.solver.solution import Options
from tests.descheduler.solver.builders import make_item, make_problem, make_site


def cluster(*nodes, room=10, weights=None, sites=None, constraints=None, **settings):
    """Return nodes with pods of these sizes, numbered in order. `sites` changes nodes by number."""
    made = [make_site(f"n{at}", **{"room": (room, 100, 110), **(sites or {}).get(at, {})}) for at in range(len(nodes))]
    pods = [(node, size) for node, sizes in enumerate(nodes) for size in sizes]
    items = [make_item(f"p{at}", node=node, requests=(size, 1, 1)) for at, (node, size) in enumerate(pods)]
    return ConsolidationProblem(
        problem=make_problem(items, made, **(constraints or {})),
        weights=dict.fromkeys(range(len(nodes)), 1) if weights is None else weights,
        **settings,
    )


def solve(consolidation, **options):
    """Return the checked answer. The limit is in counted work, so no test depends on the machine."""
    answer = consolidate(consolidation, Options(**{"deterministic": 5.0, **options}), threading.Event())
    assert answer.troubles == ()
    assert sorted([*answer.nodes, *answer.obstacles]) == sorted(consolidation.weights)
    return answer

"""Narrows a problem whose solution would free a node for a competing pod.

Only a solution shows how much room it frees.
"""

from collections.abc import Iterable
from dataclasses import replace

import numpy as np

from descheduler.plans.problem.builder import BuiltProblem
from descheduler.plans.problem.shortlist import nodes_barred_to
from policies.plans.competing_pods import Contest, are_alike, queue_order
from policies.values.pods import Pod


def without_contests(built: BuiltProblem, contests: Iterable[Contest]) -> BuiltProblem:
    """Return the problem in which no pod may go where it would lose to these rivals. They may get a plan instead."""
    items = list(built.problem.items)
    eligibility = list(built.problem.eligibility)
    lost = dict(built.contested)
    pending = [(at, pod) for at, pod in enumerate(built.pods) if pod.node is None]
    for contest in contests:
        rival = contest.rival
        barred = nodes_barred_to(rival, built.context.new_occupancy())
        open_to_rival = set(np.flatnonzero(~barred).tolist())
        for at, pod in pending:
            covers = not rival.requests.lacking(pod.requests)  # any room for this pod would do for the rival
            if pod.uid == contest.pod.uid or are_alike(pod, contest.pod):
                closed = {built.nodes.index(contest.node), *(open_to_rival if covers else ())}
            elif covers and _is_behind(pod, rival):
                closed = open_to_rival
            else:
                continue
            if shared := closed.intersection(sites := eligibility[items[at].eligible]):
                if (left := tuple(site for site in sites if site not in closed)) not in eligibility:
                    eligibility.append(left)
                items[at] = replace(items[at], eligible=eligibility.index(left))
                node = contest.node if built.nodes.index(contest.node) in shared else built.nodes[min(shared)]
                lost[pod.uid] = replace(contest, pod=pod, node=node).refusal
    problem = replace(built.problem, items=tuple(items), eligibility=tuple(eligibility))
    return replace(built, problem=problem, contested=lost)


def _is_behind(pod: Pod, rival: Pod) -> bool:
    return queue_order(rival) < queue_order(pod) and not are_alike(pod, rival)

"""Searches for a consolidation without asking the API server about every workload that could only move by a surge."""

from collections.abc import Callable
from dataclasses import replace

from descheduler.consolidation.survey import ConsolidationInput
from policies.values.consolidation import Consolidation
from policies.values.pods import Pod


def find_checking_surges_last(
    question: ConsolidationInput, find: Callable[[ConsolidationInput], Consolidation]
) -> Consolidation:
    """Search as if nothing kept a pod from surging, then check the pods that the answer surges.

    A check takes several requests, and obstacles are rare. They tend to affect a whole namespace, so after finding one
    the search is repeated with all of that namespace checked, and after finding another with everything checked.
    """
    context = question.context
    namespaces = set[str]()

    def obstacle(pod: Pod) -> str | None:
        return context.surge_obstacle(pod) if pod.namespace in namespaces else None

    for _ in range(2):
        answer = find(replace(question, context=replace(context, surge_obstacle=obstacle)))
        surged = (context.cluster.pods[move.uid] for move in answer.moves if move.surge_only)
        blocked = {pod.namespace for pod in surged if context.surge_obstacle(pod) is not None}
        if not blocked:
            return answer
        namespaces |= blocked
    return find(question)

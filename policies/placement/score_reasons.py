"""Says in a few words why a node has lost points for a pod, for `/explain` and `bayplan explain`."""

from collections.abc import Sequence
from typing import Final

import numpy as np
from numpy.typing import NDArray

from policies.buoyancy.node_scores import HIGHEST_SCORE
from policies.buoyancy.ranking import RiskRanking
from policies.buoyancy.risk_scores import Danger, scores_by_risk
from policies.placement.filter import PlacementView
from policies.placement.prioritize import lacks_overloaded_node
from policies.placement.siblings import siblings_to_avoid, spread_among
from policies.values.pods import Pod

_DANGERS: Final = {
    Danger.MISSED_OBJECTIVE: "the pod would miss its objective here",
    Danger.EXPECTED_OVERLOAD: "it would be overloaded with the pod",
    Danger.PRESENT_OVERLOAD: "it is overloaded",
    Danger.OUT_OF_MEMORY: "it would be short of memory with the pod",
}


def explain_scores(pod: Pod, names: Sequence[str], view: PlacementView) -> dict[str, str]:
    """Return the reason for each of the candidate nodes that scores below the best, if nodes are scored by risk."""
    ranking = view.ratings.ranking
    if ranking is None or not names or view.scope.exemption(pod) is not None:
        return {}
    rows = ranking.rows_of(names)
    risks = ranking.risks(pod, rows)
    spread = spread_among(pod, siblings_to_avoid(pod, view.siblings_of), ranking, rows)
    scores = scores_by_risk(risks, lambda: spread, filtered_out=lacks_overloaded_node(rows, ranking, view.ratings))
    best = int(scores.argmax())

    def reason_at(at: int) -> str:
        is_at_risk = risks.danger[at] or risks.cost[at]
        if is_at_risk and not ranking.describe(names[at]):
            return "it is not fully measured, so it counts as no better than the median node"
        if risks.danger[at] > risks.danger.min():
            return _DANGERS[Danger(risks.danger[at])]
        if spread.on_node[at] > spread.on_node[best] or spread.in_zone[at] > spread.in_zone[best]:
            return "other nodes keep the replicas further apart"
        if risks.cost[at] > risks.cost[best]:
            return _cost_reason(pod, ranking, rows[[at, best]], difference=risks.cost[at] - risks.cost[best])
        is_less_preferred = spread.avoided[at] or spread.node_preference[at] < spread.node_preference[best]
        if spread.in_flight and not is_less_preferred:
            return "it may lack room for the other pods that are being scheduled"
        return "the pod prefers other nodes"

    return {name: reason_at(at) for at, name in enumerate(names) if scores[at] < HIGHEST_SCORE}


def _cost_reason(pod: Pod, ranking: RiskRanking, rows: NDArray[np.intp], *, difference: float) -> str:
    """Return the main reason why the first of two nodes costs more than the second."""
    if ranking.bottleneck and ranking.mix_costs(pod, rows)[0] > difference / 2:
        return f"other nodes balance CPU and {ranking.bottleneck.resource} better with the pod"
    return "it would be near overload, or near the load that a service tolerates"

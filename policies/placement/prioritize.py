"""The prioritize decision: a score for each node that has passed the filter.

The first of these cases that applies gives the scores:

1. A pod that is exempt from Bayplan gets 0 on every node.
2. While consolidation is enforced, a pod that can never move gets the best score on a node that is pinned anyway.
3. With `plan.consolidation.pack`, a pod gets the best score on the fullest node that its peak allows.
4. If the policy ranks nodes by risk, as `recommended-v2` does, only nodes at risk lose points.
5. Otherwise a node gets its buoyancy score, as in the paper.
"""

from collections import Counter
from collections.abc import Collection, Iterable
from typing import Final

from policies.buoyancy.node_scores import HIGHEST_SCORE, median_of_counts
from policies.buoyancy.ranking import Ratings, RiskRanking
from policies.buoyancy.risk_scores import Counts, Scores, Spread, scores_by_risk
from policies.placement.filter import PlacementView, special_nodes
from policies.placement.immovable_pods import CHOSEN_SCORE, choose_pinned_node
from policies.placement.packing import choose_fullest_row
from policies.placement.siblings import SiblingsOf, siblings_to_avoid, spread_among
from policies.values.pods import Pod

# An equal score for every node changes no ranking, and 0 adds nothing to the in-tree scores.
NOTHING: Final = 0


def decide_prioritize(pod: Pod, names: Collection[str], view: PlacementView) -> list[int]:
    """Return a score for each node, in request order: from 0 to 4, or 5 for a node that consolidation chooses."""
    if view.scope.exemption(pod) is not None:
        return [NOTHING] * len(names)
    chosen = pinned_node_for(pod, names, view) or fullest_node_for(pod, names, view)
    if chosen is not None:
        return _scores_favouring(chosen, names, view.ratings)
    ranking = view.ratings.ranking
    if ranking is None:
        return _buoyancy_scores(names, view.ratings)
    scores = ranked_scores(pod, ranking.rows_of(names), ranking, ratings=view.ratings, siblings_of=view.siblings_of)
    return list(scores.tolist())


def pinned_node_for(pod: Pod, names: Collection[str], view: PlacementView) -> str | None:
    """Return the pinned node that a pod should join because it can never move, or None.

    It is never a node that a plan, a reservation or kept room has a claim on, even if the filter passed it. Pods of a
    workload that a rule has just moved, as one may despite `plan.maxGrace`, go where the load is least.
    """
    if view.gathering is None or view.scope.exemption(pod) is not None or pod.nominated_node or view.steered:
        return None
    claimed = special_nodes(pod, view)
    if claimed is None:  # the filter may treat any node specially for this pod, so favour none
        return None
    return choose_pinned_node(pod, names, view.gathering, view.ratings, avoid=claimed)


def fullest_node_for(pod: Pod, names: Collection[str], view: PlacementView) -> str | None:
    """Return the node that a pod is packed on, or None. It is never one that something else has a claim on."""
    ranking = view.ratings.ranking
    if view.packing is None or ranking is None or view.scope.exemption(pod) is not None or pod.nominated_node:
        return None
    claimed = special_nodes(pod, view)
    if claimed is None:  # the filter may treat any node specially for this pod, so favour none
        return None
    return choose_fullest_row(pod, ranking.rows_of(names), view.packing, view.ratings, avoid=claimed)


def ranked_scores(pod: Pod, rows: Counts, ranking: RiskRanking, *, ratings: Ratings, siblings_of: SiblingsOf) -> Scores:
    """Return the pod's score by risk for each of the nodes, which are given as rows of the ranking."""

    def find_spread() -> Spread:
        return spread_among(pod, siblings_to_avoid(pod, siblings_of), ranking, rows)

    filtered_out = lacks_overloaded_node(rows, ranking, ratings)
    return scores_by_risk(ranking.risks(pod, rows), find_spread, filtered_out=filtered_out)


def lacks_overloaded_node(rows: Counts, ranking: RiskRanking, ratings: Ratings) -> bool:
    """Return whether some overloaded node is no candidate, so that the filter may have refused it."""
    return bool(ratings.below) and ranking.count_overloaded(rows) < len(ratings.below)


def _scores_favouring(chosen: str, names: Collection[str], ratings: Ratings) -> list[int]:
    # kube-scheduler may still prefer another node. The others get 1, or 0 if overloaded, so that it avoids those.
    return [CHOSEN_SCORE if name == chosen else int(name not in ratings.below) for name in names]


def _buoyancy_scores(names: Collection[str], ratings: Ratings) -> list[int]:
    scores = [*map(ratings.scores.get, names)]
    if None not in scores:
        return scores  # type: ignore[return-value]  # no None is left; a copy would double the cost
    # Some nodes are not fully measured. Missing metrics must neither favour nor penalise a node, so these get the
    # median score of the other nodes in the request.
    median = neutral(scores)
    return [
        unrated_score(name, median, ratings) if score is None else score
        for name, score in zip(names, scores, strict=True)
    ]


def unrated_score(node: str, middle: int, ratings: Ratings) -> int:
    """Return the score of a node that is not fully measured: neutral, or lower if its known values are worse."""
    return min(middle, ratings.capped.get(node, middle))


def neutral(scores: Iterable[int | None]) -> int:
    """Return the lower median of the scores, ignoring None (not fully measured); 0 if there are none."""
    counts = Counter(scores)
    return median_of_counts([counts[score] for score in range(HIGHEST_SCORE + 1)])

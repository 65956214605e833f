"""The prioritize decision: a measured node gets its buoyancy score or its rank, any other a neutral score.

The neutral score is the median score of the fully measured nodes in the request, or 0 if there are none, so that
missing metrics neither favour nor penalise a node.
"""

from collections import Counter
from collections.abc import Collection, Iterable
from typing import Final

from policies.placement.filter import PlacementView
from policies.scoring.node_scores import HIGHEST_SCORE, Ratings, median_of_counts
from policies.scoring.ranking import UNRANKED
from policies.values.pods import Pod

# An equal score for every node changes no ranking, and 0 adds nothing to the in-tree scores.
NOTHING: Final = 0


def decide_prioritize(pod: Pod, names: Collection[str], view: PlacementView) -> list[int]:
    """Return a score from 0 to 4 for each node, in request order."""
    if view.scope.exemption(pod) is not None:
        return [NOTHING] * len(names)
    found = _measured_scores(pod, names, view.ratings)
    if None not in found:
        return found  # type: ignore[return-value]  # no None is left; a copy would double the cost
    middle = neutral(found)
    return [
        unrated_score(name, middle, view.ratings) if score is None else score
        for name, score in zip(names, found, strict=True)
    ]


def _measured_scores(pod: Pod, names: Collection[str], ratings: Ratings) -> list[int | None]:
    """Return the score of each fully measured node, and None for the others."""
    if ratings.ranking is None:
        return [*map(ratings.scores.get, names)]
    scores: list[int | None] = ratings.ranking.scores(pod, ratings.ranking.rows_of(names)).tolist()
    return [None if score == UNRANKED else score for score in scores] if UNRANKED in scores else scores


def unrated_score(node: str, middle: int, ratings: Ratings) -> int:
    """Return the score of a node that is not fully measured: neutral, or lower if its known values are worse."""
    return min(middle, ratings.capped.get(node, middle))


def neutral(scores: Iterable[int | None]) -> int:
    """Return the lower median of the scores, ignoring None (not fully measured); 0 if there are none."""
    counts = Counter(scores)
    return median_of_counts([counts[score] for score in range(HIGHEST_SCORE + 1)])

"""Fast filter and prioritize calls for node names that are kept as raw bytes (see `packed_names`).

`policies.placement` decides on the few nodes that need individual checks, and NumPy handles the rest.

The results are the same as for plain string names, which `test_packed_calls.py` checks.
"""

from dataclasses import replace

import numpy as np

from extender.http.packed_names import UNRATED, IndexedNames, NodeTable, Scores
from policies.buoyancy.node_scores import HIGHEST_SCORE, median_of_counts
from policies.buoyancy.ranking import Ratings
from policies.placement.filter import FilterDecision, PlacementView, decide_filter, most_refusals, special_nodes
from policies.placement.filter_reasons import Reason
from policies.placement.immovable_pods import CHOSEN_SCORE
from policies.placement.packing import choose_fullest_row
from policies.placement.prioritize import ranked_scores, unrated_score
from policies.placement.siblings import SiblingsOf, may_cost_spread, no_siblings
from policies.values.pods import Pod


def filter_packed(
    pod: Pod, names: IndexedNames, view: PlacementView, table: NodeTable
) -> tuple[FilterDecision, FilterDecision] | None:
    """Filter packed node names, or return None if each name must be checked separately.

    The result is a pair: the decision for all nodes, and the decision for only the nodes that were checked
    individually.
    """
    special = special_nodes(pod, view)
    if special is None or not table.usable or view.scope.exemption(pod) is not None:
        return None
    listed, overloaded = table.classify(names, special)
    passed = ~(listed | overloaded)
    listed[plain := passed.argmax()] = True
    positions = np.flatnonzero(listed)
    most = most_refusals(len(names), share=view.buoyancy.max_refused_nodes)
    if not passed[plain] or np.count_nonzero(overloaded) + len(positions) > most:
        return None
    if (ranking := view.ratings.ranking) is not None and view.ratings.below:
        known = table.ranked(names, ranking)
        if known is None or (may_cost_spread(ranking, known[0], kept=passed) & known[1]).any():
            return None
        view = replace(view, siblings_of=no_siblings)  # the spread is safe, but the few nodes below cannot show that
    position = dict(zip(names.at(positions), positions.tolist(), strict=True))
    part = decide_filter(pod, [*position], view, asked=len(names))
    if not part.passed:  # the plain node has become overloaded meanwhile
        return None
    passed[plain] = False
    passed[[position[name] for name in part.passed]] = True
    overloaded[[position[name] for name in part.refused.get(Reason.BUOYANCY, ())]] = True
    refused = {**part.refused, Reason.BUOYANCY: names.where(overloaded)} if overloaded.any() else part.refused
    return replace(part, passed=names.where(passed), refused=refused), part


def score_fullest(
    pod: Pod, names: IndexedNames, view: PlacementView, table: NodeTable
) -> tuple[Scores, str | None] | None:
    """Return the scores under `pack` and the node that they favour, or None if the names must be decoded."""
    ranking = view.ratings.ranking
    claimed = special_nodes(pod, view)
    known = table.ranked(names, ranking)
    if ranking is None or known is None or claimed is None or view.packing is None or pod.nominated_node:
        return None
    rows, overloaded = known
    if (node := choose_fullest_row(pod, rows, view.packing, view.ratings, avoid=claimed)) is None:
        by_load = score_packed(names, table, view.ratings, pod, siblings_of=view.siblings_of)
        return None if by_load is None else (by_load, None)
    scores = (~overloaded).view(np.int8)
    scores[rows == ranking.row[node]] = CHOSEN_SCORE
    return scores, node


def score_packed(
    names: IndexedNames,
    table: NodeTable,
    ratings: Ratings,
    pod: Pod | None = None,
    *,
    siblings_of: SiblingsOf = no_siblings,
) -> Scores | None:
    """Return the score of each name, or None if the table is not usable."""
    if not table.usable:
        return None
    if pod is not None and (ranking := ratings.ranking) is not None:
        known = table.ranked(names, ranking)
        if known is None:  # a poll has just replaced the ranking
            return None
        rows, _overloaded = known
        return ranked_scores(pod, rows, ranking, ratings=ratings, siblings_of=siblings_of)
    scores = table.scores_of(names)
    if len(unrated := np.flatnonzero(scores == UNRATED)):
        middle = median_of_counts(np.bincount(scores[scores != UNRATED], minlength=HIGHEST_SCORE + 1).tolist())
        scores[unrated] = [unrated_score(name, middle, ratings) for name in names.at(unrated)]
    return scores

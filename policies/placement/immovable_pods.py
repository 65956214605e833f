"""Chooses the node for a pod that can never move: one that consolidation cannot empty anyway.

The choice is only a score, so it never keeps a pod pending, and the pod's own preferences still outweigh it.

Such a pod is recognised by its spec alone, because the extender sees no PDBs, volumes or annotations of workloads.
"""

import heapq
import math
from collections import Counter
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from typing import Final

from policies.buoyancy.node_scores import HIGHEST_SCORE
from policies.buoyancy.ranking import Ratings
from policies.values.pods import Pod

# The other nodes score 1, or 0 if they are overloaded. The lead is then that of the best node over the worst by load:
# more than kube-scheduler gives an empty node, and less than it gives a preferred affinity.
CHOSEN_SCORE: Final = HIGHEST_SCORE + 1
_AMPLE_SCORE: Final = 3  # a buoyancy above 0.5, because no move can relieve a node of such pods
_MOST_FORECASTS: Final = 10  # bounds the time of a call


@dataclass(frozen=True, slots=True, kw_only=True)
class Gathering:
    """What is known about pinned nodes, for one pod that the safety check `check` would never let move.

    `pinned` holds the pinned nodes that take pods, each with a weight that is greater the surer it is to stay.
    `replicas` counts the pods of the same workload by node. `measured` means that the policy has signals.
    """

    check: str
    pinned: Mapping[str, int]
    zones: Mapping[str, str]
    replicas: Mapping[str, int]
    measured: bool


def choose_pinned_node(
    pod: Pod, names: Collection[str], gathering: Gathering, ratings: Ratings, *, avoid: Iterable[str]
) -> str | None:
    """Return the pinned node among `names` that the pod should join, or None if none is fit for it.

    The node has ample headroom and no replica of the pod, and its zone has no more replicas than any other. The most
    pinned one wins, so that nodes with few such pods become free as those are replaced.
    """
    refused = {*avoid, *gathering.replicas, *ratings.below.copy()}
    zones = emptiest_zones(names, gathering.zones, gathering.replicas)
    # If a signal is missing on every node, the pod gets a partly measured one wherever it goes.
    scores = ratings.scores or ratings.capped
    ranked = []
    for name in filter(gathering.pinned.__contains__, names):
        if (gathering.measured and scores.get(name, 0) < _AMPLE_SCORE) or name in refused or name in ratings.left_out:
            continue
        if zones is None or gathering.zones.get(name) in zones:
            ranked.append((-gathering.pinned.get(name, 0), name))
    best = (name for _, name in heapq.nsmallest(_MOST_FORECASTS, ranked))
    return next((name for name in best if _has_room_at_peak(pod, name, ratings)), None)


def emptiest_zones(
    names: Collection[str], zone_of: Mapping[str, str], replicas: Mapping[str, int]
) -> set[str | None] | None:
    """Return the zones of these nodes that have the fewest replicas, or None if there is no replica."""
    if not replicas:
        return None
    counts = Counter[str | None]()
    for node, count in replicas.items():
        counts[zone_of.get(node)] += count
    zones = {*map(zone_of.get, names)}
    fewest = min((counts[zone] for zone in zones if zone is not None), default=0)
    return {zone for zone in zones if zone is None or counts[zone] == fewest}


def _has_room_at_peak(pod: Pod, node: str, ratings: Ratings) -> bool:
    expected = {} if ratings.ranking is None else ratings.ranking.describe(node, pod)
    return all(
        load["peak"] <= min(load["limit"], load.get("tolerated", math.inf)) and "suspect" not in load
        for load in expected.values()
    )

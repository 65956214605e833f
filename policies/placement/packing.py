"""Chooses the fullest node for a new pod, among those that keep their headroom with it at their expected peak.

As in `immovable_pods.py`, the choice is only a score.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import compress
from typing import Final, NamedTuple

import numpy as np
from numpy.typing import NDArray

from policies.buoyancy.ranking import Ratings, RiskRanking
from policies.buoyancy.saturation import Flags
from policies.values.pods import Pod

# A node counts as so much emptier for each replica on it, or kube-scheduler's default spread would overrule the choice.
_PER_REPLICA: Final = 0.3
_FIRST_TESTED: Final = 16  # nodes


class _Order(NamedTuple):
    """Nodes from the fullest on, with their rows in a ranking. `zones` numbers the zone of every row; 0 is none."""

    row: Mapping[str, int]
    names: Sequence[str]
    rows: NDArray[np.intp]
    zones: NDArray[np.intp]


class FullestFirst:
    """Keeps the order of the nodes from one pod to the next. Replace it when their requests or zones change."""

    def __init__(self) -> None:
        self._known: _Order | None = None

    def of(self, packing: Packing, ranking: RiskRanking) -> _Order:
        """Return the order, sorting anew if the ranking has other rows."""
        if (known := self._known) is None or known.row is not ranking.row:
            # Another thread changes these two mappings, so work on copies.
            requested = dict(packing.requested)
            zone_of = dict(packing.zones)
            names = sorted(sorted(requested), key=requested.__getitem__, reverse=True)
            numbers = {zone: number for number, zone in enumerate({*zone_of.values()}, 1)}
            zones = np.zeros(len(ranking.row) + 1, np.intp)
            zones[ranking.rows_of(zone_of)] = [*map(numbers.__getitem__, zone_of.values())]
            zones[-1] = 0
            known = self._known = _Order(ranking.row, names, ranking.rows_of(names), zones)
        return known


@dataclass(frozen=True, slots=True, kw_only=True)
class Packing:
    """What is known about the nodes that one pod may be packed on.

    `requested` has each node's requested share of CPU or memory, whichever is higher. `replicas` counts the pods of
    the same controller by node, and `coming` lists all pods that are about to be bound to each.
    """

    requested: Mapping[str, float]
    zones: Mapping[str, str]
    replicas: Mapping[str, int]
    coming: Mapping[str, Sequence[Pod]]
    order: FullestFirst = field(default_factory=FullestFirst, compare=False, repr=False)


def choose_fullest_row(
    pod: Pod, rows: NDArray[np.intp], packing: Packing, ratings: Ratings, *, avoid: Iterable[str]
) -> str | None:
    """Return the node to pack a pod on, among some rows of the ranking; None if its peak is unknown or fits on none.

    The node's zone has no more replicas than any other, and the node gets at most half of them. The search stops at
    the fullest nodes that fit.
    """
    if (ranking := ratings.ranking) is None:
        return None
    requested = packing.requested
    replicas = packing.replicas
    order = packing.order.of(packing, ranking)
    allowed = np.zeros(len(order.zones), np.bool_)
    allowed[rows] = True
    most = (sum(replicas.values()) + 1) // 2
    hosts = ranking.rows_of(replicas)
    if replicas:
        allowed &= _in_emptiest_zones(order.zones, rows, hosts.repeat([*replicas.values()]))
    allowed &= ranking.may_fit_at_peak(pod)
    allowed[ranking.rows_of([*avoid, *ratings.below.copy()])] = False
    # The order does not hold for nodes with replicas, so all of these are tested.
    shared = [name for name in compress(replicas, allowed[hosts]) if replicas[name] < most and name in requested]
    allowed[hosts] = False
    places = np.flatnonzero(allowed.take(order.rows))
    count = _FIRST_TESTED
    fitting = list[str]()
    while names := [*shared, *map(order.names.__getitem__, places[:count].tolist())]:
        fits = ranking.fits_at_peak(pod, names, packing.coming).tolist()
        fitting += compress(names, fits)
        if any(fits[len(shared) :]):
            break
        shared = []
        places = places[count:]
        count = 8 * count
    ranked = ((_PER_REPLICA * replicas.get(name, 0) - requested.get(name, 0.0), name) for name in fitting)
    return min(ranked, default=(0.0, None))[1]


def _in_emptiest_zones(zones: NDArray[np.intp], offered: NDArray[np.intp], replicas: NDArray[np.intp]) -> Flags:
    """Return by row whether a node has no zone, or one with the fewest replicas among those of the offered nodes."""
    present = np.bincount(zones.take(offered), minlength=zones.max() + 1) > 0
    counts = np.bincount(zones.take(replicas), minlength=len(present))
    emptiest: Flags = counts == counts[1:][present[1:]].min(initial=len(replicas))
    emptiest[0] = True
    return emptiest.take(zones)

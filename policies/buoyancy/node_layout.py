"""The zones, labels and soft taints of the ranked nodes, as arrays that a request can index."""

from collections.abc import Mapping, Sequence
from typing import Final

import numpy as np

from policies.buoyancy.risk_scores import NO_ZONE
from policies.buoyancy.saturation import Flags
from policies.values.cluster import Node, Taint
from policies.values.resources import NodeSelectorTerm

_ZONE_LABEL: Final = "topology.kubernetes.io/zone"
_SOFT_EFFECT: Final = "PreferNoSchedule"
_MOST_TERMS: Final = 256  # bounds the memory that requests can take


class NodeLayout:
    """`zones` has a number for each row's zone, and `soft_taints` the rows that have each `PreferNoSchedule` taint.

    The extra last row stands for all unknown nodes. It has no zone.
    """

    def __init__(self, names: Sequence[str], nodes: Mapping[str, Node]) -> None:
        zone_numbers: dict[str | None, int] = {None: NO_ZONE}
        zones = [NO_ZONE] * (len(names) + 1)
        self.soft_taints: dict[Taint, list[int]] = {}
        self._nodes = [*map(nodes.get, names), None]
        self._meeting: dict[NodeSelectorTerm, Flags] = {}
        for row, node in enumerate(self._nodes):
            if node is None:
                continue
            zones[row] = zone_numbers.setdefault(node.labels.get(_ZONE_LABEL), len(zone_numbers))
            for taint in node.taints:
                if taint.effect == _SOFT_EFFECT:
                    self.soft_taints.setdefault(taint, []).append(row)
        self.zones = np.array(zones, np.intp)

    def meeting(self, term: NodeSelectorTerm) -> Flags:
        """Return by row whether a node meets a term. The result is kept, and must not be changed."""
        found = self._meeting.get(term)
        if found is None:
            found = np.array([node is not None and term.matches(node.labels, node.name) for node in self._nodes])
            if len(self._meeting) < _MOST_TERMS:
                self._meeting[term] = found
        return found

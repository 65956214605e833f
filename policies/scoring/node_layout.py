"""The zones and soft taints of the ranked nodes, as arrays that a request can index."""

from collections.abc import Mapping, Sequence
from typing import Final

import numpy as np

from policies.scoring.risk_scores import NO_ZONE
from policies.values.cluster import Node, Taint

_ZONE_LABEL: Final = "topology.kubernetes.io/zone"
_SOFT_EFFECT: Final = "PreferNoSchedule"


class NodeLayout:
    """`zones` has a number for each row's zone, and `soft_taints` the rows that have each `PreferNoSchedule` taint.

    The extra last row stands for all unknown nodes. It has no zone.
    """

    def __init__(self, names: Sequence[str], nodes: Mapping[str, Node]) -> None:
        zone_numbers: dict[str | None, int] = {None: NO_ZONE}
        zones = [NO_ZONE] * (len(names) + 1)
        self.soft_taints: dict[Taint, list[int]] = {}
        for row, name in enumerate(names):
            node = nodes.get(name)
            if node is None:
                continue
            zones[row] = zone_numbers.setdefault(node.labels.get(_ZONE_LABEL), len(zone_numbers))
            for taint in node.taints:
                if taint.effect == _SOFT_EFFECT:
                    self.soft_taints.setdefault(taint, []).append(row)
        self.zones = np.array(zones, np.intp)

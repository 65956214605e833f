"""How many nodes have a fresh value of each resource, as both services report it in `/readyz`."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field

import numpy as np

from policies.scoring.resource_scores import Saturation


@dataclass(frozen=True, slots=True, kw_only=True)
class Measured:
    """Of `nodes` scored nodes, `fresh` counts by resource those with a score. `ever` has the resources that had one."""

    nodes: int = 0
    fresh: Mapping[str, int] = field(default_factory=dict)
    ever: frozenset[str] = frozenset()

    def after(self, saturation: Saturation | None) -> "Measured":
        """Return the counts of a newer evaluation. None stands for one that measured nothing."""
        if saturation is None:
            return Measured(nodes=self.nodes, ever=self.ever)
        counts = np.isfinite(saturation.scores[:, :, -1:]).sum(axis=(1, 2)).tolist()
        fresh = dict(zip(saturation.resources, counts, strict=True))
        ever = self.ever.union(name for name, count in fresh.items() if count)
        return Measured(nodes=len(saturation.nodes), fresh=fresh, ever=ever)

    def describe(self, resources: Iterable[str]) -> dict[str, dict[str, int]]:
        """Return the counts of a policy's resources."""
        return {name: {"fresh": self.fresh.get(name, 0), "nodes": self.nodes} for name in sorted(resources)}

    def remarks(self, resources: Iterable[str]) -> Iterator[str]:
        """Yield a line for each of a policy's resources that no node has a fresh value of."""
        for name in sorted(resources):
            if name not in self.ever:
                yield f"signals: {name} has not been measured on any node yet"
            elif not self.fresh.get(name):
                yield f"signals: {name} is no longer measured on any node"

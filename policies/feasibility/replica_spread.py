"""What the choice of one replica's node means for its workload's spread over nodes and zones.

It applies whether or not the workload declares a constraint. Every array has one element for each node.
"""

from collections.abc import Iterator
from dataclasses import dataclass

import numpy as np

from policies.feasibility.occupancy import Codes, Counts, Mask


class DomainSpread:
    """The spread over one kind of domain: nodes or zones. A pod's siblings are the other replicas of its workload.

    `siblings` counts those in each node's domain, and `covered` is the number of domains that have any.
    `at_source` counts those in the pod's present domain, and is None if the pod has no node yet.
    """

    def __init__(self, siblings_by_node: Counts, domains: Codes, *, source: int | None) -> None:
        """Sum the siblings by domain. `domains` numbers each node's domain from 0, and `source` is the pod's row."""
        by_domain = np.bincount(domains, siblings_by_node).astype(np.int64)
        self.siblings: Counts = by_domain[domains]
        self.covered = int(np.count_nonzero(by_domain))
        self.at_source = None if source is None else int(self.siblings[source])

    @property
    def shared(self) -> Mask:
        """The nodes whose domain has a sibling."""
        return self.siblings > 0

    @property
    def shrinks(self) -> Mask:
        """The nodes with which the workload would be in fewer domains than now."""
        return self.shared & (self.at_source == 0)

    @property
    def collapses(self) -> Mask:
        """The nodes with which the workload would go from two domains to one."""
        return self.shrinks & (self.covered == 1)

    @property
    def surplus(self) -> Counts:
        """How many more siblings the pod would have in each node's domain than it has now."""
        return np.maximum(self.siblings - (self.at_source or 0), 0)


@dataclass(frozen=True, slots=True, kw_only=True)
class ReplicaSpread:
    """The spread over nodes and over zones. Nodes without a zone label count as one zone."""

    nodes: DomainSpread
    zones: DomainSpread

    @property
    def collapses(self) -> Mask:
        """The nodes with which the workload would lose its second node or its second zone."""
        return self.nodes.collapses | self.zones.collapses

    @property
    def shrinks(self) -> Mask:
        """The nodes with which the workload would be on fewer nodes or in fewer zones than now."""
        return self.nodes.shrinks | self.zones.shrinks

    @property
    def worsens(self) -> Mask:
        """The nodes on which the pod would share its node or its zone with more siblings than now."""
        return (self.nodes.surplus > 0) | (self.zones.surplus > 0)

    def collapse_costs(self) -> Iterator[Mask]:
        """Yield the nodes that would leave the workload on a single node, and then those for a single zone."""
        yield self.nodes.collapses
        yield self.zones.collapses

    def crowding_costs(self) -> Iterator[Counts | Mask]:
        """Yield what speaks against each node, the most important first.

        Among domains that all have siblings, those that are no fuller than the source are equal, so load can choose.
        """
        yield self.zones.shared
        yield self.nodes.shared
        yield self.zones.surplus
        yield self.nodes.surplus

"""The sentence with which a record or a plan admits that it leaves a workload's replicas closer together."""

from dataclasses import dataclass

from policies.values.cluster import WorkloadRef
from policies.values.formatting import format_count


@dataclass(frozen=True, slots=True, kw_only=True)
class LostSpread:
    """The numbers of nodes and zones that run a workload's pods, before and after a move or a plan."""

    workload: WorkloadRef
    nodes_before: int
    nodes_after: int
    zones_before: int
    zones_after: int
    cause: str = "no suitable node keeps its replicas apart"

    @property
    def is_loss(self) -> bool:
        """Whether the workload ends up on fewer nodes or in fewer zones."""
        return self.nodes_after < self.nodes_before or self.zones_after < self.zones_before

    def __str__(self) -> str:
        places = []
        if self.nodes_after < self.nodes_before:
            places.append(f"on {format_count(self.nodes_after, 'node')} instead of {self.nodes_before}")
        if self.zones_after < self.zones_before:
            places.append(f"in {format_count(self.zones_after, 'zone')} instead of {self.zones_before}")
        return f"this leaves {self.workload} {' and '.join(places)}, because {self.cause}"

"""The last cycle's node scores, which commands ask for where no extender has them."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from descheduler.cycle.state import CycleState
from policies.model.loading import LoadedPolicy
from policies.scope import left_out_nodes
from policies.values.cluster import Node
from policies.values.signals import NodeStanding


@dataclass(frozen=True, slots=True, kw_only=True)
class ScoredNodes:
    """The nodes and their standings under a policy, at a monotonic time."""

    at: float
    loaded: LoadedPolicy
    nodes: Mapping[str, Node]
    standings: Mapping[str, NodeStanding]

    @staticmethod
    def of(state: CycleState, loaded: LoadedPolicy, *, at: float) -> ScoredNodes:
        standings = state.standings or state.with_standings({}).standings
        return ScoredNodes(at=at, loaded=loaded, nodes=state.cluster.nodes, standings=standings)

    def describe(self, *, now: float) -> dict[str, Any]:
        """Return what the extender's `/nodes` would, or an `error` if the scores are stale."""
        from policies.placement.explanation import describe_standings  # noqa: PLC0415  # a single run never needs it

        policy = self.loaded.policy
        age = now - self.at
        if age > policy.signals.stale_after:
            return {"error": f"its last cycle was {age:.0f} s ago"}
        left_out = left_out_nodes(self.nodes, policy, measured=self.standings)
        rows = describe_standings(self.nodes, self.standings, left_out=left_out, below=policy.buoyancy.filter_below)
        return {"nodes": rows, "policyHash": self.loaded.hash}

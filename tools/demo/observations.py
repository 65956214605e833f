"""Observations of the demo's cluster, parsed from what the services report."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from controlplane.objects import Object
from simulator.story.observations import RecordedMove, ReportedDecision


@dataclass(frozen=True, slots=True, kw_only=True)
class DemoNode:
    """One node, as the extender explains it. None is unknown; `slack` is None as well where no objective applies."""

    name: str
    pods: int
    score: float | None
    headroom: float | None
    slack: float | None
    buoyancy: float | None
    refused: str
    points: int
    confidence: str


@dataclass(frozen=True, slots=True, kw_only=True)
class DemoObservation:
    """The nodes, decisions and moves observed at time `at` (Unix seconds)."""

    at: float
    nodes: tuple[DemoNode, ...] = ()
    decisions: tuple[ReportedDecision, ...] = ()
    moves: tuple[RecordedMove, ...] = ()
    troubles: Mapping[str, str]
    cycles: int = 0

    def headroom(self, name: str) -> float | None:
        """Return the headroom of one node, if it is known."""
        return next((node.headroom for node in self.nodes if node.name == name), None)

    def slack(self, name: str) -> float | None:
        """Return the slack on one node, if there is any."""
        return next((node.slack for node in self.nodes if node.name == name), None)

    @property
    def slacks(self) -> tuple[float, ...]:
        """Return every slack that is known."""
        return tuple(node.slack for node in self.nodes if node.slack is not None)

    @property
    def fullest(self) -> DemoNode | None:
        """Return the node with the largest score, if any is known."""
        known = [node for node in self.nodes if node.score is not None]
        return max(known, key=lambda node: node.score or 0.0, default=None)

    @property
    def slowest(self) -> DemoNode | None:
        """Return the node with the least slack, if any is known."""
        known = [node for node in self.nodes if node.slack is not None]
        return min(known, key=lambda node: node.slack or 0.0, default=None)

    @property
    def measured(self) -> bool:
        """Whether every node's signals have full confidence."""
        return bool(self.nodes) and all(node.confidence == "full" for node in self.nodes)


def nodes(explained: Mapping[str, Any], pods: Iterable[Object]) -> tuple[DemoNode, ...]:
    """Parse the nodes of an `/explain` response, sorted by node number."""
    held: dict[str, int] = {}
    for pod in pods:
        held[pod["spec"].get("nodeName", "")] = held.get(pod["spec"].get("nodeName", ""), 0) + 1
    found = [_node(raw, held.get(raw["node"], 0)) for raw in explained.get("nodes", ())]
    return tuple(sorted(found, key=lambda node: (len(node.name), node.name)))


def _node(raw: Mapping[str, Any], pods: int) -> DemoNode:
    scores = [resource["score"] for resource in raw["resources"].values() if resource["score"] is not None]
    return DemoNode(
        name=raw["node"],
        pods=pods,
        score=max(scores, default=None),
        headroom=raw.get("headroom"),
        slack=raw.get("slack"),
        buoyancy=raw.get("buoyancy", {}).get("score"),
        refused=raw["reason"] or "",
        points=raw["score"],
        confidence=raw["confidence"],
    )

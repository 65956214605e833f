"""Thresholds on buoyancy and headroom, for placing and for descheduling."""

from collections.abc import Iterator
from typing import Any, Literal

from pydantic import Field

from policies.model.fields import Number, Remark, Seconds, Section, Share
from policies.model.slos import HYSTERESIS


def _above_threshold(data: dict[str, Any]) -> float:
    return float(data["deschedule_below"]) + HYSTERESIS


class Buoyancy(Section):
    """When a node is overloaded, and when it loses pods. The thresholds are headroom: 0.1 means a load of 90%."""

    filter_below: Number = Field(
        default=0.1,
        le=1,
        description="A node with less headroom is overloaded: it takes no new pods (within `maxRefusedNodes`) and no "
        "moved ones. Default 0.1, the paper's value: 10% of its busiest resource is left.",
    )
    deschedule_below: Number = Field(
        default=0.0,
        le=1,
        description="Pods may be moved off an overloaded node once its headroom is below this value. "
        "Must not exceed `filterBelow`. Default 0, so that this happens only when "
        "demand exceeds capacity.",
    )
    deschedule_after: Seconds = Field(
        default=180.0,
        description="How long a node's headroom in one resource must stay below `descheduleBelow` before a pod moves. "
        "Default 3m, so that short peaks are ignored.",
    )
    clear_above: Number = Field(
        default_factory=_above_threshold,
        le=1,
        description="The headroom above which a node counts as relieved; at least `descheduleBelow`. Default "
        "descheduleBelow + 0.05, to avoid flapping.",
        json_schema_extra={"x-default": "descheduleBelow + 0.05"},
    )
    include_slack: Literal["off", "score", "filter"] = Field(
        default="score",
        description="Whether a node's pods' slack (their margin to an objective) counts beside its headroom: never, "
        "in ranking nodes, or also in refusing them. The result is the node's buoyancy. Default `score`, so that a "
        "bad release cannot make a node refuse pods.",
    )
    max_refused_nodes: Share = Field(
        default=0.5,
        description="The share of a pod's candidate nodes (rounded down) that may be refused for low buoyancy, "
        "worst first. Only 100% allows refusing them all. Default 50%, so that overload never stops scheduling.",
    )
    max_hold: Seconds = Field(
        default=300.0,
        description="How long a pod may be refused by all nodes (only with `maxRefusedNodes: 100%`) or have its "
        "preemption vetoed. Default 5m, kube-scheduler's own retry interval.",
    )

    def conflicts(self) -> Iterator[Remark]:
        """Reject thresholds whose order would make pods move back and forth."""
        if self.filter_below < self.deschedule_below:
            yield Remark(
                at=("filterBelow",),
                message=f"expected at least descheduleBelow ({self.deschedule_below:g}), got {self.filter_below:g}: a "
                "node would take new pods while others are evicted from it",
                about=(("filterBelow",), ("descheduleBelow",)),
            )
        if self.clear_above < self.deschedule_below:
            yield Remark(
                at=("clearAbove",),
                message=f"expected at least descheduleBelow ({self.deschedule_below:g}), got {self.clear_above:g}: "
                "a node would count as recovered while still overloaded",
                about=(("clearAbove",), ("descheduleBelow",)),
            )

    def warnings(self) -> Iterator[Remark]:
        """Warn if `clearAbove` exceeds `filterBelow`, or if `maxHold` is 0 although all nodes may be refused."""
        if self.clear_above > self.filter_below:
            yield Remark(
                at=("clearAbove",),
                message=f"{self.clear_above:g} is above filterBelow ({self.filter_below:g}): a node takes new pods "
                "again while others may still be moved off it",
            )
        if self.max_refused_nodes == 1 and self.max_hold == 0:
            yield Remark(
                at=("maxHold",),
                message="0s means that no pod is kept pending, even though maxRefusedNodes is 100%",
            )

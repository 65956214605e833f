"""Thresholds on buoyancy and headroom, for placing and for descheduling."""

from collections.abc import Iterator
from typing import Any, Literal

from pydantic import Field

from policies.model.fields import Number, Remark, Seconds, Section, Share
from policies.model.slos import HYSTERESIS


def _above_threshold(data: dict[str, Any]) -> float:
    return float(data["deschedule_below"]) + HYSTERESIS


class Buoyancy(Section):
    """When a node is overloaded, and when pods move off it.

    The thresholds are spare capacity, which is 1 minus the load: `0.1` means a load of 90%.
    """

    filter_below: Number = Field(
        default=0.1,  # the paper's value
        le=1,
        description="A node with less spare capacity is overloaded. Bayplan moves no pod to it, and the extender "
        "keeps new pods off it.",
    )
    deschedule_below: Number = Field(
        default=0.0,  # only when demand exceeds capacity
        le=1,
        description="Bayplan moves pods off a node with less spare capacity than this. At most `filterBelow`.",
    )
    deschedule_after: Seconds = Field(
        default=180.0,  # short peaks are ignored
        description="How long a node must stay below `descheduleBelow` before a pod moves.",
    )
    clear_above: Number = Field(
        default_factory=_above_threshold,  # a margin against flapping
        le=1,
        description="The node has recovered once it has more spare capacity than this. If you raise "
        "`descheduleBelow`, raise this too.",
        json_schema_extra={"x-default": "descheduleBelow + 0.05"},
    )
    include_slack: Literal["off", "score", "filter"] = Field(
        default="score",  # a bad release must not get a node filtered out
        description="What happens to a node whose pods miss their `slos`: nothing (`off`), the extender ranks it "
        "lower (`score`), or may also filter it out (`filter`). While the rule `objectives` is on, `score` does "
        "nothing.",
    )
    max_refused_nodes: Share = Field(
        default=0.5,
        description="The extender filters out at most this share of a pod's possible nodes, the busiest first. With "
        "`100%`, overload can keep a pod Pending.",
    )
    max_hold: Seconds = Field(
        default=300.0,  # kube-scheduler's own retry interval
        description="The longest time for which the extender filters out every node for a pod, or blocks its "
        "preemption.",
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

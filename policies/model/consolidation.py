"""The `plan.consolidation` section: which nodes are emptied for an autoscaler to remove, and how fast."""

from collections.abc import Iterator, Mapping
from typing import Annotated, Final, Literal

from pydantic import Field

from policies.model.eviction import Limit, duplicate_limits, limit_warnings
from policies.model.fields import Count, LabelKey, LabelValue, Number, Remark, Seconds, Section, Share
from policies.model.scope import Selector

INSTANCE_TYPE: Final = "node.kubernetes.io/instance-type"
_DEFAULT_LIMITS: Final = (
    Limit(scope="workload", max=3, window=600.0),
    Limit(scope="cluster", max=60, window=600.0),
)


class ConsolidationSettings(Section):
    """Empties nodes, so that an autoscaler removes them (docs/consolidation.md)."""

    mode: Literal["off", "observe", "enforce"] = Field(
        default="off",
        description="Whether nodes that could go are reported, or emptied, which also needs `eviction.mode: enforce`. "
        "Default `off`.",
    )
    node_selector: Selector = Field(
        default_factory=Selector, description="The nodes that the autoscaler may remove. Default: all."
    )
    requested_below: dict[LabelKey, Share] = Field(
        default={},
        description="Pods leave only nodes that have these resources, with at most so much requested. Default: any.",
        examples=[{"cpu": "50%"}],
    )
    margin: Share = Field(
        default=0.1, description="The share of the remaining nodes' CPU and memory that stays unrequested. Default 10%."
    )
    peak_window: Seconds = Field(
        default=3600.0, description="A node goes only if the margin would have held throughout this time. Default 1h."
    )
    prices: dict[LabelValue, Annotated[Number, Field(gt=0)]] = Field(
        default={},
        description="A node's price by instance type. Unlisted types count as the cheapest. Default: all equal.",
    )
    quiet_for: Seconds = Field(
        default=600.0,
        description="The wait after a node was added or opened, or a pod was unschedulable. Default 10m.",
    )
    max_nodes: Count = Field(default=2, gt=0, description="Nodes closed at once. Default 2.")
    limits: tuple[Limit, ...] = Field(
        default=_DEFAULT_LIMITS,
        description="Replaces `plan.eviction.limits` for these moves. Default: enough for a node of 60 pods.",
    )
    remove_within: Seconds = Field(
        default=1800.0, gt=0, description="How long a node may stay closed before it is opened again. Default 30m."
    )

    @property
    def enabled(self) -> bool:
        """Whether the descheduler looks for nodes to empty."""
        return self.mode != "off"

    def price_of(self, labels: Mapping[str, str]) -> float:
        """Return the price of a node with these labels, which is 1 if no prices are set."""
        return self.prices.get(labels.get(INSTANCE_TYPE, "")) or min(self.prices.values(), default=1.0)

    def conflicts(self) -> Iterator[Remark]:
        """Reject duplicate limits."""
        yield from duplicate_limits(self.limits)

    def warnings(self) -> Iterator[Remark]:
        """Warn about safeguards that are disabled or that block all moves."""
        yield from limit_warnings(self.limits)
        if self.margin == 1:
            yield Remark(at=("margin",), message="with 100%, no node is emptied")

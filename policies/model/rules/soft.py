"""The settings of the rules that even out requests, and of those for placement that is allowed but could be better."""

from collections.abc import Iterator
from typing import ClassVar, Final, Literal

from pydantic import Field

from policies.model.eviction import Limit
from policies.model.fields import Count, Flag, LabelKey, Remark, Share
from policies.model.rules.base import RuleSettings
from policies.model.rules.violations import TaintName
from policies.values.evictions import Urgency
from policies.values.formatting import format_share
from policies.values.resources import CPU, MEMORY, PODS, is_extended

_STANDARD: Final = (CPU, MEMORY, PODS, "ephemeral-storage")


class LowNodeUtilizationRule(RuleSettings):
    """Moves the fewest pods from nodes above a target to underused nodes, by requests.

    This rule and the next six make [optional moves](../design/optional-moves.md).
    """

    needs_destination: ClassVar[bool] = True
    urgency: ClassVar[Urgency] = Urgency.OPTIONAL

    type: Literal["lowNodeUtilization"] = "lowNodeUtilization"
    thresholds: dict[LabelKey, Share] = Field(
        default=dict.fromkeys((CPU, MEMORY, PODS), 0.2),
        min_length=1,
        description="A node at or below all of these is underused. Default 20%.",
    )
    target_thresholds: dict[LabelKey, Share] = Field(
        default=dict.fromkeys((CPU, MEMORY, PODS), 0.5),
        min_length=1,
        description="Pods leave a node above any of these. No move exceeds them. Default 50%.",
    )
    use_deviation_thresholds: Flag = Field(
        default=False, description="Whether both thresholds are distances from the cluster's average. Default false."
    )
    number_of_nodes: Count = Field(
        default=0, description="The rule acts only if more nodes than this are underused. Default 0."
    )

    def conflicts(self) -> Iterator[Remark]:
        """Reject unknown resources, and thresholds that do not match their targets."""
        yield from super().conflicts()
        about = (("thresholds",), ("targetThresholds",))
        if self.thresholds.keys() != self.target_thresholds.keys():
            wanted, got = (", ".join(sorted(thresholds)) for thresholds in (self.thresholds, self.target_thresholds))
            message = f"expected the same resources as in thresholds ({wanted}), got {got}"
            yield Remark(at=("targetThresholds",), message=message, about=about)
        for name, low in self.thresholds.items():
            if not (name in _STANDARD or name.startswith("hugepages-") or is_extended(name)):
                message = f"expected {', '.join(_STANDARD)} or a name such as nvidia.com/gpu, got {name}"
                yield Remark(at=("thresholds", name), message=message, about=about)
            elif low > (target := self.target_thresholds.get(name, 1.0)) and not self.use_deviation_thresholds:
                message = f"expected at most the target, {format_share(target)}, got {format_share(low)}"
                yield Remark(at=("thresholds", name), message=message, about=about)


class PreferNoScheduleRule(RuleSettings):
    """Moves a pod that does not tolerate a `PreferNoSchedule` taint of its node."""

    needs_destination: ClassVar[bool] = True
    urgency: ClassVar[Urgency] = Urgency.OPTIONAL
    must_last: ClassVar[bool] = True

    type: Literal["preferNoSchedule"] = "preferNoSchedule"
    included_taints: tuple[TaintName, ...] = Field(default=(), description="Only these. Default: all.")
    excluded_taints: tuple[TaintName, ...] = Field(default=(), description="Not these. Default none.")


class PreferredNodeAffinityRule(RuleSettings):
    """Moves a pod to a node that meets more of its preferred node affinity, by weight."""

    needs_destination: ClassVar[bool] = True
    urgency: ClassVar[Urgency] = Urgency.OPTIONAL
    must_last: ClassVar[bool] = True

    type: Literal["preferredNodeAffinity"] = "preferredNodeAffinity"


class PreferredPodAffinityRule(RuleSettings):
    """Moves a pod whose preferred pod affinity or anti-affinity is better met elsewhere."""

    needs_destination: ClassVar[bool] = True
    urgency: ClassVar[Urgency] = Urgency.OPTIONAL
    must_last: ClassVar[bool] = True

    type: Literal["preferredPodAffinity"] = "preferredPodAffinity"


class SoftTopologySpreadRule(RuleSettings):
    """Moves a pod whose `ScheduleAnyway` spread constraint exceeds `maxSkew`."""

    needs_destination: ClassVar[bool] = True
    urgency: ClassVar[Urgency] = Urgency.OPTIONAL
    must_last: ClassVar[bool] = True

    type: Literal["softTopologySpread"] = "softTopologySpread"


class DuplicatesRule(RuleSettings):
    """Moves a pod off a node that has more than an even share of its controller's pods."""

    needs_destination: ClassVar[bool] = True
    urgency: ClassVar[Urgency] = Urgency.OPTIONAL
    must_last: ClassVar[bool] = True

    type: Literal["duplicates"] = "duplicates"


class EvenOutRule(RuleSettings):
    """[Evens out a Deployment](../misplaced-pods.md#after-a-node-returns) that is piled up beside a much emptier node.

    It also spreads one that runs [on one node or in one zone](../misplaced-pods.md#on-one-node-or-in-one-zone). It
    moves several pods at once, and only by surges.
    """

    needs_destination: ClassVar[bool] = True
    urgency: ClassVar[Urgency] = Urgency.OPTIONAL
    must_last: ClassVar[bool] = True
    in_waves: ClassVar[bool] = True
    has_own_limits: ClassVar[bool] = True

    type: Literal["evenOut"] = "evenOut"
    limits: tuple[Limit, ...] = Field(
        default=(Limit(scope="cluster", max=50, window=600.0),),
        description="Limits on this rule's moves, in place of those `eviction.limits` that are no stricter than "
        "their default. Default: 50 in the cluster in 10m.",
    )

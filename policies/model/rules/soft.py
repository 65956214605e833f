"""The settings of the rules that even out requests, and of those for placement that is allowed but could be better."""

from collections.abc import Iterator
from typing import Final, Literal

from pydantic import Field

from policies.model.fields import Count, Flag, LabelKey, Remark, Share
from policies.model.rules.base import RuleSettings
from policies.model.rules.violations import TaintName
from policies.values.formatting import format_share
from policies.values.resources import CPU, MEMORY, PODS, is_extended

_STANDARD: Final = (CPU, MEMORY, PODS, "ephemeral-storage")


class OptionalMoveRule(RuleSettings):
    """The settings of a rule whose pods may as well stay where they are."""

    def conflicts(self) -> Iterator[Remark]:
        """Reject eviction without a destination, since the gain lies in the destination."""
        yield from super().conflicts()
        if self.without_destination:
            message = f"expected false, because {self.type} moves a pod only to a better node"
            yield Remark(at=("withoutDestination",), message=message)


class LowNodeUtilizationRule(OptionalMoveRule):
    """Moves the fewest pods from nodes above a target to underused nodes, by requests."""

    type: Literal["lowNodeUtilization"] = "lowNodeUtilization"
    thresholds: dict[LabelKey, Share] = Field(
        default=dict.fromkeys((CPU, MEMORY, PODS), 0.2),
        min_length=1,
        description="A node at or below all of these is underused. Default 20% of `cpu`, `memory` and `pods`.",
    )
    target_thresholds: dict[LabelKey, Share] = Field(
        default=dict.fromkeys((CPU, MEMORY, PODS), 0.5),
        min_length=1,
        description="Pods leave a node above any of these, and take no node above them. Default 50%.",
    )
    use_deviation_thresholds: Flag = Field(
        default=False, description="Read both as distances from the cluster's average. Default false."
    )
    number_of_nodes: Count = Field(default=0, description="Act only if more nodes are underused. Default 0.")

    def conflicts(self) -> Iterator[Remark]:
        """Reject unknown resources, and thresholds that do not match their targets."""
        yield from super().conflicts()
        about = (("thresholds",), ("targetThresholds",))
        if self.thresholds.keys() != self.target_thresholds.keys():
            wanted, got = (", ".join(sorted(one)) for one in (self.thresholds, self.target_thresholds))
            message = f"expected the same resources as in thresholds ({wanted}), got {got}"
            yield Remark(at=("targetThresholds",), message=message, about=about)
        for name, low in self.thresholds.items():
            if not (name in _STANDARD or name.startswith("hugepages-") or is_extended(name)):
                message = f"expected {', '.join(_STANDARD)} or a name such as nvidia.com/gpu, got {name}"
                yield Remark(at=("thresholds", name), message=message, about=about)
            elif low > (target := self.target_thresholds.get(name, 1.0)) and not self.use_deviation_thresholds:
                message = f"expected at most the target, {format_share(target)}, got {format_share(low)}"
                yield Remark(at=("thresholds", name), message=message, about=about)


class PreferNoScheduleRule(OptionalMoveRule):
    """Moves a pod that does not tolerate a `PreferNoSchedule` taint of its node."""

    type: Literal["preferNoSchedule"] = "preferNoSchedule"
    included_taints: tuple[TaintName, ...] = Field(default=(), description="As for `nodeTaints`.")
    excluded_taints: tuple[TaintName, ...] = Field(default=(), description="As for `nodeTaints`.")


class PreferredNodeAffinityRule(OptionalMoveRule):
    """Moves a pod to a node that meets more of its preferred node affinity, by weight."""

    type: Literal["preferredNodeAffinity"] = "preferredNodeAffinity"


class PreferredPodAffinityRule(OptionalMoveRule):
    """Moves a pod whose preferred pod affinity or anti-affinity is better met elsewhere."""

    type: Literal["preferredPodAffinity"] = "preferredPodAffinity"


class SoftTopologySpreadRule(OptionalMoveRule):
    """Moves a pod whose `ScheduleAnyway` spread constraint exceeds `maxSkew`."""

    type: Literal["softTopologySpread"] = "softTopologySpread"


class DuplicatesRule(OptionalMoveRule):
    """Moves a pod off a node that has more than an even share of its controller's pods."""

    type: Literal["duplicates"] = "duplicates"

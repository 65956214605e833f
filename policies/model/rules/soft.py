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
    """Moves pods from full nodes to underused nodes, judged by requests."""

    needs_destination: ClassVar[bool] = True
    urgency: ClassVar[Urgency] = Urgency.OPTIONAL

    type: Literal["lowNodeUtilization"] = "lowNodeUtilization"
    thresholds: dict[LabelKey, Share] = Field(
        default=dict.fromkeys((CPU, MEMORY, PODS), 0.2),
        min_length=1,
        description="A node is underused if its requests are at or below all of these.",
    )
    target_thresholds: dict[LabelKey, Share] = Field(
        default=dict.fromkeys((CPU, MEMORY, PODS), 0.5),
        min_length=1,
        description="Pods leave a node that is above any of these. No move takes a node above them.",
    )
    use_deviation_thresholds: Flag = Field(
        default=False, description="Reads both thresholds as distances from the cluster's average."
    )
    number_of_nodes: Count = Field(default=0, description="The rule acts only if more nodes than this are underused.")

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
    included_taints: tuple[TaintName, ...] = Field(default=(), description="Only these taints count.")
    excluded_taints: tuple[TaintName, ...] = Field(default=(), description="These taints do not count.")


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
    """Moves a pod off a node that has more than an even share of the replicas."""

    needs_destination: ClassVar[bool] = True
    urgency: ClassVar[Urgency] = Urgency.OPTIONAL
    must_last: ClassVar[bool] = True

    type: Literal["duplicates"] = "duplicates"


class EvenOutRule(RuleSettings):
    """Spreads a Deployment whose pods are piled up on a few nodes or in one zone.

    The rule moves several pods at once, and always starts the new pods first.
    """

    needs_destination: ClassVar[bool] = True
    urgency: ClassVar[Urgency] = Urgency.OPTIONAL
    must_last: ClassVar[bool] = True
    in_waves: ClassVar[bool] = True
    has_own_limits: ClassVar[bool] = True

    type: Literal["evenOut"] = "evenOut"
    limits: tuple[Limit, ...] = Field(
        default=(Limit(scope="cluster", max=50, window=600.0),),
        description="The rate limits for this rule. Of `eviction.limits`, only those that you have made stricter "
        "apply too.",
    )

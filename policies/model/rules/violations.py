"""The settings of the rules for placement that is no longer allowed."""

import re
from collections.abc import Iterator
from typing import Annotated, ClassVar, Final, Literal

from pydantic import AfterValidator, BeforeValidator, Field

from policies.model.fields import LabelKey, Remark, Seconds, Section, shown
from policies.model.rules.base import RuleSettings, condition_status
from policies.values.taints import belongs_to_drain

_TAINT: Final = re.compile(r"([a-z0-9][-.a-z0-9]*/)?[A-Za-z0-9][-.\w]*(=[A-Za-z0-9][-.\w]*)?", re.ASCII)


def _taint(text: str) -> str:
    if not _TAINT.fullmatch(text):
        raise ValueError(f"invalid taint {shown(text)}: expected key or key=value, without an effect")
    return text


TaintName = Annotated[str, AfterValidator(_taint)]


class NodeTaintsRule(RuleSettings):
    """Moves a pod that does not tolerate a `NoSchedule` taint of its node.

    Cordons, and the taints of autoscalers, drains and Fargate, never count. Temporary taints (`node.kubernetes.io/*`,
    `*/agent-not-ready`) count only if you include them.
    """

    must_last: ClassVar[bool] = True
    is_fix: ClassVar[bool] = True

    type: Literal["nodeTaints"] = "nodeTaints"
    included_taints: tuple[TaintName, ...] = Field(
        default=(), description="Only these taints count, each as `key` or `key=value`."
    )
    excluded_taints: tuple[TaintName, ...] = Field(default=(), description="These taints do not count.")

    def warnings(self) -> Iterator[Remark]:
        """Warn about included taints that never count."""
        yield from super().warnings()
        for index, taint in enumerate(self.included_taints):
            if belongs_to_drain(taint.partition("=")[0]):
                message = f"{taint} belongs to a drain or an autoscaler, so no pod is moved for it"
                yield Remark(at=("includedTaints", index), message=message)


class NodeAffinityRule(RuleSettings):
    """Moves a pod whose node no longer matches its `nodeSelector` or required node affinity."""

    must_last: ClassVar[bool] = True
    is_fix: ClassVar[bool] = True

    type: Literal["nodeAffinity"] = "nodeAffinity"


class NamedCondition(Section):
    """A node condition, such as Node Problem Detector sets."""

    type: LabelKey = Field(description="The condition's type.", examples=["KernelDeadlock"])
    status: Annotated[Literal["True", "False", "Unknown"], BeforeValidator(condition_status)] = Field(
        default="True", description="Its status."
    )
    lasts: Seconds = Field(default=300.0, alias="for", description="How long it must have lasted.")

    def conflicts(self) -> Iterator[Remark]:
        """Reject Ready, since no pod is evicted from a node that is not Ready."""
        if self.type == "Ready":
            yield Remark(at=("type",), message="expected another type than Ready, for which Kubernetes itself evicts")


class NodeConditionsRule(RuleSettings):
    """Moves the pods off a node with a condition, such as one from Node Problem Detector.

    kube-scheduler ignores conditions, so the rule usually needs the extender or the webhook.
    """

    type: Literal["nodeConditions"] = "nodeConditions"
    conditions: tuple[NamedCondition, ...] = Field(
        min_length=1, description="Any one of these conditions counts.", examples=[[{"type": "KernelDeadlock"}]]
    )


class PodAntiAffinityRule(RuleSettings):
    """Moves a pod that breaks a required pod anti-affinity, its own or a neighbour's."""

    must_last: ClassVar[bool] = True
    is_fix: ClassVar[bool] = True

    type: Literal["podAntiAffinity"] = "podAntiAffinity"


class PodAffinityRule(RuleSettings):
    """Moves a pod to the pods that its required pod affinity names.

    It waits while those pods are Pending or rolling out.
    """

    must_last: ClassVar[bool] = True
    is_fix: ClassVar[bool] = True

    type: Literal["podAffinity"] = "podAffinity"


class TopologySpreadRule(RuleSettings):
    """Moves the fewest pods that restore their `DoNotSchedule` topology spread constraints."""

    must_last: ClassVar[bool] = True
    is_fix: ClassVar[bool] = True

    type: Literal["topologySpread"] = "topologySpread"

"""The `drains` section: whose evictions are held until a replacement is Ready, and for how long."""

from pydantic import Field

from policies.model.fields import Flag, Seconds, Section
from policies.model.scope import Selector


class Drains(Section):
    """Evictions by anyone else, such as `kubectl drain` or an autoscaler, wait for the pod's replacement."""

    enabled: Flag = Field(
        default=False,
        description="Whether a drain's evictions wait for their replacements; while `eviction.mode` is `observe`, "
        "they are only recorded. It does not depend on `eviction.surge.enabled`. Default: false, since it needs the "
        "component `drains`.",
    )
    namespace_selector: Selector = Field(
        default_factory=Selector,
        description="The namespaces that are served, by label, among those in `scope` that are not protected. "
        "Default: all of them.",
    )
    deadline: Seconds = Field(
        default=90.0,
        gt=0,
        le=3600,
        description="How long a drain's eviction is held at most, from its first refusal. Default 90s, because "
        "Cluster Autoscaler gives up, and a spot node is gone, after two minutes.",
    )
    long_deadline: Seconds = Field(
        default=300.0,
        gt=0,
        le=3600,
        description="The deadline for `kubectl drain`, Karpenter and `patientCallers`, except on spot nodes, if it "
        "is longer than `deadline`. Default 5m: enough to buy a node and start a pod, and a third of what an "
        "upgrade on EKS waits.",
    )
    patient_callers: tuple[str, ...] = Field(
        default=("eks:node-manager", "aksService", "*@container-engine-robot.iam.gserviceaccount.com"),
        description="The user names of other drainers that wait for `longDeadline`; `*` matches any text. Default: "
        "the node upgrades of EKS, AKS and GKE.",
    )
    max_surges: int = Field(
        default=250,
        ge=1,
        strict=True,
        description="How many pods surge for drains at once. Further ones wait for their turn, until their deadline. "
        "Default 250, the pods of a very large node.",
    )

    @property
    def longest(self) -> float:
        """The deadline of patient drainers, which is never the shorter one."""
        return max(self.deadline, self.long_deadline)

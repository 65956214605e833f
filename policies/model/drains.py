"""The `drains` section: whose evictions are held until a replacement is Ready, and for how long."""

from pydantic import Field

from policies.model.fields import Flag, NamespaceOrAll, Seconds, Section
from policies.model.scope import Selector


class Drains(Section):
    """The evictions of a drain, such as those of kubectl or an autoscaler, wait for the pod's replacement."""

    enabled: Flag = Field(
        default=False,
        description="Whether a drain's evictions wait for their replacements; where Bayplan observes, "
        "they are only recorded. It does not depend on `eviction.surge.enabled`. Default: false, since it needs the "
        "component `drains`.",
    )
    enforce: tuple[NamespaceOrAll, ...] | None = Field(
        default=None,
        description="The namespaces in which drains are held besides those in `enforce`, which must be set. `*` is "
        "every namespace in scope that is not protected. A protected or excluded one that is named, such as "
        "`kube-system`, is served for drains alone. Default: none.",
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
        "Cluster Autoscaler gives up after two minutes.",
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
    held_callers: tuple[str, ...] = Field(
        default=(),
        description="The user names whose evictions are also held on nodes that are neither cordoned nor marked for "
        "removal; `*` matches any text. Default: none, since such callers often take the next pod instead of retrying.",
    )
    exempt_callers: tuple[str, ...] = Field(
        default=(),
        description="The user names whose evictions are never held, whatever the other lists say; `*` matches any "
        "text. Default: none, since VPA, the descheduler of kubernetes-sigs and Ansible are recognised anyway.",
    )
    full_capacity: Flag = Field(
        default=False,
        description="Whether a pod is held even if another replica keeps serving and its PDB lets it go. Default: "
        "false, since there is no gap to prevent.",
    )
    wait_for_nodes: Flag | None = Field(
        default=None,
        description="Whether a hold goes on while the replacement fits on no node, so that an autoscaler can add one. "
        "Default: only on a cloud's nodes, beside Cluster Autoscaler or Karpenter, and while a node is joining.",
    )
    max_surges: int = Field(
        default=250,
        ge=1,
        strict=True,
        description="How many pods surge for drains at once. Further ones wait for their turn, until their deadline. "
        "Default 250, the pods of a very large node.",
    )
    quiet: Flag = Field(
        default=False,
        description="Whether `kubectl drain` is told to retry silently, so that it prints a line a minute for a held "
        "pod, not one every 5 s. Default: false, since it then fails with a `--request-timeout` under a minute, and "
        "may overrun its `--timeout` by as much.",
    )

    @property
    def longest(self) -> float:
        """The deadline of patient drainers, which is never the shorter one."""
        return max(self.deadline, self.long_deadline)

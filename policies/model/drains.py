"""The `drains` section: whose evictions are held until a replacement is Ready, and for how long."""

from pydantic import Field

from policies.model.fields import Flag, NamespaceOrAll, Seconds, Section
from policies.model.scope import Selector


class Drains(Section):
    """In a node drain, Bayplan delays each eviction until the new pod is Ready."""

    enabled: Flag = Field(
        default=False,  # it needs the component `drains`
        description="Delays evictions in the namespaces of `enforce`, even without `eviction.surge.enabled`. "
        "Elsewhere it only records them.",
    )
    enforce: tuple[NamespaceOrAll, ...] = Field(
        default=(),
        description='Further namespaces in which Bayplan helps with drains only. `"*"` means all that are in scope '
        "and not protected. You may also name a protected one, such as `kube-system`.",
    )
    namespace_selector: Selector = Field(
        default_factory=Selector, description="Helps with drains only in namespaces with these labels."
    )
    deadline: Seconds = Field(
        default=90.0,  # Cluster Autoscaler gives up after two minutes
        gt=0,
        le=3600,
        description="The longest delay of an eviction.",
    )
    long_deadline: Seconds = Field(
        default=300.0,  # enough to add a node and start a pod, and a third of what an upgrade on EKS waits
        gt=0,
        le=3600,
        description="The longest delay for `kubectl drain`, Karpenter and `patientCallers`, except on spot nodes.",
    )
    patient_callers: tuple[str, ...] = Field(
        default=("eks:node-manager", "aksService", "*@container-engine-robot.iam.gserviceaccount.com"),
        description="The user names of other tools that retry, and can wait for `longDeadline`; `*` matches any text. "
        "The listed ones upgrade the nodes of EKS, AKS and GKE.",
    )
    held_callers: tuple[str, ...] = Field(
        default=(),  # such callers often take the next pod instead of retrying
        description="User names whose evictions are delayed even if the node is neither cordoned nor marked for "
        "removal.",
    )
    exempt_callers: tuple[str, ...] = Field(
        default=(),
        description="User names whose evictions are never delayed, and start no replacement. Bayplan recognises VPA "
        "and kubernetes-sigs/descheduler by itself.",
    )
    full_capacity: Flag = Field(
        default=False,  # there is no downtime to prevent
        description="Delays an eviction even if another replica keeps serving and the PodDisruptionBudget allows it.",
    )
    wait_for_nodes: Flag | None = Field(
        default=None,
        description="Keeps delaying while the new pod fits on no node, so that an autoscaler can add one. If it is "
        "not set, Bayplan waits on cloud nodes, with Cluster Autoscaler or Karpenter, and while a node joins.",
    )
    max_surges: int = Field(
        default=250,  # the pods of a very large node
        ge=1,
        strict=True,
        description="How many new pods Bayplan starts for drains at once. Further evictions wait for their turn, "
        "until their deadline.",
    )
    quiet: Flag = Field(
        default=False,
        description="Makes `kubectl drain` print a line a minute for a delayed pod, instead of one every 5 s. kubectl "
        "then fails with a `--request-timeout` under a minute, and may overrun its `--timeout` by a minute.",
    )

    @property
    def longest(self) -> float:
        """The deadline of patient drainers, which is never the shorter one."""
        return max(self.deadline, self.long_deadline)

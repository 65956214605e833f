"""The settings that every rule has: a scope, limits and time windows."""

from collections.abc import Iterator
from typing import Annotated, ClassVar

from pydantic import BeforeValidator, Field

from policies.model.eviction import Limit, duplicate_limits
from policies.model.fields import Count, Flag, KindName, Namespace, Remark, Seconds, Section, shown
from policies.model.rules.windows import TimeWindow
from policies.model.scope import Selector
from policies.values.evictions import Urgency


def condition_status(value: object) -> object:
    """Accept a condition's `True` and `False` without quotes, which YAML reads as booleans."""
    return str(value) if isinstance(value, bool) else value


def _priority(value: object) -> object:
    if isinstance(value, bool) or not isinstance(value, int | str):
        raise ValueError(f"expected a whole number or the name of a PriorityClass, got {shown(value)}")  # noqa: TRY004
    return int(value) if isinstance(value, str) and value.removeprefix("-").isdecimal() else value


Priority = Annotated[int | str, BeforeValidator(_priority)]


class RuleNamespaces(Section):
    """Namespaces, by name."""

    include: tuple[Namespace, ...] = Field(default=(), description="Only pods in these namespaces.")
    exclude: tuple[Namespace, ...] = Field(default=(), description="No pods in these namespaces.")


class OwnerKinds(Section):
    """Kinds of a pod's controller or workload, such as `ReplicaSet` or `Deployment`."""

    include: tuple[KindName, ...] = Field(default=(), description="Only pods with such an owner, such as `Deployment`.")
    exclude: tuple[KindName, ...] = Field(default=(), description="No pods with such an owner.")


class RuleScope(Section):
    """Narrows the policy's `scope` for one rule. A pod must match every field."""

    namespaces: RuleNamespaces = Field(default_factory=RuleNamespaces, description="Only pods in these namespaces.")
    namespace_selector: Selector = Field(
        default_factory=Selector, description="Only pods in namespaces with these labels."
    )
    pod_selector: Selector = Field(default_factory=Selector, description="Only pods with these labels.")
    node_selector: Selector = Field(default_factory=Selector, description="Only pods on nodes with these labels.")
    owner_kinds: OwnerKinds = Field(default_factory=OwnerKinds, description="Only pods with these kinds of owner.")
    priority_below: Priority | None = Field(
        default=None,
        description="Only pods whose priority is below this number or PriorityClass. If no pod has that class, the "
        "rule matches nothing.",
    )
    min_replicas: Count = Field(default=0, description="Only workloads with at least this many pods, Ready or not.")
    min_pod_age: Seconds = Field(default=0.0, description="Only pods that started at least this long ago.")
    only_with_pdb: Flag = Field(default=False, description="Only pods that have a PodDisruptionBudget.")


class RuleSettings(Section):
    """The settings that every rule has."""

    # True if only the extender can bring the replacement to a better node. Other rules serve every scheduler's pods.
    needs_steering: ClassVar[bool] = False
    # True if the type runs even when the policy does not list it. It then cannot be listed under another name.
    built_in: ClassVar[bool] = False
    # True if a pod may as well stay where it is, so that only a better node justifies its eviction.
    needs_destination: ClassVar[bool] = False
    # True if its trouble may pass by itself, so that it waits for `eviction.misplacedFor`.
    must_last: ClassVar[bool] = False
    # True if as many pods of a Deployment may move at once as its rolling update allows.
    in_waves: ClassVar[bool] = False
    # True if its `limits` replace `eviction.limits`, so that its many moves use up nothing that others need.
    has_own_limits: ClassVar[bool] = False
    # True if it fixes a hard constraint. Its surges then come in waves, and skip the preset's `eviction.limits`.
    is_fix: ClassVar[bool] = False
    urgency: ClassVar[Urgency] = Urgency.REPAIR

    type: str = Field(default="", description="Which rule this is. You need it only if NAME is your own.")
    enabled: Flag = Field(default=True, description="Whether the rule runs, once it is listed.")
    scope: RuleScope = Field(default_factory=RuleScope, description="Which pods the rule may evict.")
    limits: tuple[Limit, ...] = Field(
        default=(), description="Rate limits for this rule, in addition to `eviction.limits`."
    )
    windows: tuple[TimeWindow, ...] = Field(
        default=(), description="Maintenance windows: the rule evicts only at these times."
    )
    without_destination: Flag = Field(
        default=False,
        description="Evicts a pod even if it fits on no other node, so that an autoscaler adds one. The new pod may "
        "stay Pending.",
    )

    @classmethod
    def __pydantic_init_subclass__(cls, **kwargs: object) -> None:
        """Keep the description of `type`, which each subclass declares again."""
        cls.model_fields["type"].description = RuleSettings.model_fields["type"].description

    def conflicts(self) -> Iterator[Remark]:
        """Reject duplicate limits, and `withoutDestination` for a rule that needs one."""
        yield from duplicate_limits(self.limits)
        # A pod that is moved for load fits the node that it left, so it would return and no autoscaler would act.
        if self.without_destination and (self.needs_destination or self.needs_steering):
            message = f"expected false, because {self.type} moves a pod only to a better node"
            yield Remark(at=("withoutDestination",), message=message)

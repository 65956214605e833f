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

    include: tuple[Namespace, ...] = Field(default=(), description="Only these. Default: all.")
    exclude: tuple[Namespace, ...] = Field(default=(), description="Not these. Default none.")


class OwnerKinds(Section):
    """Kinds of a pod's controller or workload, such as `ReplicaSet` or `Deployment`."""

    include: tuple[KindName, ...] = Field(default=(), description="Only these. Default: all.")
    exclude: tuple[KindName, ...] = Field(default=(), description="Not these. Default none.")


class RuleScope(Section):
    """Narrows the policy's `scope` for one rule. A pod must match every field."""

    namespaces: RuleNamespaces = Field(default_factory=RuleNamespaces, description="Its namespace.")
    namespace_selector: Selector = Field(default_factory=Selector, description="Its namespace's labels.")
    pod_selector: Selector = Field(default_factory=Selector, description="Its labels.")
    node_selector: Selector = Field(default_factory=Selector, description="Its node's labels.")
    owner_kinds: OwnerKinds = Field(default_factory=OwnerKinds, description="Its owners.")
    priority_below: Priority | None = Field(
        default=None,
        description="Only pods of a priority below this number or PriorityClass. If no pod has that class, the rule "
        "matches nothing. Default: all.",
    )
    min_replicas: Count = Field(
        default=0, description="Only workloads with at least this many pods, Ready or not. Default 0."
    )
    min_pod_age: Seconds = Field(default=0.0, description="Only pods that started at least this long ago. Default 0s.")
    only_with_pdb: Flag = Field(default=False, description="Only pods with a PodDisruptionBudget. Default false.")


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
    urgency: ClassVar[Urgency] = Urgency.REPAIR

    type: str = Field(default="", description="Which rule it is. Default: the rule's name.")
    enabled: Flag = Field(default=True, description="Whether the rule runs. Default true.")
    scope: RuleScope = Field(default_factory=RuleScope, description="Which pods it may evict.")
    limits: tuple[Limit, ...] = Field(
        default=(), description="Limits on this rule's evictions, besides `eviction.limits`. Default none."
    )
    windows: tuple[TimeWindow, ...] = Field(default=(), description="When it may evict. Default: always.")
    without_destination: Flag = Field(
        default=False,
        description="Evict a pod that fits no other node, so that an autoscaler adds one. Default false: the "
        "replacement may stay Pending.",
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

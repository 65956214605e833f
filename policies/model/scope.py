"""Which pods Bayplan may place and evict, and how their scheduler is configured."""

from collections.abc import Iterable, Iterator
from typing import Final, Literal

from pydantic import Field

from policies.model.fields import (
    ExtendedResource,
    LabelKey,
    LabelValue,
    Namespace,
    Remark,
    ResourceGroup,
    SchedulerName,
    Section,
)
from policies.model.scheduler_profiles import SchedulerProfile
from policies.values.grouping import group_by
from policies.values.resources import LabelSelector, Operator, Requirement

_WITH_VALUES: Final = frozenset({"In", "NotIn"})
_BOTH: Final = (("operator",), ("values",))


class Namespaces(Section):
    """The namespaces to include in the scope or exclude from it."""

    include: tuple[Namespace, ...] = Field(
        default=(), description="Only these namespaces are in scope. Empty means all."
    )
    exclude: tuple[Namespace, ...] = Field(
        # Bayplan depends on these, and must always be able to recover.
        default=("kube-system", "bayplan-system", "monitoring"),
        description="These namespaces are never in scope.",
    )

    def conflicts(self) -> Iterator[Remark]:
        """Reject a namespace that is both included and excluded."""
        for index, name in enumerate(self.include):
            if name in self.exclude:
                yield Remark(
                    at=("include", index),
                    message=f"{name!r} is also in exclude ({', '.join(self.exclude)}); remove it from one of the lists",
                    about=(("include",), ("exclude",)),
                )

    def cover(self, namespace: str) -> bool:
        return namespace not in self.exclude and (not self.include or namespace in self.include)


class SelectorRequirement(Section):
    """A `matchExpressions` entry."""

    key: LabelKey = Field(description="The label's key.", examples=["app"])
    operator: Literal["In", "NotIn", "Exists", "DoesNotExist"] = Field(
        description="As in Kubernetes: a missing label matches NotIn and DoesNotExist.",
        examples=["Exists"],
    )
    values: tuple[LabelValue, ...] = Field(
        default=(), description="At least one value for In and NotIn, otherwise none."
    )

    def conflicts(self) -> Iterator[Remark]:
        """Reject values that do not suit the operator."""
        got = f"for operator {self.operator}, got {len(self.values)}"
        if self.operator in _WITH_VALUES and not self.values:
            yield Remark(at=("values",), message=f"expected at least one value {got}", about=_BOTH)
        if self.operator not in _WITH_VALUES and self.values:
            yield Remark(at=("values",), message=f"expected no values {got}", about=_BOTH)


class Selector(Section):
    """A Kubernetes label selector; an empty one matches everything."""

    match_labels: dict[LabelKey, LabelValue] = Field(
        default_factory=dict, description="Labels that must have exactly these values."
    )
    match_expressions: tuple[SelectorRequirement, ...] = Field(
        default=(), description="Further requirements, all of which must hold."
    )

    def warnings(self) -> Iterator[Remark]:
        """Warn about contradictory requirements on one label."""
        by_key = group_by(self.compiled().requirements, lambda requirement: requirement.key)
        for about_key in by_key.values():
            if _contradict(about_key):
                words = " and ".join(map(str, about_key))
                yield Remark(at=(), message=f"{words} contradict each other: the selector matches no pod")

    def compiled(self) -> LabelSelector:
        """Convert this section to a `LabelSelector` that can be matched against labels."""
        exact = tuple(Requirement(key, Operator.IN, (value,)) for key, value in self.match_labels.items())
        return LabelSelector(
            exact + tuple(Requirement(r.key, Operator(r.operator), r.values) for r in self.match_expressions)
        )


def _contradict(requirements: Iterable[Requirement]) -> bool:
    """Return whether the requirements on a label can never all be met, whether or not the label is set."""
    requirements = tuple(requirements)
    key = requirements[0].key
    unnamed = "\0"  # stands for every value that no requirement names
    values = {unnamed, *(value for requirement in requirements for value in requirement.values)}
    states: list[dict[str, str]] = [{}, *({key: value} for value in values)]
    return not any(all(requirement.matches(labels) for requirement in requirements) for labels in states)


class Scheduler(Section):
    """Settings of kube-scheduler that decide where a pod fits.

    The API does not show them, so repeat them here.
    """

    ignored_resources: tuple[ExtendedResource, ...] = Field(
        default=(),  # the extender that manages them may filter out a node that Bayplan chose
        description="Extended resources that kube-scheduler does not check (`ignoredByScheduler`, or "
        "`ignoredResources` of NodeResourcesFit). Bayplan then ignores them too, unless a node advertises them or DRA "
        "serves them.",
    )
    ignored_resource_groups: tuple[ResourceGroup, ...] = Field(
        default=(), description="The same for whole domains, as in `ignoredResourceGroups` of NodeResourcesFit."
    )
    profiles: tuple[SchedulerProfile, ...] = Field(
        default=(),
        description="The hard rules that your scheduler profiles add to every pod. `bayplan doctor` prints them for "
        "your cluster.",
    )

    def conflicts(self) -> Iterator[Remark]:
        """Reject two profiles with the same name."""
        names = [profile.scheduler_name for profile in self.profiles]
        for index, name in enumerate(names):
            if name in names[:index]:
                message = f"expected one profile for each scheduler, got {name!r} twice"
                yield Remark(at=("profiles", index, "schedulerName"), message=message)

    def ignores(self, resource: str) -> bool:
        """Return whether kube-scheduler is configured to ignore a resource, by its name or its domain."""
        group, _, name = resource.partition("/")
        return resource in self.ignored_resources or (bool(name) and group in self.ignored_resource_groups)


class Scope(Section):
    """Which pods Bayplan looks at. A pod is in scope if its namespace, its labels and its scheduler all match."""

    namespaces: Namespaces = Field(default_factory=Namespaces, description="Which namespaces are in scope.")
    pod_selector: Selector = Field(default_factory=Selector, description="Only pods with these labels are in scope.")
    scheduler_names: tuple[SchedulerName, ...] = Field(
        default=("bayplan-scheduler",),
        description="The values of `spec.schedulerName` that are in scope. While Bayplan observes, it also reports on "
        "other schedulers' pods.",
        min_length=1,
    )
    enrolment: bool = Field(
        default=False,  # it needs the component `enrolment`
        description="Assigns new pods of ReplicaSets and StatefulSets in the namespaces of `enforce` to the second "
        "scheduler. Only the layout `base` uses this.",
    )
    exclude_nodes: tuple[Selector, ...] = Field(
        default=(),
        description="Bayplan ignores nodes that match any of these selectors, and moves no pod from or to them.",
        examples=[[{"matchLabels": {"pool": "appliances"}}]],
    )

    def conflicts(self) -> Iterator[Remark]:
        """Reject a selector that would leave out every node."""
        for index, selector in enumerate(self.exclude_nodes):
            if not selector.compiled().requirements:
                message = "expected matchLabels or matchExpressions, got an empty selector, which matches every node"
                yield Remark(at=("excludeNodes", index), message=message)

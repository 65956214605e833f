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
from policies.values.resources import LabelSelector, Operator, Requirement

_WITH_VALUES: Final = frozenset({"In", "NotIn"})
_BOTH: Final = (("operator",), ("values",))


class Namespaces(Section):
    """Namespaces by name."""

    include: tuple[Namespace, ...] = Field(
        default=(),
        description="Only pods of these namespaces are in scope. Default: empty, which means every namespace that is "
        "not excluded, so that a new namespace needs no change here.",
    )
    exclude: tuple[Namespace, ...] = Field(
        default=("kube-system", "bayplan-system", "monitoring"),
        description="Pods of these namespaces are never in scope. Default: the cluster's own components, Bayplan and "
        "the usual home of its metrics, because a scheduler that holds back what it depends on cannot recover.",
    )

    def conflicts(self) -> Iterator[Remark]:
        """Refuse a namespace that is both in and out."""
        for index, name in enumerate(self.include):
            if name in self.exclude:
                yield Remark(
                    at=("include", index),
                    message=f"{name!r} is also in exclude (which holds {', '.join(self.exclude)}); allowed is one of "
                    "them",
                    about=(("include",), ("exclude",)),
                )

    def cover(self, namespace: str) -> bool:
        """Return whether pods of this namespace are in scope."""
        return namespace not in self.exclude and (not self.include or namespace in self.include)


class SelectorRequirement(Section):
    """A `matchExpressions` entry."""

    key: LabelKey = Field(description="The label that is looked at.", examples=["app"])
    operator: Literal["In", "NotIn", "Exists", "DoesNotExist"] = Field(
        description="How it is compared, with Kubernetes' meaning: a missing label meets NotIn and DoesNotExist.",
        examples=["Exists"],
    )
    values: tuple[LabelValue, ...] = Field(
        default=(),
        description="What it is compared with: at least one value for In and NotIn, none for Exists and DoesNotExist. "
        "Default: empty, as half of the operators take none.",
    )

    def conflicts(self) -> Iterator[Remark]:
        """Refuse values where there may be none, and their absence where there must be some."""
        seen = f"operator {self.operator} with {len(self.values)} values"
        if self.operator in _WITH_VALUES and not self.values:
            yield Remark(at=("values",), message=f"{seen}; allowed is one value or more", about=_BOTH)
        if self.operator not in _WITH_VALUES and self.values:
            yield Remark(at=("values",), message=f"{seen}; allowed is none", about=_BOTH)


class Selector(Section):
    """A Kubernetes label selector; an empty one matches everything."""

    match_labels: dict[LabelKey, LabelValue] = Field(
        default_factory=dict,
        description="Labels that must be present with exactly these values. Default: none, which asks for nothing.",
    )
    match_expressions: tuple[SelectorRequirement, ...] = Field(
        default=(),
        description="Further requirements, all of which must hold. Default: none, which asks for nothing.",
    )

    def warnings(self) -> Iterator[Remark]:
        """Warn about contradictory requirements on one label."""
        by_key: dict[str, list[Requirement]] = {}
        for requirement in self.compiled().requirements:
            by_key.setdefault(requirement.key, []).append(requirement)
        for about_key in by_key.values():
            if _contradict(about_key):
                words = " and ".join(_words(requirement) for requirement in about_key)
                yield Remark(at=(), message=f"{words} contradict each other: the selector matches no pod")

    def compiled(self) -> LabelSelector:
        """Return the value that decisions match labels against."""
        exact = tuple(Requirement(key, Operator.IN, (value,)) for key, value in self.match_labels.items())
        return LabelSelector(
            exact + tuple(Requirement(r.key, Operator(r.operator), r.values) for r in self.match_expressions)
        )


def _contradict(requirements: Iterable[Requirement]) -> bool:
    """Return whether the requirements on one label fail for every value and for its absence."""
    requirements = tuple(requirements)
    key = requirements[0].key
    unnamed = "\0"  # stands for every value that no requirement names
    values = {unnamed, *(value for requirement in requirements for value in requirement.values)}
    states: list[dict[str, str]] = [{}, *({key: value} for value in values)]
    return not any(all(requirement.matches(labels) for requirement in requirements) for labels in states)


def _words(requirement: Requirement) -> str:
    named = f" ({', '.join(requirement.values)})" if requirement.values else ""
    return f"{requirement.key} {requirement.operator}{named}"


class Scheduler(Section):
    """Settings of kube-scheduler that decide where a pod fits and that the API does not show."""

    ignored_resources: tuple[ExtendedResource, ...] = Field(
        default=(),
        description="Extended resources that kube-scheduler does not check: an extender's `managedResources` with "
        "`ignoredByScheduler`, and `ignoredResources` of NodeResourcesFit. Destinations and plans leave them out, "
        "unless a node advertises them or DRA serves them. Default: none, because the extender that manages them may "
        "refuse a node that Bayplan chose.",
    )
    ignored_resource_groups: tuple[ResourceGroup, ...] = Field(
        default=(),
        description="The same for all resources of a domain, as `ignoredResourceGroups` of NodeResourcesFit. Default: "
        "none, as in kube-scheduler.",
    )
    profiles: tuple[SchedulerProfile, ...] = Field(
        default=(),
        description="The hard rules in the `pluginConfig` of kube-scheduler's profiles. Destinations and plans keep "
        "to them. Default: none, as in kube-scheduler.",
    )

    def conflicts(self) -> Iterator[Remark]:
        """Refuse two profiles of one name."""
        names = [profile.scheduler_name for profile in self.profiles]
        for index, name in enumerate(names):
            if name in names[:index]:
                message = f"expected one profile for each scheduler, got {name!r} twice"
                yield Remark(at=("profiles", index, "schedulerName"), message=message)

    def ignores(self, resource: str) -> bool:
        """Return whether a resource is listed, by name or by domain."""
        group, _, name = resource.partition("/")
        return resource in self.ignored_resources or (bool(name) and group in self.ignored_resource_groups)


class Scope(Section):
    """The pods in scope: by namespace, label and scheduler name, all three at once. And the nodes that are not."""

    namespaces: Namespaces = Field(default_factory=Namespaces, description="Which namespaces are in scope.")
    pod_selector: Selector = Field(
        default_factory=Selector,
        description="Which pods of these namespaces are in scope, by label. Default: empty, which means all of them.",
    )
    scheduler_names: tuple[SchedulerName, ...] = Field(
        default=("bayplan-scheduler",),
        description="Pods whose `spec.schedulerName` is one of these are in scope. Default: the scheduler of the "
        "shipped base layout; name `default-scheduler` where Bayplan extends the cluster's own one. Observing also "
        "judges other schedulers' pods, and marks them `only if placed by` one of these.",
        min_length=1,
    )
    enrolment: bool = Field(
        default=False,
        description="Whether the label `bayplan.dev/enroll=true` on a namespace gives new pods of its ReplicaSets and "
        "StatefulSets to `bayplan-scheduler`, and so brings their running pods into scope. Default: false, because it "
        "needs the component `enrolment`.",
    )
    exclude_nodes: tuple[Selector, ...] = Field(
        default=(),
        description="Nodes that match any of these label selectors are left out: no pod is evicted from them or moved "
        "to them, the extender does not score them, and they count in no share of nodes. Default: none. Fargate, "
        "virtual-kubelet and Windows nodes are left out anyway while they lack the series of a resource.",
        examples=[[{"matchLabels": {"pool": "appliances"}}]],
    )

    def conflicts(self) -> Iterator[Remark]:
        """Reject a selector that would leave out every node."""
        for index, selector in enumerate(self.exclude_nodes):
            if not selector.compiled().requirements:
                message = "expected matchLabels or matchExpressions, got an empty selector, which matches every node"
                yield Remark(at=("excludeNodes", index), message=message)

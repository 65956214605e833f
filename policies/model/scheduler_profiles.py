"""Rules that a kube-scheduler profile adds to every pod. Field names match kube-scheduler's configuration."""

from collections.abc import Iterator
from typing import Annotated, Literal

from pydantic import Field, Strict

from policies.model.fields import LabelKey, Remark, SchedulerName, Section
from policies.values.pods import SpreadConstraint
from policies.values.resources import LabelSelector, NodeSelectorTerm, Operator, Requirement


class DefaultConstraint(Section):
    """An entry of PodTopologySpread's `defaultConstraints`."""

    topology_key: LabelKey = Field(
        description="The node label whose values are the domains.", examples=["kubernetes.io/hostname"]
    )
    max_skew: Annotated[int, Strict()] = Field(
        ge=1, description="The largest allowed difference in pod count between two domains.", examples=[1]
    )
    when_unsatisfiable: Literal["DoNotSchedule", "ScheduleAnyway"] = Field(
        description="Only DoNotSchedule rules out nodes.", examples=["DoNotSchedule"]
    )
    min_domains: Annotated[int, Strict()] = Field(
        default=1, ge=1, description="If there are fewer domains than this, the global minimum is 0."
    )
    node_affinity_policy: Literal["Honor", "Ignore"] = Field(
        default="Honor", description="Whether only nodes that meet the pod's node affinity count."
    )
    node_taints_policy: Literal["Honor", "Ignore"] = Field(
        default="Ignore", description="Whether only nodes whose taints the pod tolerates count."
    )

    def compiled(self, selector: LabelSelector) -> SpreadConstraint:
        """Convert this entry to a `SpreadConstraint` that counts the pods matching `selector`."""
        return SpreadConstraint(
            topology_key=self.topology_key,
            max_skew=self.max_skew,
            selector=selector,
            min_domains=self.min_domains,
            honour_affinity=self.node_affinity_policy == "Honor",
            honour_taints=self.node_taints_policy == "Honor",
        )


class NodeRequirement(Section):
    """A requirement on a node's label or field."""

    key: LabelKey = Field(description="The label, or the field `metadata.name`.", examples=["pool"])
    operator: Literal["In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt"] = Field(
        description="How the label or field is compared, as in a node affinity.", examples=["Exists"]
    )
    values: tuple[str, ...] = Field(default=(), description="The values to compare with.")

    def conflicts(self) -> Iterator[Remark]:
        """Reject values that do not suit the operator."""
        match self.operator:
            case "In" | "NotIn":
                expected = "one value or more"
                valid = bool(self.values)
            case "Gt" | "Lt":
                expected = "one integer"
                valid = len(self.values) == 1 and self.values[0].removeprefix("-").isdecimal()
            case _:
                expected = "no values"
                valid = not self.values
        if not valid:
            message = f"expected {expected} for operator {self.operator}, got {list(self.values)}"
            yield Remark(at=("values",), message=message, about=(("operator",), ("values",)))

    def compiled(self) -> Requirement:
        """Convert this section to the form in which it is matched against nodes."""
        return Requirement(self.key, Operator(self.operator), self.values)


class NodeTerm(Section):
    """A term of a node affinity; all its requirements must hold."""

    match_expressions: tuple[NodeRequirement, ...] = Field(default=(), description="Requirements on labels.")
    match_fields: tuple[NodeRequirement, ...] = Field(default=(), description="Requirements on fields.")

    def compiled(self) -> NodeSelectorTerm:
        """Convert this section to the form in which it is matched against nodes."""
        expressions = tuple(requirement.compiled() for requirement in self.match_expressions)
        return NodeSelectorTerm(expressions, tuple(requirement.compiled() for requirement in self.match_fields))


class RequiredNodes(Section):
    """A required node affinity."""

    node_selector_terms: tuple[NodeTerm, ...] = Field(
        default=(), description="A node must meet one of these. Empty allows every node."
    )


class AddedAffinity(Section):
    """NodeAffinity's `addedAffinity`, without its preferences."""

    required_during_scheduling_ignored_during_execution: RequiredNodes = Field(
        default_factory=RequiredNodes, description="The nodes that the profile may use."
    )


class SchedulerProfile(Section):
    """The rules that a kube-scheduler profile adds to every pod. `bayplan doctor` prints them for your cluster."""

    scheduler_name: SchedulerName = Field(description="The profile's name.", examples=["default-scheduler"])
    default_constraints: tuple[DefaultConstraint, ...] = Field(
        default=(),  # kube-scheduler's built-in ones exclude no node
        description="The `defaultConstraints` of PodTopologySpread, which apply to pods without their own.",
    )
    added_affinity: AddedAffinity = Field(
        default_factory=AddedAffinity, description="The required part of NodeAffinity's `addedAffinity`."
    )

    @property
    def hard_constraints(self) -> tuple[DefaultConstraint, ...]:
        """The default constraints that rule out nodes."""
        return tuple(
            constraint for constraint in self.default_constraints if constraint.when_unsatisfiable == "DoNotSchedule"
        )

    @property
    def node_terms(self) -> tuple[NodeSelectorTerm, ...] | None:
        required = self.added_affinity.required_during_scheduling_ignored_during_execution
        return tuple(term.compiled() for term in required.node_selector_terms) or None

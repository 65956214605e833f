"""The settings of the rules for pods that crash, have failed, are stuck in a state or are too old."""

from collections.abc import Iterator
from typing import Annotated, ClassVar, Literal

from pydantic import BeforeValidator, Field, Strict

from policies.model.fields import Flag, Remark, Seconds, Section
from policies.model.rules.base import RuleSettings, condition_status
from policies.values.evictions import Urgency

ExitCode = Annotated[int, Strict()]
State = Literal[
    "Running",
    "Pending",
    "Succeeded",
    "Failed",
    "Unknown",
    "NodeAffinity",
    "NodeLost",
    "Shutdown",
    "UnexpectedAdmissionError",
    "PodInitializing",
    "ContainerCreating",
    "ImagePullBackOff",
    "CrashLoopBackOff",
    "CreateContainerConfigError",
    "ErrImagePull",
    "CreateContainerError",
    "InvalidImageName",
    "OOMKilled",
    "Error",
    "Completed",
    "DeadlineExceeded",
    "Evicted",
    "ContainerCannotRun",
    "StartError",
]


class TooManyRestarts(RuleSettings):
    """Replaces a pod whose containers have restarted too often.

    100 restarts take about eight hours.
    """

    type: Literal["tooManyRestarts"] = "tooManyRestarts"
    threshold: Annotated[int, Strict()] = Field(
        default=100,
        ge=1,
        description="How many restarts are too many, summed over the pod's containers and its whole life.",
    )
    states: tuple[Literal["Running", "CrashLoopBackOff"], ...] = Field(
        default=(), description="Only pods in one of these states."
    )
    include_init_containers: Flag = Field(default=False, description="Counts init containers and sidecars too.")


class FailedPods(RuleSettings):
    """Deletes Failed pods, with their logs.

    A Job's pods stay, unless the rule's `scope.ownerKinds.include` names `Job`.
    """

    urgency: ClassVar[Urgency] = Urgency.OPTIONAL

    type: Literal["failedPods"] = "failedPods"
    older_than: Seconds = Field(default=3600.0, description="Only pods that are at least this old.")
    reasons: tuple[str, ...] = Field(
        default=(),
        description="Only if the pod or a container has one of these reasons, such as `Evicted`.",
    )
    exit_codes: tuple[ExitCode, ...] = Field(
        default=(), description="Only if a container ended with one of these codes."
    )
    include_init_containers: Flag = Field(default=False, description="Looks at init containers too.")


class PodConditionMatch(Section):
    """Matches a condition of a pod. For a Ready pod, Bayplan keeps only the condition `Ready`."""

    type: str = Field(default="", description="The condition's type.")
    status: Annotated[Literal["", "True", "False", "Unknown"], BeforeValidator(condition_status)] = Field(
        default="", description="Its status."
    )
    reason: str = Field(default="", description="Its reason.")
    lasting: Seconds = Field(default=0.0, description="How long it must have been unchanged.")

    def conflicts(self) -> Iterator[Remark]:
        """Reject an entry that matches every condition."""
        if not (self.type or self.status or self.reason or self.lasting):
            yield Remark(at=("type",), message="expected at least one of type, status, reason and lasting")


class PodLifetime(RuleSettings):
    """Replaces pods by age or state, the oldest first.

    A pod must match every filter that you set. A pod that has ended is deleted.
    """

    urgency: ClassVar[Urgency] = Urgency.OPTIONAL

    type: Literal["podLifetime"] = "podLifetime"
    older_than: Seconds | None = Field(default=None, description="Only pods that are at least this old.")
    states: tuple[State, ...] = Field(
        default=(), description="Only if the pod or a container is in one of these states."
    )
    conditions: tuple[PodConditionMatch, ...] = Field(
        default=(),
        description="Only pods with one of these conditions. Of a Ready pod, Bayplan sees only the condition `Ready`.",
    )
    exit_codes: tuple[ExitCode, ...] = Field(
        default=(), description="Only if a container ended with one of these codes."
    )
    include_init_containers: Flag = Field(default=False, description="Looks at init containers too.")
    include_ephemeral_containers: Flag = Field(
        default=False, description="Looks at the states of ephemeral containers too."
    )

    def conflicts(self) -> Iterator[Remark]:
        """Reject a rule without a filter, which would restart every pod."""
        yield from super().conflicts()
        if self.enabled and self.older_than is None and not (self.states or self.conditions or self.exit_codes):
            yield Remark(
                at=("olderThan",),
                message="expected at least one of olderThan, states, conditions and exitCodes",
                about=(("olderThan",), ("states",), ("conditions",), ("exitCodes",)),
            )

    def warnings(self) -> Iterator[Remark]:
        """Warn if every running pod matches, since its replacement then does too."""
        yield from super().warnings()
        narrowed = self.older_than or self.conditions or self.exit_codes
        if self.enabled and "Running" in self.states and not narrowed:
            message = "Running matches every healthy pod, so pods are restarted again and again; set olderThan"
            yield Remark(at=("states",), message=message)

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
    """Restarts a pod whose containers have restarted too often, the worst first."""

    type: Literal["tooManyRestarts"] = "tooManyRestarts"
    threshold: Annotated[int, Strict()] = Field(
        default=100,
        ge=1,
        description="How many restarts are too many, summed over the pod's containers and its whole life. Default 100.",
    )
    states: tuple[Literal["Running", "CrashLoopBackOff"], ...] = Field(
        default=(), description="Only pods in one of these states. Default: any."
    )
    include_init_containers: Flag = Field(
        default=False, description="Whether init containers count too. Default false."
    )


class FailedPods(RuleSettings):
    """Removes Failed pods, with their logs. A Job's pods stay unless `scope.ownerKinds.include` names `Job`."""

    urgency: ClassVar[Urgency] = Urgency.OPTIONAL

    type: Literal["failedPods"] = "failedPods"
    older_than: Seconds = Field(default=3600.0, description="The pod's minimum age. Default 1h.")
    reasons: tuple[str, ...] = Field(
        default=(), description="Reasons of the pod or a container, such as `Evicted`. Default: any."
    )
    exit_codes: tuple[ExitCode, ...] = Field(
        default=(), description="A container must have ended with one of these. Default: any."
    )
    include_init_containers: Flag = Field(
        default=False, description="Whether init containers count too. Default false."
    )


class PodConditionMatch(Section):
    """Matches a condition of a pod. For a Ready pod, Bayplan keeps only the condition `Ready`."""

    type: str = Field(default="", description="Default: any.")
    status: Annotated[Literal["", "True", "False", "Unknown"], BeforeValidator(condition_status)] = Field(
        default="", description="Default: any."
    )
    reason: str = Field(default="", description="Default: any.")
    lasting: Seconds = Field(default=0.0, description="How long it must have been unchanged. Default 0s.")

    def conflicts(self) -> Iterator[Remark]:
        """Reject an entry that matches every condition."""
        if not (self.type or self.status or self.reason or self.lasting):
            yield Remark(at=("type",), message="expected at least one of type, status, reason and lasting")


class PodLifetime(RuleSettings):
    """Restarts a pod that matches every filter given, the oldest first. A pod that has ended is removed."""

    urgency: ClassVar[Urgency] = Urgency.OPTIONAL

    type: Literal["podLifetime"] = "podLifetime"
    older_than: Seconds | None = Field(default=None, description="The pod's minimum age. Default: any.")
    states: tuple[State, ...] = Field(
        default=(), description="The pod or a container must be in one of these. Default: any."
    )
    conditions: tuple[PodConditionMatch, ...] = Field(
        default=(), description="The pod must have one of these conditions. Default: any."
    )
    exit_codes: tuple[ExitCode, ...] = Field(
        default=(), description="A container must have ended with one of these. Default: any."
    )
    include_init_containers: Flag = Field(
        default=False, description="Whether init containers count too. Default false."
    )
    include_ephemeral_containers: Flag = Field(
        default=False, description="Whether their states count too. Default false."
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

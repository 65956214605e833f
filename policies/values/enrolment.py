"""The labels of enrolment, and the object by which the descheduler switches its admission policy."""

from dataclasses import dataclass
from typing import Final

SECOND_SCHEDULER: Final = "bayplan-scheduler"
ENROLL: Final = "bayplan.dev/enroll"  # "true" on a namespace enrols it, "false" on a pod template opts out
ENROLLED: Final = "bayplan.dev/enrolled"  # set by admission on the pods that it gives to the second scheduler
ENROLLED_KINDS: Final = frozenset({"ReplicaSet", "StatefulSet"})


@dataclass(frozen=True, slots=True, kw_only=True)
class Enrolment:
    """The parameter of the admission policy, and what the descheduler last found out about it.

    Admission enrols pods while it is `enabled` and not `stopped`, which only an operator sets. `include` (empty: all)
    and `exclude` narrow down the labelled namespaces. `working` means that a probe has passed through admission;
    `message` says why not.
    """

    enabled: bool = False
    stopped: bool = False
    include: tuple[str, ...] = ()
    exclude: tuple[str, ...] = ()
    working: bool = False
    message: str = ""

    @property
    def admits(self) -> bool:
        """Whether the admission policy is configured to enrol pods."""
        return self.enabled and not self.stopped

    def covers(self, namespace: str) -> bool:
        """Return whether the label has an effect on this namespace."""
        return namespace not in self.exclude and (not self.include or namespace in self.include)

"""The labels and the switch for enrolment, which assigns new pods to the second scheduler at admission."""

from dataclasses import dataclass
from typing import Final

from policies.values.workload_kinds import REPLICA_SET, STATEFUL_SET

SECOND_SCHEDULER: Final = "bayplan-scheduler"
ENROLL: Final = "bayplan.dev/enroll"
"""Set this label to `"false"` on a pod template to keep its pods from the second scheduler and the steering webhook."""
ENROLLED: Final = "bayplan.dev/enrolled"
"""A label on the pods that admission has assigned to the second scheduler."""
ENROLLED_KINDS: Final = frozenset({REPLICA_SET.name, STATEFUL_SET.name})  # as in the admission policy

NONE_LISTED: Final = "no namespace in enforce exists"


@dataclass(frozen=True, slots=True, kw_only=True)
class Enrolment:
    """The parameter object of the enrolment admission policy, with its last known status.

    Pods are enrolled at admission while `enabled` is set and `stopped` is not. Only an operator sets `stopped`. A
    namespace must pass `include` and `exclude`; an empty `include` allows every namespace. `working` means that a probe
    has confirmed that admission works. Otherwise `message` gives the reason.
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
        return namespace not in self.exclude and (not self.include or namespace in self.include)

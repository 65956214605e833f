"""What counts as an incident, and the little that is normal while a service starts."""

from collections.abc import Iterable
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Final

_OWN_LOGGERS: Final = frozenset({"bayplan", "descheduler", "extender", "policies", "sources", "webhook"})
# These errors report the user's mistake, and the service has handled it correctly.
_USER_ERRORS: Final = ("policy rejected", "cannot listen on")
_HISTORY_IS_GROWING: Final = "no-history: not enough history"


class IncidentKind(StrEnum):
    """The kinds of incidents. A test expects one with the marker `expects_<kind>`."""

    TRACEBACK = "traceback"  # an exception in a cycle, a task, a request or a thread
    FAILURE = "failure"  # a fault without an exception, such as a restarted task, a failed solver or HTTP 500
    BLIND = "blind"


@dataclass(frozen=True, slots=True)
class Incident:
    """Something that went wrong in a service.

    `cause` is one line, which expectations are compared with. `details` has the traceback, if there is one.
    `log` names the log of a real process, and `has_ended` says whether that process was gone when the log was read.
    """

    kind: IncidentKind
    cause: str
    details: str = field(default="", compare=False)
    log: str = ""
    has_ended: bool = field(default=False, compare=False)

    def __str__(self) -> str:
        place = f" in {self.log}" if self.log else ""
        return f"{self.kind}{place}: {self.cause}"


@dataclass(frozen=True, slots=True)
class Expectation:
    """Allows the incidents of one kind whose cause contains a text."""

    kind: IncidentKind
    text: str

    def __post_init__(self) -> None:
        if not self.text.strip():
            raise ValueError(f"expected a piece of the cause for expects_{self.kind}, got {self.text!r}")

    def allows(self, incident: Incident) -> bool:
        """Return whether this incident is expected."""
        return incident.kind is self.kind and self.text in incident.cause


def unexpected(incidents: Iterable[Incident], expectations: Iterable[Expectation]) -> list[Incident]:
    """Return the incidents that no expectation allows."""
    expectations = list(expectations)
    return [incident for incident in incidents if not any(expected.allows(incident) for expected in expectations)]


def is_own_error(logger: str, message: str) -> bool:
    """Return whether a message at the level ERROR reports a fault of Bayplan."""
    return logger.partition(".")[0] in _OWN_LOGGERS and not message.startswith(_USER_ERRORS)


def is_normal_blindness(cause: str, *, warming_up: bool) -> bool:
    """Return whether a descheduler is blind only because its history is still growing.

    With metrics-server or the kubelets, it keeps the history in memory, so it has none for its first minutes.
    """
    return warming_up and cause.startswith(_HISTORY_IS_GROWING)

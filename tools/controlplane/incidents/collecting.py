"""Collects incidents for whoever is watching: a test, one seed of a long run, or the demo."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import Final

from controlplane.incidents.kinds import Expectation, Incident, unexpected

_MOST_SHOWN: Final = 5

# Each function reads the new lines of some logs, and reports their incidents.
LOG_READERS: Final[list[Callable[[], None]]] = []


class IncidentError(AssertionError):
    """A service had an incident that nobody expected."""


class BlindProcessError(IncidentError):
    """A real process was `blind`, and had no other incident. On a busy machine, its source may just have been late."""


class Collector:
    """The incidents that were reported during a `collecting` block. Repeats count once."""

    def __init__(self) -> None:
        self._incidents: list[Incident] = []

    def add(self, incident: Incident) -> None:
        """Keep an incident. Any thread may call this."""
        self._incidents.append(incident)

    def take(self) -> list[Incident]:
        """Return the incidents since the last call, including those in the logs of running processes."""
        for read_logs in LOG_READERS:
            read_logs()
        count = len(self._incidents)
        taken = self._incidents[:count]
        del self._incidents[:count]  # another thread may have added one meanwhile
        return list(dict.fromkeys(taken))


_COLLECTORS: Final[list[Collector]] = []


@contextmanager
def collecting() -> Iterator[Collector]:
    """Collect the incidents of a block. If blocks are nested, only the innermost one gets them."""
    collector = Collector()
    _COLLECTORS.append(collector)
    try:
        yield collector
    finally:
        _COLLECTORS.remove(collector)


@contextmanager
def excusing(*expectations: Expectation) -> Iterator[None]:
    """Drop the incidents that a fault explains, which is injected during the block. Pass all others on."""
    collector = Collector()
    _COLLECTORS.append(collector)
    try:
        yield
    finally:
        _COLLECTORS.remove(collector)
        for incident in unexpected(collector.take(), expectations):
            report(incident)


def fail_on(incidents: Sequence[Incident], *, during: str) -> None:
    """Raise `IncidentError` if there are any incidents. `during` names the run."""
    if incidents:
        raise IncidentError(f"expected no incident during {during}, got:\n{describe(incidents)}")


def report(incident: Incident) -> None:
    """Hand an incident to the innermost collector, if there is one."""
    for collector in _COLLECTORS[-1:]:
        collector.add(incident)


def describe(incidents: Sequence[Incident]) -> str:
    """Return the first few incidents with their tracebacks."""
    paragraphs = [f"{incident}\n{incident.details}".rstrip() for incident in incidents[:_MOST_SHOWN]]
    if len(incidents) > _MOST_SHOWN:
        paragraphs.append(f"and {len(incidents) - _MOST_SHOWN} more")
    return "\n".join(paragraphs)

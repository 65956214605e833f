"""Follows the logs of the services that one run starts as processes, and reports their incidents."""

import re
import signal
import threading
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Final, Protocol

from controlplane.incidents import collecting
from controlplane.incidents.kinds import Incident, IncidentKind
from controlplane.incidents.log_lines import incidents_in

_SERVICE_COMMAND: Final = re.compile(r"\b(extender run|descheduler run|webhook serve|webhook steer)\b")
# containerd writes this before each line of a pod's log. The flag P marks a part of a long line.
_CONTAINERD_PARTIAL_LINE: Final = re.compile(r"(?m)^\S+ std(?:out|err) P (.*)\n\S+ std(?:out|err) ([PF]) ")
_CONTAINERD_PREFIX: Final = re.compile(r"(?m)^\S+ std(?:out|err) F ?")
# An internal error, an unreachable cluster, no metrics, and two crashes of native code. See docs/reference/commands.md.
_FAILED_RUN: Final = frozenset({1, 5, 7, -signal.SIGSEGV, -signal.SIGABRT})


class ServiceProgram(Protocol):
    """What is needed here of a `Program`."""

    log: Path

    @property
    def running(self) -> bool:
        """Whether the process exists."""
        ...

    @property
    def last_exit_code(self) -> int | None:
        """How the process ended, or None if it has not."""
        ...


@dataclass(slots=True)
class _FollowedLog:
    program: ServiceProgram | None = None
    is_single_run: bool = False
    bytes_read: int = 0
    has_incident: bool = False


class ServiceLogs:
    """The logs of one run's services. Each line is read once, so an incident belongs to the test that caused it."""

    def __init__(self) -> None:
        self._logs: dict[Path, _FollowedLog] = {}
        self._lock = threading.Lock()
        collecting.LOG_READERS.append(self.read)

    def follow_program(self, program: ServiceProgram, arguments: Sequence[str]) -> None:
        """Follow a program's log if its command line starts one of Bayplan's services."""
        command_line = " ".join(map(str, arguments))
        if _SERVICE_COMMAND.search(command_line):
            with self._lock:
                followed = self._logs.setdefault(program.log, _FollowedLog())
                followed.program, followed.is_single_run = program, "--once" in command_line

    def follow_container(self, path: Path) -> None:
        """Follow a log that containerd writes."""
        with self._lock:
            self._logs.setdefault(path, _FollowedLog())

    def read(self) -> None:
        """Report the incidents in the lines that were written since the last call."""
        with self._lock:
            for path, followed in self._logs.items():
                _read(path, followed)

    def close(self) -> None:
        """Read the logs for the last time. Call this before they are deleted."""
        if self.read in collecting.LOG_READERS:
            collecting.LOG_READERS.remove(self.read)
            self.read()


def _read(path: Path, followed: _FollowedLog) -> None:
    program = followed.program
    # Look at the process first: if it has ended by now, its log is complete.
    has_ended = program is None or not program.running
    exit_code = program.last_exit_code if program and followed.is_single_run else None

    text = _new_lines(path, followed)
    incidents = list(incidents_in(text if program else _without_containerd_prefixes(text)))
    if exit_code in _FAILED_RUN and not (incidents or followed.has_incident):
        incidents.append(Incident(IncidentKind.FAILURE, f"a single run exited with status {exit_code}", details=text))
    for incident in incidents:
        followed.has_incident = True
        collecting.report(replace(incident, log=path.name, has_ended=has_ended))


def _new_lines(path: Path, followed: _FollowedLog) -> str:
    try:
        with path.open("rb") as file:
            file.seek(followed.bytes_read)
            written = file.read()
    except FileNotFoundError:  # the program has not been started yet
        return ""
    whole_lines = written[: written.rfind(b"\n") + 1]
    followed.bytes_read += len(whole_lines)
    return whole_lines.decode(errors="replace")


def _without_containerd_prefixes(text: str) -> str:
    joined = 1
    while joined:
        text, joined = _CONTAINERD_PARTIAL_LINE.subn(r"- stderr \2 \1", text)
    return _CONTAINERD_PREFIX.sub("", text)

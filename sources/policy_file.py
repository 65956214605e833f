"""Read the policy file, and reload it when its bytes change and the new policy is valid.

The file is polled: a ConfigMap update swaps a symlink two levels up, which an inotify watch on the file would miss.
"""

import logging
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Final

from policies.model.document import PolicyErrors, PolicyProblem
from policies.model.loading import LoadedPolicy, load
from policies.values.formatting import first_and_count
from policies.values.handover import format_time
from sources.input_files import InputError, line_at, read_input
from sources.runtime import Clock, SystemClock
from sources.text_files import decode_text

_LOG = logging.getLogger(__name__)
POLL_EVERY: Final = 5.0  # seconds; the kubelet itself takes up to a minute to sync a changed ConfigMap
_LOGGED: Final = 50  # errors of one rejected file; 1 MiB can hold fifty thousand
LARGEST: Final = 1024 * 1024  # bytes; the API server allows a ConfigMap of 1 MiB


type PolicyListener = Callable[[LoadedPolicy], None]


def read_policy(path: Path) -> LoadedPolicy:
    """Read and validate a policy file.

    Raises:
        PolicyErrors: the file cannot be read or is invalid; lists all errors.
    """
    return _parse(_read(path), path)


class PolicyFile:
    """The active policy. If the file becomes invalid, the old policy stays active and `trouble` has the error."""

    def __init__(self, path: Path, *, clock: Clock | None = None, once: bool = False) -> None:
        """Read the policy file, raising `PolicyErrors` if it is invalid. `once` reads it for a single run."""
        self._path = path
        self._once = once
        self._listener: PolicyListener | None = None
        self._clock = clock or SystemClock()
        content = _read(path)
        self._in_force = content
        self._seen: bytes | None = content  # None if the file could not be read
        loaded = _parse(content, path)
        self.current = self._as_followed(loaded)
        self.trouble: str | None = None
        self.reloaded = 0
        self.rejected = 0
        _log_warnings(loaded)
        if once and loaded.left_out_of_single_runs:
            _LOG.info("%s", loaded.left_out_of_single_runs)

    def listen(self, listener: PolicyListener) -> None:
        """Set the callback for new policies, which runs in the polling thread."""
        self._listener = listener

    def poll(self) -> bool:
        """Check the file once, and return whether the policy changed."""
        try:
            content = _read(self._path)
        except PolicyErrors as errors:
            self._reject(None, errors)
            return False
        if content == self._in_force:
            # An invalid change was reverted.
            self._seen = content
            self.trouble = None
            return False
        if content == self._seen:
            return False
        try:
            loaded = _parse(content, self._path)
        except PolicyErrors as errors:
            self._reject(content, errors)
            return False
        return self._accept(content, self._as_followed(loaded))

    def run(self, stop: threading.Event) -> None:
        while not stop.wait(POLL_EVERY):
            self.poll()

    def _as_followed(self, loaded: LoadedPolicy) -> LoadedPolicy:
        return loaded.for_single_run() if self._once else loaded

    def _accept(self, content: bytes, loaded: LoadedPolicy) -> bool:
        changed = loaded.hash != self.current.hash  # the hash ignores comments and key order
        if changed:
            if self._listener is not None:
                self._listener(loaded)  # first: if it fails, the next poll tries again
            _LOG.info("policy %s replaced by %s", self.current.hash, loaded.hash)
            _log_warnings(loaded)
            self.reloaded += 1
        self.current = loaded
        self._seen = content
        self._in_force = content
        self.trouble = None
        return changed

    def _reject(self, seen: bytes | None, errors: PolicyErrors) -> None:
        if seen == self._seen:
            return  # already reported
        self._seen = seen
        self.rejected += 1
        when = format_time(self._clock.now())
        self.trouble = (
            f"keeping policy {self.current.hash} because the file is invalid (as of {when}): "
            f"{first_and_count(errors.problems)}"
        )
        for problem in errors.problems[:_LOGGED]:
            _LOG.error("policy rejected: %s", problem)
        if len(errors.problems) > _LOGGED:
            _LOG.error(
                "policy rejected: %d more errors; `bayplan policy check` prints them all",
                len(errors.problems) - _LOGGED,
            )


def _read(path: Path) -> bytes:
    try:
        return read_input(path, limit=LARGEST)
    except InputError as cause:
        raise _unreadable(path, str(cause)) from cause


def read_yaml_text(path: Path) -> str:
    """Read a YAML file with the same size and encoding checks as a policy, raising `PolicyErrors` on failure."""
    return _decode(_read(path), path)


def _parse(content: bytes, path: Path) -> LoadedPolicy:
    return load(_decode(content, path), file=str(path))


def _decode(content: bytes, path: Path) -> str:
    try:
        return decode_text(content)
    except UnicodeDecodeError as cause:
        message = f"byte {content[cause.start]:#x} is not UTF-8; expected YAML in UTF-8"
        raise _unreadable(path, message, line=line_at(content, cause.start)) from cause


def _unreadable(path: Path, message: str, *, line: int = 1) -> PolicyErrors:
    return PolicyErrors([PolicyProblem(file=str(path), line=line, path="", message=message)])


def _log_warnings(loaded: LoadedPolicy) -> None:
    for warning in (*loaded.broken, *loaded.warnings):
        _LOG.log(logging.INFO if warning.chosen else logging.WARNING, "policy: %s", warning)

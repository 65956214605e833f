"""Decides when a background task keeps failing. The rule is the same for every service.

It does not decide what follows from that: `sources.liveness` does.
"""

import traceback
from collections import deque
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final, Self

# A task keeps failing from its fifth crash. If it crashes at every start, that takes about a minute.
_CRASHES_TO_FAIL: Final = 5
# A task is retried within a second, so one hiccup can crash it several times. Such crashes count as one.
_SAME_CRASH_WITHIN: Final = 10.0
# Crashes that are further apart than this have nothing to do with each other.
_FORGOTTEN_AFTER: Final = 900.0
_SHORTEST_RECOVERY: Final = 120.0
_LONGEST_MESSAGE: Final = 300
_SOURCE_ROOT: Final = Path(__file__).parents[1]
_OWN_PACKAGES: Final = ("descheduler", "extender", "policies", "sources", "webhook")
# By name, because these modules import `sources.runtime`, which imports this one.
_OUTAGES: Final = frozenset(
    {
        "builtins.ConnectionError",
        "builtins.TimeoutError",
        "policies.model.document.PolicyErrors",
        "sources.kube.api.ApiError",
        "sources.kube.decode.fields.MalformedObject",
        "sources.kubelet.client.KubeletError",
        "sources.prometheus.responses.QueryError",
    }
)


@dataclass(frozen=True, slots=True, kw_only=True)
class Crash:
    """How a task crashed, such as `TypeError in extender/scores/cache.py:120`.

    Anybody may see `task` and `error`. `message` is the exception's own text, which may name pods.
    """

    task: str
    error: str
    message: str = ""

    @classmethod
    def of(cls, task: str, exception: BaseException) -> Self:
        error = type(exception).__name__
        if place := _innermost_own_line(exception):
            error += f" in {place}"
        message = " ".join(str(exception).split())
        return cls(task=task, error=error, message=message[:_LONGEST_MESSAGE])

    @classmethod
    def from_json(cls, fields: Mapping[str, Any]) -> Self:
        """Read what `as_json` returned."""
        return cls(task=str(fields["task"]), error=str(fields["error"]), message=str(fields.get("message", "")))

    def as_json(self, *, with_message: bool) -> dict[str, str]:
        public = {"task": self.task, "error": self.error}
        return public | {"message": self.message} if with_message else public

    def __str__(self) -> str:
        return f"{self.error}: {self.message}" if self.message else self.error


def _innermost_own_line(exception: BaseException) -> str:
    """Return the last line of Bayplan's code in a traceback, or an empty string."""
    place = ""
    for frame, line in traceback.walk_tb(exception.__traceback__):
        file = Path(frame.f_code.co_filename)
        if any(file.is_relative_to(_SOURCE_ROOT / package) for package in _OWN_PACKAGES):
            place = f"{file.relative_to(_SOURCE_ROOT)}:{line}"
    return place


def is_outage(exception: BaseException) -> bool:
    """Return whether the cause is outside Bayplan: a server is down or refuses, or the policy is invalid.

    Tasks handle these errors themselves. If one slips through, it must still not restart the pod.
    """
    class_names = {f"{base.__module__}.{base.__name__}" for base in type(exception).__mro__}
    if class_names & _OUTAGES:
        return True
    # `RecordsUnreadable`, for example, is raised from the API's error.
    return exception.__cause__ is not None and is_outage(exception.__cause__)


class CrashHistory:
    """The recent crashes of one task. Times are monotonic, and the caller holds a lock."""

    def __init__(self) -> None:
        self.total = 0
        self._latest: Crash | None = None
        self._counted_at: deque[float] = deque(maxlen=_CRASHES_TO_FAIL)
        self._quiet_from = 0.0

    def add(self, crash: Crash, *, now: float, retry_in: float = 0.0) -> None:
        """Record a crash. The `retry_in` seconds until the task's next try do not count as a time without crashes."""
        if self._has_recovered(now):
            self.forget()
        if not self._counted_at or now - self._counted_at[-1] >= _SAME_CRASH_WITHIN:
            self._counted_at.append(now)
        self.total += 1
        self._latest = crash
        self._quiet_from = now + retry_in

    def forget(self) -> None:
        """Count from zero again. `total` stays."""
        self._counted_at.clear()

    def lasting_crash(self, now: float) -> Crash | None:
        """Return the latest crash if the task keeps failing, and otherwise None."""
        if len(self._counted_at) < _CRASHES_TO_FAIL or self._has_recovered(now):
            return None
        return self._latest

    def _has_recovered(self, now: float) -> bool:
        quiet_for = now - self._quiet_from
        if quiet_for >= _FORGOTTEN_AFTER:
            return True
        if len(self._counted_at) < _CRASHES_TO_FAIL:
            return False
        # A task that crashes every five minutes has not recovered after two.
        usual_interval = (self._counted_at[-1] - self._counted_at[0]) / (_CRASHES_TO_FAIL - 1)
        return quiet_for >= max(_SHORTEST_RECOVERY, 2 * usual_interval)

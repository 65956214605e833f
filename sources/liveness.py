"""Answers a service's liveness probe, which fails while a task keeps failing, so that the kubelet restarts it.

Readiness is left alone. It would heal nothing, and would take the parts that still work out of their Service.
"""

import json
import logging
import math
import threading
from collections.abc import Sequence
from dataclasses import dataclass
from http import HTTPStatus
from pathlib import Path
from typing import Any, Final

from sources.crashes import Crash
from sources.runtime import Health

_LOG: Final = logging.getLogger("sources.supervising")

_FAILING_TASKS: Final = "failingTasks"
# The manifests' `terminationMessagePath`. The kubelet creates the file, and copies it into the pod's status when the
# container ends. With a name of our own, a process outside these pods never writes another container's message.
_TERMINATION_MESSAGE: Final = Path("/dev/bayplan-termination-log")
# /dev/shm belongs to the pod, so this file outlives the container.
_RESTART_MARK: Final = Path("/dev/shm/bayplan-restarted")  # noqa: S108
# A fault that a restart did not heal must not stop the tasks that work. The kubelet backs off from a container that
# ran for less than ten minutes, and a descheduler needs some minutes of samples before it moves a pod.
_BETWEEN_RESTARTS: Final = 900.0
# Tasks stop failing when the kubelet stops the container. The message must outlast its grace period of 30 s.
_KEEP_MESSAGE_FOR: Final = 60.0
_MOST_TASKS_IN_MESSAGE: Final = 10  # the kubelet keeps 4,096 bytes


@dataclass(frozen=True, slots=True, kw_only=True)
class LivenessAnswer:
    """The answer of `/healthz`."""

    status: HTTPStatus
    failing: Sequence[Crash]

    def as_json(self, *, with_messages: bool) -> dict[str, Any]:
        """Return the body. The exceptions' messages may name pods."""
        body: dict[str, Any] = {"ok": not self.failing}
        if self.failing:
            body[_FAILING_TASKS] = [crash.as_json(with_message=with_messages) for crash in self.failing]
        return body


class Liveness:
    """The liveness of one process."""

    def __init__(
        self, health: Health, *, termination_message: Path = _TERMINATION_MESSAGE, restart_mark: Path = _RESTART_MARK
    ) -> None:
        self._health = health
        self._termination_message = termination_message
        self._restart_mark = restart_mark
        self._lock = threading.Lock()
        self._announced: Sequence[Crash] = ()
        self._failed_at = -math.inf
        self._may_restart_at = health.clock.monotonic()
        if self._runs_in_pod() and restart_mark.exists():
            self._may_restart_at += _BETWEEN_RESTARTS

    def check(self, *, hanging: Sequence[Crash] = ()) -> LivenessAnswer:
        """Answer a probe. If it fails, leave the cause where `bayplan status` finds it after the restart.

        Whatever is `hanging` keeps its callers waiting, so it fails the probe even soon after a restart.
        """
        failing = (*hanging, *self._health.failing())
        now = self._health.clock.monotonic()
        if hanging or (failing and now >= self._may_restart_at):
            self._failed_at = now
            self._announce(failing)
            return LivenessAnswer(status=HTTPStatus.SERVICE_UNAVAILABLE, failing=failing)
        if now - self._failed_at >= _KEEP_MESSAGE_FOR:
            self._announce(())
        return LivenessAnswer(status=HTTPStatus.OK, failing=failing)

    def _runs_in_pod(self) -> bool:
        return self._termination_message.exists()

    def _announce(self, causes: Sequence[Crash]) -> None:
        """Log why the probe fails, and keep the termination message up to date."""
        with self._lock:
            if causes == self._announced:
                return
            if causes and not self._announced:
                tasks = ", ".join(crash.task for crash in causes)
                _LOG.warning("/healthz asks for a restart, because these tasks keep failing: %s", tasks)
            self._announced = causes
            if self._runs_in_pod():
                self._write_termination_message(causes)

    def _write_termination_message(self, causes: Sequence[Crash]) -> None:
        # Whoever may read the pod may read this, so it has no exception's message.
        tasks = [crash.as_json(with_message=False) for crash in causes[:_MOST_TASKS_IN_MESSAGE]]
        try:
            self._termination_message.write_text(json.dumps({_FAILING_TASKS: tasks}) if tasks else "")
            self._restart_mark.touch()
        except OSError as error:
            _LOG.warning("cannot record why the container is restarted: %s", error)


def read_failing_tasks(text: str) -> list[Crash]:
    """Return the tasks that a `/healthz` body or a termination message names. Any other text names none."""
    try:
        return [Crash.from_json(fields) for fields in json.loads(text)[_FAILING_TASKS]]
    except ValueError, KeyError, TypeError:
        return []

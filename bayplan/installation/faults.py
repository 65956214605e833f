"""Finds the background tasks that keep failing in Bayplan's pods, for `status` and `doctor`.

A running container names them in `/healthz`. One that was restarted for them left their names in its pod's status.
"""

from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, Final

from bayplan.installation.reader import DESCHEDULER, EXTENDER, PAGE, STEERING, WEBHOOK, InstallationReader, title_of
from bayplan.installation.replicas import GetPage
from sources.crashes import Crash
from sources.kube.api import ApiError
from sources.kube.decode.fields import rfc3339, unix_seconds_or_none
from sources.kube.extender_proxy import ExtenderPod, replica_in
from sources.kube.listing import raw_pages
from sources.liveness import read_failing_tasks

_SERVICES: Final = (EXTENDER, DESCHEDULER, WEBHOOK, STEERING, PAGE)
_SELECTOR: Final = f"app.kubernetes.io/component in (scheduler,{','.join(_SERVICES)})"
_RESTART_SHOWN_FOR: Final = 86400.0  # a restart at night is still shown on the next day


@dataclass(frozen=True, slots=True, kw_only=True)
class Fault:
    """A task that keeps failing in a pod.

    `restarted_at` is set if the container was restarted for it, and has not named the task since.
    `ongoing` is False if that container runs again.
    """

    pod: ExtenderPod
    crash: Crash
    restarted_at: float | None = None
    ongoing: bool = True

    def describe(self) -> str:
        """Say what fails, and where."""
        where = f"the task `{self.crash.task}` of the {title_of(self.pod.service)} in pod {self.pod.name}"
        if self.restarted_at is None:
            return f"{where} keeps failing: {self.crash}"
        return f"{where} kept failing, so its container was restarted at {rfc3339(self.restarted_at)}: {self.crash}"

    @property
    def logs_command(self) -> str:
        """The command that prints the traceback."""
        command = f"kubectl -n {self.pod.namespace} logs {self.pod.name} -c {self.pod.service}"
        return command if self.restarted_at is None else f"{command} --previous"

    def as_json(self) -> dict[str, Any]:
        return {
            "service": self.pod.service,
            "pod": self.pod.name,
            "task": self.crash.task,
            "error": str(self.crash),
            "ongoing": self.ongoing,
            "restartedAt": None if self.restarted_at is None else rfc3339(self.restarted_at),
            "message": self.describe(),
            "logs": self.logs_command,
        }


@dataclass(frozen=True, slots=True, kw_only=True)
class FaultSearch:
    """The faults that were found, ongoing ones first, and the running pods that could not be asked."""

    faults: Sequence[Fault]
    unreachable_pods: Sequence[str]


def find_faults(installation: InstallationReader, services: Sequence[str] = _SERVICES) -> FaultSearch:
    """Ask all pods of these services, in parallel so that their timeouts do not add up.

    Raises:
        ApiError: the pods cannot be listed.
    """
    containers = list(_list_containers(installation, services))
    running = [pod for pod, status in containers if _is_running(pod, status)]
    with ThreadPoolExecutor() as pool:
        answers = dict(zip(running, pool.map(partial(_ask, installation.get_page), running), strict=True))

    faults = []
    for pod, status in containers:
        crashes = answers.get(pod) or []
        faults += [Fault(pod=pod, crash=crash) for crash in crashes]
        still_failing = {crash.task for crash in crashes}
        earlier = _faults_before_restart(pod, status, now=installation.clock.now())
        faults += [fault for fault in earlier if fault.crash.task not in still_failing]
    faults.sort(key=lambda fault: (not fault.ongoing, fault.pod.name))
    unreachable = sorted(pod.name for pod, answer in answers.items() if answer is None)
    return FaultSearch(faults=faults, unreachable_pods=unreachable)


def _list_containers(
    installation: InstallationReader, services: Sequence[str]
) -> Iterator[tuple[ExtenderPod, Mapping[str, Any]]]:
    """Yield each container of these services that has an admin port, with its status."""
    path = f"/api/v1/namespaces/{installation.namespace}/pods"
    for page in raw_pages(installation.api, path, select={"labelSelector": _SELECTOR}):
        for raw in page.items:
            statuses = {status["name"]: status for status in raw.get("status", {}).get("containerStatuses", ())}
            for service in services:
                for pod in replica_in(raw, service):
                    yield pod, statuses.get(service, {})


def _is_running(pod: ExtenderPod, status: Mapping[str, Any]) -> bool:
    state = status.get("state", {})
    return pod.phase == "Running" and "waiting" not in state and "terminated" not in state


def _ask(get_page: GetPage, pod: ExtenderPod) -> list[Crash] | None:
    """Return the tasks that keep failing in a running container, or None if it cannot be reached."""
    try:
        crashes = read_failing_tasks(get_page(pod, "/healthz").text)
    except ApiError:
        return None
    if crashes and not pod.loopback and not any(crash.message for crash in crashes):
        # Messages may name pods, so they are served only through a forwarded port. Not every user may open one.
        with suppress(ApiError):
            return read_failing_tasks(get_page(replace(pod, loopback=True), "/healthz").text) or crashes
    return crashes


def _faults_before_restart(pod: ExtenderPod, status: Mapping[str, Any], *, now: float) -> list[Fault]:
    ended = status.get("state", {}).get("terminated") or status.get("lastState", {}).get("terminated") or {}
    ended_at = unix_seconds_or_none(ended.get("finishedAt"))
    if ended_at is None or now - ended_at > _RESTART_SHOWN_FOR:
        return []
    ongoing = not _is_running(pod, status)
    crashes = read_failing_tasks(ended.get("message", ""))
    return [Fault(pod=pod, crash=crash, restarted_at=ended_at, ongoing=ongoing) for crash in crashes]

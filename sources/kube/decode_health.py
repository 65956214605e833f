"""Decode a pod's restarts, container states and conditions. Nothing is kept for a healthy pod."""

from collections.abc import Mapping
from typing import Any, Final

from policies.values.health import ContainerHealth, PodCondition, PodHealth, Role
from sources.kube.decode_fields import DecodeCache, intern_text, unix_seconds_or_none

_Raw = Mapping[str, Any]
STATUS_LISTS: Final[Mapping[Role, str]] = {
    "main": "containerStatuses",
    "init": "initContainerStatuses",
    "ephemeral": "ephemeralContainerStatuses",
}


def decode_health(status: _Raw, *, ready: bool) -> PodHealth | None:
    """Return the details of a bound pod, or None if it is Ready and has never restarted.

    Raises:
        KeyError, TypeError, ValueError, AttributeError: a part is malformed.
    """
    ready = ready and status.get("phase") == "Running"  # the condition can outlive a pod that has failed
    if ready and not _has_restarted(status):
        return None
    containers = [
        state
        for role, key in STATUS_LISTS.items()
        for one in status.get(key) or ()
        if (state := _container_state(role, one)) is not None
    ]
    if ready:
        return _WHILE_READY.of(containers)
    return PodHealth(
        state=intern_text(status.get("reason") or ""),
        containers=_containers(containers),
        conditions=tuple(map(_condition, status.get("conditions") or ())),
    )


def _has_restarted(status: _Raw) -> bool:
    # Plain loops, because this runs for every pod.
    for one in status.get("containerStatuses") or ():
        if one.get("restartCount"):
            return True
    for one in status.get("initContainerStatuses") or ():  # noqa: SIM110
        if one.get("restartCount"):
            return True
    return False


def _container_state(role: Role, raw: _Raw) -> list[Any] | None:
    state, restarts = raw.get("state") or {}, int(raw.get("restartCount") or 0)
    if (ended := state.get("terminated")) is not None:
        return [role, restarts, ended.get("reason") or "", int(ended.get("exitCode") or 0)]
    waiting = (state.get("waiting") or {}).get("reason") or ""
    return [role, restarts, waiting, None] if restarts or waiting else None


def _containers(states: list[list[Any]]) -> tuple[ContainerHealth, ...]:
    return tuple(
        ContainerHealth(role=role, restarts=restarts, state=intern_text(state), exit_code=exit_code)
        for role, restarts, state, exit_code in states
    )


_WHILE_READY: Final = DecodeCache(lambda states: PodHealth(containers=_containers(states)))


def _condition(raw: _Raw) -> PodCondition:
    return PodCondition(
        type=intern_text(raw["type"]),
        status=intern_text(raw.get("status") or ""),
        cause=intern_text(raw.get("reason") or ""),
        since=unix_seconds_or_none(raw.get("lastTransitionTime")),
    )

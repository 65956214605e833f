"""Reads from a pod's probes how long it may take to start."""

from collections.abc import Mapping
from typing import Any, Final

_Raw = Mapping[str, Any]

# Kubernetes' defaults for a probe.
_PERIOD: Final = 10
_TIMEOUT: Final = 1
_FAILURE_THRESHOLD: Final = 3

# KServe downloads the model in this init container, which has no probe and no time limit.
_MODEL_DOWNLOADER: Final = "storage-initializer"
_DOWNLOAD_SECONDS: Final = 1800  # arbitrary: 100 GB at 60 MB/s


def decode_start_allowance(spec: _Raw) -> float:
    """Return for how many seconds a pod's own settings let it start.

    Init containers and sidecars start one after the other. The main containers then start together.
    """
    seconds = 0
    for container in spec["containers"]:
        if allowance := _allowance_of(container):
            seconds = max(seconds, allowance)
    for container in spec.get("initContainers") or ():
        seconds += _allowance_of(container)
        if container.get("name") == _MODEL_DOWNLOADER:
            seconds += _DOWNLOAD_SECONDS
    return float(seconds)


def _allowance_of(container: _Raw) -> int:
    seconds = 0
    if readiness := container.get("readinessProbe"):
        seconds = readiness.get("initialDelaySeconds") or 0
    # Without a startup probe, a slow program is kept alive by a late first liveness probe.
    liveness = container.get("livenessProbe")
    if liveness and (delay := liveness.get("initialDelaySeconds")):
        seconds = max(seconds, delay)
    if (startup := container.get("startupProbe")) is not None:
        seconds += _time_until_restart(startup)
    return seconds


def _time_until_restart(probe: _Raw) -> int:
    """Return after how many seconds the kubelet restarts a container whose startup probe keeps failing."""
    delay: int = probe.get("initialDelaySeconds") or 0
    attempts: int = probe.get("failureThreshold") or _FAILURE_THRESHOLD
    # Attempts do not overlap, so one that runs into a long timeout delays the next.
    interval: int = max(probe.get("periodSeconds") or _PERIOD, probe.get("timeoutSeconds") or _TIMEOUT)
    return delay + attempts * interval

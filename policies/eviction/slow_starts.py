"""Decides how long to wait for the replacement of a pod that starts slowly, such as a model server.

`eviction.landingTimeout` covers scheduling, pulling the image and an ordinary start. A slow start is added to it, but
only while the replacement is really starting: one that is not scheduled, or that crashes, gets no more time.
"""

from collections.abc import Iterable
from typing import Final

from policies.values.cluster import Cluster
from policies.values.evictions import EvictionRecord
from policies.values.health import PodCondition
from policies.values.pods import Phase, Pod

# All are seconds, and arbitrary.
_QUICK_START: Final = 30.0
_LONGEST_START: Final = 3 * 3600.0
# If a pod has started within a minute, `failureThreshold: 100000` only means "never restart it". An hour still covers
# a download that the first pod was spared by its node's cache.
_PROVEN_QUICK: Final = 60.0
_LONGEST_START_IF_PROVEN_QUICK: Final = 3600.0
_UNEXPLAINED_START: Final = 1800.0

_SLOWER_NEXT_TIME: Final = 1.5  # the next node may have a cold cache


def time_to_start(pod: Pod, siblings: Iterable[Pod] = ()) -> float | None:
    """Return how many seconds to allow for the start of a pod like this one, or None if it starts quickly.

    That is what its probes allow, or half as much again as it really took, whichever is longer.
    If the pod does not show how long it took, the other pods of its workload may.
    """
    allowed = pod.start_allowance
    if allowed > _LONGEST_START_IF_PROVEN_QUICK and _is_proven_quick(pod, siblings):
        allowed = _LONGEST_START_IF_PROVEN_QUICK
    seconds = max(allowed, _SLOWER_NEXT_TIME * (last_start(pod) or 0.0))
    return min(seconds, _LONGEST_START) if seconds > _QUICK_START else None


def _is_proven_quick(pod: Pod, siblings: Iterable[Pod]) -> bool:
    took = last_start(pod)
    if took is None:
        took = quickest_start(siblings)
    return took is not None and took <= _PROVEN_QUICK


def last_start(pod: Pod) -> float | None:
    """Return how many seconds a pod took from its binding to Ready, or None if its status no longer shows that.

    Kubernetes keeps only the last time that a pod became Ready. If that is later than its spec can explain, the pod
    was probably unready in between.
    """
    has_restarted = pod.health is not None
    if not pod.ready or has_restarted or pod.ready_since is None or pod.bound_at is None:
        return None
    took = max(0.0, pod.ready_since - pod.bound_at)
    return took if took <= _UNEXPLAINED_START + explained_start(pod) else None


def explained_start(pod: Pod) -> float:
    """Return the longest start, in seconds, that a pod's probes or init containers would explain."""
    return _LONGEST_START if _has_init_container(pod) else min(pod.start_allowance, _LONGEST_START)


def quickest_start(pods: Iterable[Pod]) -> float | None:
    """Return the shortest `last_start` of a workload's pods, or None if none shows one."""
    starts = (last_start(pod) for pod in pods)
    return min((seconds for seconds in starts if seconds is not None), default=None)


def _has_init_container(pod: Pod) -> bool:
    """Return whether a pod has an init container that is no sidecar. Nothing limits how long that runs."""
    return any(container.ends for container in pod.request_parts.containers)


def extra_wait(start_seconds: float | None, timeout: float) -> float:
    """Return the seconds that a start adds to `eviction.landingTimeout`. One that fits in half of it adds none."""
    return start_seconds if start_seconds is not None and start_seconds > timeout / 2 else 0.0


def arrived_at(pod: Pod) -> float:
    """Return when a pod was bound, or its creation time if unbound. Binding can come hours after creation."""
    return max(pod.created_at, pod.bound_at or 0.0)


def is_on_its_way(pod: Pod | None, *, now: float, timeout: float) -> bool:
    """Return whether a pod runs its containers or its init containers, and none of them has failed."""
    if pod is None or pod.node is None or pod.terminating or pod.ended:
        return False
    if pod.ready:
        return True
    containers = pod.health.of({"main", "init"}) if pod.health else []
    if any(container.restarts or container.exit_code for container in containers):
        return False
    return pod.phase is Phase.RUNNING or _is_initializing(pod, now=now, timeout=timeout)


def _is_initializing(pod: Pod, *, now: float, timeout: float) -> bool:
    initialized = _find_condition(pod, "Initialized")
    if initialized is None:
        return False
    if initialized.status == "True":
        # The main image is pulled only after the init containers, so that gets its usual time from then on.
        return _has_init_container(pod) and now - (initialized.since or 0.0) < timeout
    sandbox = _find_condition(pod, "PodReadyToStartContainers")
    return sandbox is None or sandbox.status == "True"


def time_in_init_containers(pod: Pod) -> float:
    """Return for how many seconds an unready pod's init containers ran, or 0 if they have not finished."""
    initialized = _find_condition(pod, "Initialized")
    if initialized is None or initialized.status != "True" or initialized.since is None:
        return 0.0
    return max(0.0, initialized.since - (pod.started_at or pod.created_at))


def wait_for(pod: Pod | None, start_seconds: float | None, *, now: float, timeout: float) -> float:
    """Return how many seconds a new pod gets to become Ready, if `time_to_start` is `start_seconds`."""
    extra = extra_wait(start_seconds, timeout)
    if extra and is_on_its_way(pod, now=now, timeout=timeout):
        return timeout + extra
    return timeout


def starts_slowly(record: EvictionRecord) -> bool:
    """Return whether a record's replacement may get longer than `eviction.landingTimeout` to become Ready."""
    return record.start_seconds is not None


def wait_for_replacement(record: EvictionRecord, cluster: Cluster, timeout: float) -> float:
    """Return how many seconds a record's replacement gets to become Ready."""
    start_seconds = record.start_seconds
    if start_seconds is None:
        return timeout
    replacement = cluster.pods.get(record.verification.replacement_uid or "")
    return wait_for(replacement, start_seconds, now=cluster.now, timeout=timeout)


def wait_for_new_pod(pod: Pod, siblings: Iterable[Pod], *, now: float, timeout: float) -> float:
    """Return how many seconds a new pod gets to become Ready, going by its probes and its workload's other pods."""
    return wait_for(pod, time_to_start(pod, siblings), now=now, timeout=timeout)


def _find_condition(pod: Pod, name: str) -> PodCondition | None:
    conditions = pod.health.conditions if pod.health else ()
    return next((condition for condition in conditions if condition.type == name), None)

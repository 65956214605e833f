"""Work out a pod's effective resource requests, as kube-scheduler counts them.

The containers' requests are only the start. Init containers, sidecars, overhead, pod-level requests and a resize in
progress all change the total.

This code runs for every pod in the cluster, so it uses plain loops: calling `any` on a generator is three times slower.
"""

from collections.abc import Iterable, Mapping
from typing import Any, Final

from policies.values.resources import (
    CPU,
    MEMORY,
    NO_PARTS,
    NOTHING,
    PODS,
    ContainerRequests,
    RequestParts,
    Resources,
    total,
)
from sources.kube.decode.fields import DecodeCache, resources

_ONE_SLOT: Final = Resources({PODS: 1})
_POD_LEVEL: Final = ("cpu", "memory", "hugepages-")  # the resources that pod-level requests may name
_Raw = Mapping[str, Any]


def pod_requests(spec: _Raw, status: _Raw) -> Resources:
    """Return the pod's effective resource requests. Identical pods share the result.

    Counts containers, init containers, sidecars, overhead, resizes, what DRA hands out and one `pods` slot, by the
    formula of kube-scheduler 1.38 (kubernetes/component-helpers, resource/helpers.go).
    """
    return requests_and_parts(spec, status)[0]


def requests_and_parts(spec: _Raw, status: _Raw) -> tuple[Resources, RequestParts]:
    """Return what `pod_requests` does, and the parts from which a replacement's requests follow."""
    init = spec.get("initContainers")
    init_statuses = status.get("initContainerStatuses")
    return _REQUESTS.of(
        [*map(_container, spec["containers"])],
        [*map(_container, init)] if init else (),
        [*map(_granted, status.get("containerStatuses") or ())],
        [*map(_granted, init_statuses)] if init_statuses else (),
        [spec.get("overhead"), _resize_is_infeasible(status), handed_out(status, "requests")],
        [(spec.get("resources") or {}).get("requests"), *_granted_whole(status)],
    )


def handed_out(status: _Raw, side: str) -> _Raw | None:
    """Return the "requests" or "limits" that DRA adds to a pod. The entry without a container has the totals."""
    for entry in status.get("extraNodeAllocatableResources") or ():
        if not entry.get("containerName"):
            return entry.get(side) or None
    return None


def _container(raw: _Raw) -> list[Any]:
    return [raw.get("name"), (raw.get("resources") or {}).get("requests"), raw.get("restartPolicy")]


def _granted(raw: _Raw) -> list[Any]:
    return [raw.get("name"), (raw.get("resources") or {}).get("requests"), raw.get("allocatedResources")]


def _granted_whole(status: _Raw) -> list[Any]:
    """Return the applied and the allocated pod-level requests from a pod's status."""
    return [(status.get("resources") or {}).get("requests"), status.get("allocatedResources")]


def _resize_is_infeasible(status: _Raw) -> bool:
    for condition in status.get("conditions") or ():
        if condition.get("type") == "PodResizePending" and condition.get("reason") == "Infeasible":
            return True
    return status.get("resize") == "Infeasible"  # before Kubernetes 1.33


def deferred_growth(requests: Resources, spec: _Raw, status: _Raw) -> Resources | None:
    """Return what a deferred resize adds. The kubelet's answer may outlast a resize that was withdrawn."""
    held = pod_requests(spec, {**status, "resize": "Infeasible"})  # which counts only what the kubelet has granted
    growth = {name: more for name in (CPU, MEMORY) if (more := requests[name] - held[name]) > 0}
    return Resources(growth) if growth else None


def _total_requests(
    containers: list[Any],
    init: list[Any],
    granted: list[Any],
    init_granted: list[Any],
    rest: list[Any],
    whole: list[Any],
) -> tuple[Resources, RequestParts]:
    overhead = resources(rest[0])
    infeasible = rest[1]
    extra = resources(rest[2])
    statuses = {name: (actuated, allocated) for name, actuated, allocated in (*init_granted, *granted)}
    stages = [_stages(container, statuses, infeasible=infeasible) for container in (*containers, *init)]
    # Summed stage by stage before the largest is taken: what one container gives up in a resize, another may take.
    requests = NOTHING
    # Actuated requests are read from the cgroups, which already have what DRA hands out.
    for stage, added in zip(zip(*stages, strict=True), (extra, extra, NOTHING), strict=False):
        running = stage[: len(containers)]
        starting = stage[len(containers) :]
        peak = _with_init_containers(total(running), zip(init, starting, strict=True))
        requests = requests.largest_with(peak + added)
    pod_level = _pod_level(whole, overhead, infeasible=infeasible)
    # Like overhead, DRA's share comes on top of a replacement's containers, unless a pod-level request includes it.
    parts = _parts(containers, init, whole[0], overhead + extra.without(pod_level.keys()))
    return Resources({**requests.amounts, **pod_level}) + overhead + _ONE_SLOT, parts


def _parts(containers: list[Any], init: list[Any], pod_level: _Raw | None, overhead: Resources) -> RequestParts:
    if len(containers) == 1 and not (init or pod_level or overhead.amounts):
        return NO_PARTS
    starting = (ContainerRequests(name or "", resources(given), ends=again != "Always") for name, given, again in init)
    running = (ContainerRequests(name or "", resources(given)) for name, given, _ in containers)
    return RequestParts(containers=(*starting, *running), pod_level=resources(pod_level), overhead=overhead)


def _with_init_containers(running: Resources, init: Iterable[tuple[list[Any], Resources]]) -> Resources:
    """Return a pod's peak requests, including its init containers and sidecars.

    Init containers run one at a time before the main containers start, whereas sidecars keep running.
    """
    sidecars = NOTHING
    peak = NOTHING
    for container, requests in init:
        peak = peak.largest_with(requests + sidecars)
        if container[2] == "Always":
            sidecars = sidecars + requests
    return (running + sidecars).largest_with(peak)


def _stages(container: list[Any], statuses: _Raw, *, infeasible: bool) -> tuple[Resources, Resources, Resources]:
    """Return a container's desired, allocated and actuated (applied) requests, which differ during a resize.

    If the status omits them, allocated requests default to the desired requests, and actuated to allocated.
    """
    actuated, allocated = statuses.get(container[0], (None, None))
    desired = NOTHING if infeasible else resources(container[1])
    admitted = desired if allocated is None else resources(allocated)
    return desired, admitted, admitted if actuated is None else resources(actuated)


def _pod_level(whole: list[Any], overhead: Resources, *, infeasible: bool) -> dict[str, int]:
    """Return the pod-level requests, which override the sum of the containers' requests.

    During a resize, the larger of the old and new values is used.
    """
    wanted, actual, allocated = map(resources, whole)
    named = {name: amount for name, amount in wanted.amounts.items() if name.startswith(_POD_LEVEL)}
    if whole[1] is None:
        return named
    held = actual.largest_with(allocated)  # the kubelet counts the overhead in
    return {name: max(held[name] - overhead[name], 0 if infeasible else amount) for name, amount in named.items()}


_REQUESTS: Final = DecodeCache(_total_requests)

"""What a Deployment's own rolling update does, Bayplan may do, unless there is a sign of state.

A rolling update discards emptyDirs, and takes a running pod without a probe for Ready. A sign withholds only these two
permissions: it never keeps a pod that needs neither.
"""

from collections.abc import Iterator
from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.rails.injected_volumes import injected_empty_dirs
from policies.eviction.rails.max_in_flight import lacks_probe
from policies.eviction.rails.stateful import is_single
from policies.values.cluster import Workload
from policies.values.node_sizes import is_accelerator
from policies.values.pods import SAFE_TO_EVICT, SAFE_VOLUMES, NodeVolume, Pod, volume_names
from policies.values.state_signs import NO_PORT, describe_sign, may_hold_data
from policies.values.surges import SURGE
from policies.values.workload_kinds import DEPLOYMENT, traits_of

_LONGEST_GRACE: Final = 60.0  # seconds; twice the default, and enough to leave a load balancer
_WAIT_WITHOUT_PROBE: Final = 4  # times `eviction.readyFor`: two minutes by default, in which most programs start


def _applies_to(workload: Workload | None, context: EvictionContext) -> bool:
    """Return whether the policy judges a workload by its signs of state."""
    return (
        context.policy.eviction.like_rolling_update and workload is not None and traits_of(workload.ref) is DEPLOYMENT
    )


def is_stateless(pod: Pod, workload: Workload | None, context: EvictionContext) -> bool:
    """Return whether a pod may be treated as its rolling update would treat it."""
    return _applies_to(workload, context) and find_sign(pod, workload, context) is None


def find_sign(pod: Pod, workload: Workload | None, context: EvictionContext) -> str | None:
    """Describe a pod's first sign of state. Return None if it has none, or is not judged by them."""
    if workload is None or not _applies_to(workload, context):
        return None
    return (
        next(_signs_in_volumes(pod, context), None)
        or next(_signs_in_program(pod, workload, context), None)
        or next(_signs_from_owner(pod, workload), None)
    )


def _signs_in_volumes(pod: Pod, context: EvictionContext) -> Iterator[str]:
    for volume in unreleased_volumes(pod, DEPLOYMENT.name, context):
        if volume.host_path:
            yield f"it has the host path {volume.name}"
        elif may_hold_data(volume):
            yield f"the name or path of its volume {volume.name} suggests data"
        elif SAFE_VOLUMES in pod.annotations and not volume.memory:  # those in memory are mostly injected
            yield f"its list of volumes that may be lost leaves out {volume.name}"
    yield from (f"it uses PVC {name}" for name in pod.claims)
    yield from (f"it has the disk {disk.volume}" for disk in pod.disks)
    inline = sorted({*pod.local_storage} - {volume.name for volume in pod.node_volumes})
    yield from (f"it can write to the volume {name}" for name in (*pod.writable_shares, *inline))


def _signs_in_program(pod: Pod, workload: Workload, context: EvictionContext) -> Iterator[str]:
    if pod.data_store:
        yield f"it runs {pod.data_store}"
    if pod.state_sign is None:
        yield "its images and ports were not saved"
    elif pod.state_sign == NO_PORT:
        if is_single(workload) and lacks_probe(pod, context):
            yield "its only replica declares no port, which suggests work that must not run twice"
    elif pod.state_sign:
        yield describe_sign(pod.state_sign)
    if pod.devices or any(map(is_accelerator, pod.requests.amounts)):
        yield "its device suggests work in progress"
    if pod.grace_seconds > _LONGEST_GRACE:
        yield f"its grace period of {pod.grace_seconds:.0f} s suggests work in progress"


def _signs_from_owner(pod: Pod, workload: Workload) -> Iterator[str]:
    """Vetoes such as `safe-to-evict: "false"` are left out, since their rail refuses every move."""
    if workload.strategy is None:
        yield "its strategy is not known"
    elif workload.strategy.recreate:
        yield "it has the strategy Recreate"
    elif workload.strategy.max_surge < 1:
        yield "it has maxSurge 0"
    if any(annotations.get(SURGE, "true") != "true" for annotations in (pod.annotations, workload.annotations)):
        yield f"its annotation {SURGE} forbids a second copy"


def unreleased_volumes(pod: Pod, owner_kind: str, context: EvictionContext) -> Iterator[NodeVolume]:
    """Yield the emptyDirs and host paths that neither an annotation nor another setting marks as disposable."""
    if not pod.node_volumes or pod.annotations.get(SAFE_TO_EVICT) == "true":
        return
    eviction = context.policy.eviction
    named = volume_names(pod.annotations.get(SAFE_VOLUMES, ""))
    if eviction.discard_empty_dirs.injected:
        named += injected_empty_dirs(pod, context.cluster)
    for volume in pod.node_volumes:
        allowed = volume.name in named or (volume.host_path and eviction.evict_pods_with_host_paths)
        if not (allowed or eviction.discard_empty_dirs.cover(volume, owner_kind=owner_kind)):
            yield volume


def waits_instead_of_probe(pod: Pod, workload: Workload | None, context: EvictionContext) -> bool:
    """Return whether a longer wait may stand in for a pod's probe. One with replicas to spare moves without it."""
    few = workload is not None and (workload.wanted or 0) <= max(1, context.policy.eviction.min_ready_replicas)
    return few and _applies_to(workload, context) and lacks_probe(pod, context)


def ready_wait(pod: Pod, workload: Workload | None, context: EvictionContext) -> float:
    """Return for how many seconds a surge's replacement must be Ready before the old pod goes."""
    longer = waits_instead_of_probe(pod, workload, context)
    return context.policy.eviction.ready_for * (_WAIT_WITHOUT_PROBE if longer else 1)

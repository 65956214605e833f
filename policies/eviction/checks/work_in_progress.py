"""Decides whether a pod may be in the middle of work that a move would destroy. See docs/setup/which-pods-move.md.

Two things must come together: the pod is a worker, and nothing proves that it is idle.
"""

from collections.abc import Iterator
from typing import Final

from policies.eviction.checks.workers import has_probe, why_no_server
from policies.eviction.context import EvictionContext
from policies.model.policy import Policy
from policies.values.cluster import Cluster
from policies.values.evictions import Candidate
from policies.values.formatting import format_duration
from policies.values.indexer import select
from policies.values.node_sizes import is_accelerator
from policies.values.pods import Phase, Pod
from policies.values.recent_cpu import IDLE_FOR, RecentCpu
from policies.values.resources import CPU
from policies.values.work_signs import COSTLY_TO_DELETE, WEB_SERVER, WORDS_WITHOUT_PROBE, WORK_WORDS
from policies.values.workload_kinds import traits_of

# A grace period above these seconds is a sign. A pod with a readiness probe may need minutes to leave its load
# balancer and close its connections, and proxies such as Envoy Gateway wait even longer.
_LONGEST_GRACE: Final = 60.0
_LONGEST_GRACE_WITH_PROBE: Final = 300.0
_LONGEST_GRACE_OF_WEB_SERVER: Final = 600.0

# A worker is busy from a share of its CPU request on, within these bounds in cores. Polling a queue takes less than
# the lower bound. The upper one keeps a large request from hiding a task that mostly waits for IO.
_BUSY_SHARE: Final = 0.2
_LEAST_BUSY_CORES: Final = 0.02
_MOST_IDLE_CORES: Final = 0.15


def may_be_worker(pod: Pod, cluster: Cluster, policy: Policy) -> bool:
    """Return whether a pod's recent CPU usage may decide about its move, and so is worth measuring."""
    return _has_hint(pod) or _lacks_service(pod, cluster, policy)


def find_workers(cluster: Cluster, policy: Policy) -> Iterator[Pod]:
    """Yield the pods that pass `may_be_worker`, without asking about each replica of a workload."""
    if not policy.eviction.only_safe_moves:
        yield from select(cluster.pods, _has_hint)
        return
    unserved: dict[tuple[str, int], bool] = {}
    for pod in select(cluster.pods, _may_move):
        key = pod.namespace, id(pod.labels)  # the pods of a template share their labels as one object
        if key not in unserved:
            unserved[key] = _lacks_service(pod, cluster, policy)
        if unserved[key] or _has_hint(pod):
            yield pod


def _may_move(pod: Pod) -> bool:
    """A DaemonSet's pod never moves, and a Job's moves only if it keeps checkpoints. A pause container does no work."""
    kind = traits_of(pod.owner)
    return pod.phase is Phase.RUNNING and not (pod.pauses or pod.static or kind.per_node or kind.finishes)


def _has_hint(pod: Pod) -> bool:
    return bool(_word_of(pod) or pod.grace_seconds > _LONGEST_GRACE or _has_device(pod)) and _may_move(pod)


def _lacks_service(pod: Pod, cluster: Cluster, policy: Policy) -> bool:
    return policy.eviction.only_safe_moves and _may_move(pod) and why_no_server(pod, cluster) is not None


def find_work_sign(pod: Pod, context: EvictionContext) -> str | None:
    """Say what in a running pod's own spec suggests that it works on tasks, or return None."""
    sign = _sign_in_spec(pod, context) if _has_hint(pod) else None
    return sign and f"{sign} suggests work in progress"


def _sign_in_spec(pod: Pod, context: EvictionContext) -> str | None:
    if (word := _word_of(pod)) == COSTLY_TO_DELETE:
        return "its positive pod-deletion-cost"
    is_probed = has_probe(pod, context.cluster)
    if word and not (word in WORDS_WITHOUT_PROBE and is_probed):
        return f'"{word}" in its name, image or command'
    if pod.work_sign is None:  # an older snapshot does not tell whether the pod is a web server
        return None
    # With `onlySafeMoves`, no name takes a protection away.
    is_web_server = pod.work_sign == WEB_SERVER and not context.policy.eviction.only_safe_moves
    longest_grace = _LONGEST_GRACE_WITH_PROBE if is_probed else _LONGEST_GRACE
    if pod.grace_seconds > (_LONGEST_GRACE_OF_WEB_SERVER if is_web_server else longest_grace):
        return f"its grace period of {pod.grace_seconds:.0f} s"
    # With a readiness probe it is most likely a model server, which answers requests.
    return "a device without a readiness probe" if _has_device(pod) and not (is_probed or is_web_server) else None


def is_busy(pod: Pod, recent: RecentCpu) -> bool:
    """Return whether a pod has lately used more CPU than waiting for work takes."""
    return recent.peak >= _busy_from(pod)


def is_idle(pod: Pod, recent: RecentCpu | None) -> bool:
    """Return whether a pod is measured to have had no work for long enough."""
    return recent is not None and recent.is_complete and not is_busy(pod, recent)


def describe_work(pod: Pod, context: EvictionContext) -> str | None:
    """Say why a pod may be in the middle of its work. Return None if it is no worker, or is idle."""
    if _lacks_service(pod, context.cluster, context.policy):
        why: str | None = f"{why_no_server(pod, context.cluster)}, so it counts as a worker"
    elif (why := find_work_sign(pod, context)) is None:
        return None
    # A preview may know a usage that the descheduler would not measure under this policy.
    recent = context.samples.recent_cpu.get(pod.uid) if context.policy.signals.measures_pod_cpu else None
    activity = _describe_activity(pod, recent, on_device=_works_on_device(pod, context))
    return None if activity is None else f"{why}, and {activity}"


def never_seen_idle(candidate: Candidate, context: EvictionContext) -> bool:
    """Return whether no measurement under this policy could show that a pod is idle."""
    return not context.policy.signals.measures_pod_cpu or _works_on_device(candidate.pod, context)


def _describe_activity(pod: Pod, recent: RecentCpu | None, *, on_device: bool) -> str | None:
    span = format_duration(IDLE_FOR)
    if recent is not None and is_busy(pod, recent):
        cores = f"{recent.peak:.2f} cores"
        is_watched = recent.is_complete and not recent.is_assumed
        used = f"it used up to {cores} in the last {span}" if is_watched else f"it was measured at {cores}"
        return f"{used} (idle is below {_busy_from(pod):.2f})"
    if on_device:
        return "the usage of its device is not measured"
    return None if is_idle(pod, recent) else f"no measurement shows that it has been idle for {span}"


def _busy_from(pod: Pod) -> float:
    requested_cores = pod.requests[CPU] / 1000
    return min(max(_BUSY_SHARE * requested_cores, _LEAST_BUSY_CORES), _MOST_IDLE_CORES)


def _word_of(pod: Pod) -> str:
    if pod.work_sign is None:  # an older snapshot has only the sign of state
        return pod.state_sign if pod.state_sign in WORK_WORDS else ""
    return "" if pod.work_sign == WEB_SERVER else pod.work_sign


def _works_on_device(pod: Pod, context: EvictionContext) -> bool:
    """A worker with a GPU can be fully occupied while its CPU is idle."""
    return _has_device(pod) and (bool(_word_of(pod)) or _lacks_service(pod, context.cluster, context.policy))


def _has_device(pod: Pod) -> bool:
    return bool(pod.devices) or any(map(is_accelerator, pod.requests.amounts))

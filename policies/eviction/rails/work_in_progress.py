"""Decides whether a pod may be in the middle of work that a move would destroy. See docs/setup/which-pods-move.md.

Two things must come together: a sign that the pod runs tasks, and no proof that it is idle.
"""

from typing import Final

from policies.eviction.context import EvictionContext
from policies.values.cluster import Cluster
from policies.values.formatting import format_duration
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


def may_have_work_sign(pod: Pod) -> bool:
    """Return whether a pod is worth measuring. It needs only the pod, so that an index can keep the answer."""
    has_hint = _word_of(pod) or pod.grace_seconds > _LONGEST_GRACE or _has_device(pod)
    if not has_hint or pod.phase is not Phase.RUNNING or pod.pauses or pod.static:
        return False
    # A DaemonSet's pod never moves, and a Job's moves only if it keeps checkpoints.
    kind = traits_of(pod.owner)
    return not (kind.per_node or kind.finishes)


def _find_work_sign(pod: Pod, cluster: Cluster) -> str | None:
    """Describe what suggests that a running pod works on tasks, or return None."""
    if not may_have_work_sign(pod):
        return None
    if (word := _word_of(pod)) == COSTLY_TO_DELETE:
        return "its positive pod-deletion-cost"
    template = cluster.templates.get(pod.owner.uid) if pod.owner else None
    has_probe = template is not None and template.probed
    if word and not (word in WORDS_WITHOUT_PROBE and has_probe):
        return f'"{word}" in its name, image or command'
    # An older snapshot does not tell whether the pod is a web server.
    return None if pod.work_sign is None else _sign_in_spec(pod, has_probe=has_probe)


def _sign_in_spec(pod: Pod, *, has_probe: bool) -> str | None:
    is_web_server = pod.work_sign == WEB_SERVER
    longest_grace = _LONGEST_GRACE_WITH_PROBE if has_probe else _LONGEST_GRACE
    if pod.grace_seconds > (_LONGEST_GRACE_OF_WEB_SERVER if is_web_server else longest_grace):
        return f"its grace period of {pod.grace_seconds:.0f} s"
    # With a readiness probe it is most likely a model server, which answers requests.
    if _has_device(pod) and not (has_probe or is_web_server):
        return "a device without a readiness probe"
    return None


def is_busy(pod: Pod, recent: RecentCpu) -> bool:
    """Return whether a pod has lately used more CPU than waiting for work takes."""
    return recent.peak >= _busy_from(pod)


def describe_work(pod: Pod, context: EvictionContext) -> str | None:
    """Say why a pod may be in the middle of its work. Return None if it has no sign of that, or is idle."""
    if (sign := _find_work_sign(pod, context.cluster)) is None:
        return None
    # A preview may know a usage that the descheduler would not measure under this policy.
    recent = context.samples.recent_cpu.get(pod.uid) if context.policy.signals.measures_pod_cpu else None
    activity = _describe_activity(pod, recent)
    return None if activity is None else f"{sign} suggests work in progress, and {activity}"


def can_be_seen_idle(pod: Pod, context: EvictionContext) -> bool:
    """Return whether any measurement under this policy could show that a pod is idle."""
    return context.policy.signals.measures_pod_cpu and not _works_on_device(pod)


def _describe_activity(pod: Pod, recent: RecentCpu | None) -> str | None:
    span = format_duration(IDLE_FOR)
    if recent is not None and is_busy(pod, recent):
        return f"it used up to {recent.peak:.2f} cores in the last {span} (idle is below {_busy_from(pod):.2f})"
    if _works_on_device(pod):
        return "the usage of its device is not measured"
    is_idle = recent is not None and recent.is_complete
    return None if is_idle else f"no measurement shows that it has been idle for {span}"


def _busy_from(pod: Pod) -> float:
    requested_cores = pod.requests[CPU] / 1000
    return min(max(_BUSY_SHARE * requested_cores, _LEAST_BUSY_CORES), _MOST_IDLE_CORES)


def _word_of(pod: Pod) -> str:
    if pod.work_sign is None:  # an older snapshot has only the sign of state
        return pod.state_sign if pod.state_sign in WORK_WORDS else ""
    return "" if pod.work_sign == WEB_SERVER else pod.work_sign


def _works_on_device(pod: Pod) -> bool:
    """A named worker with a GPU can be fully occupied while its CPU is idle."""
    return bool(_word_of(pod)) and _has_device(pod)


def _has_device(pod: Pod) -> bool:
    return bool(pod.devices) or any(map(is_accelerator, pod.requests.amounts))

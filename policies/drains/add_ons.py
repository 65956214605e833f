"""The pods that are held only because `drains.enforce` names their namespace, such as CoreDNS's.

The whole cluster depends on them, and their owners have not been asked, so any doubt lets the eviction pass.
"""

from typing import Final

from policies.drains.notices import CLOSING_TAINTS
from policies.feasibility.node_filters import tolerated
from policies.model.enforcing import barring_setting
from policies.model.policy import Policy
from policies.scope import SYSTEM_CRITICAL, SYSTEM_PRIORITY
from policies.values.cluster import Taint
from policies.values.pods import Pod

NO_FREE_ROOM: Final = "the other nodes may lack free room, and a system-critical replacement would preempt other pods"
_CLOSED: Final = tuple(Taint(key, "", "NoSchedule") for key in sorted(CLOSING_TAINTS))


def is_add_on(pod: Pod, policy: Policy) -> bool:
    """Return whether a pod of a namespace that `drains.enforce` names would be left alone without that."""
    named = pod.namespace in policy.drains.enforce
    return named and (_is_critical(pod) or barring_setting(policy, pod.namespace) is not None)


def preempts_others(pod: Pod) -> bool:
    """Return whether a pod's replacement takes the place of any application's pod if it finds no room."""
    return pod.preempts and _is_critical(pod)


def why_in_doubt(pod: Pod) -> str | None:
    """Return how an add-on's replacement could fare worse beside the old pod, or push out another one."""
    wants = pod.constraints
    if any(tolerated((taint,), wants.tolerations) for taint in _CLOSED):
        return "it tolerates a drain's taint, so its replacement may start on the drained node"
    if wants.host_ports and preempts_others(pod):
        return "its replacement may preempt another pod for a host port"
    spread_keys = (constraint.topology_key for constraint in wants.spread)
    if key := next((topology for topology in spread_keys if topology != "kubernetes.io/hostname"), None):
        return f"it would still count in the hard spread over {key} when its replacement is placed"
    return None


def is_drainer(pod: Pod, caller: str) -> bool:
    """Return whether a pod seems to run the caller. Charts name a program's account and its pods alike."""
    account = caller.removeprefix(f"system:serviceaccount:{pod.namespace}:")
    return account != caller and account in pod.name


def _is_critical(pod: Pod) -> bool:
    return pod.priority_class in SYSTEM_CRITICAL or pod.priority >= SYSTEM_PRIORITY

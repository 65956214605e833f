"""Tells which callers of the Eviction API are known to wait. Only their evictions are delayed.

No request says whether its caller retries, and two tools can send the same bytes. So an unknown caller is refused
only where a PDB would refuse it too. Otherwise a script or a playbook would fail.
"""

from collections.abc import Iterable
from fnmatch import fnmatchcase
from typing import Final

from policies.drains.notices import find_autoscaler, is_handler
from policies.drains.surroundings import Surroundings
from policies.model.drains import Drains
from policies.values.drains import Drainer, EvictionHold, EvictionRequest

# They pick pods by limits of their own, and take a refusal as a reason to try the next.
_NO_DRAINERS: Final = (
    "system:serviceaccount:*:*vpa*updater*",
    "system:*vertical-pod-autoscaler*",
    "system:vpa-*",
    "system:serviceaccount:*:*descheduler*",
)
# kured, Cluster API, OpenShift and Rancher's upgrades.
_RETRYING: Final = tuple(
    f"system:serviceaccount:*:{name}"
    for name in ("*kured", "capi-manager", "machine-config-controller", "system-upgrade")
)
_AUTOSCALERS: Final = ("*karpenter*", "*autoscaler*")


def is_listed(caller: str, patterns: Iterable[str]) -> bool:
    return any(fnmatchcase(caller, pattern) for pattern in patterns)


def why_exempt(caller: str, settings: Drains) -> str | None:
    if is_listed(caller, settings.exempt_callers):
        return f"{caller} is in drains.exemptCallers"
    if is_listed(caller, _NO_DRAINERS) and not is_listed(caller, (*settings.held_callers, *settings.patient_callers)):
        return f"{caller} drains no nodes"
    return None


def is_known_to_wait(
    request: EvictionRequest, hold: EvictionHold | None, surroundings: Surroundings, settings: Drains
) -> bool:
    """Return whether a caller retries after a refusal. `hold` is the pod's open one.

    kubectl and the autoscalers may have any user name, so they are told by how the node was closed. But another tool
    may evict from that node too, so the request must also have their form. Ansible sends `deleteOptions` only for a
    grace period, and then looks exactly like `kubectl drain --grace-period`.
    """
    caller = request.caller
    if is_handler(caller) or is_listed(caller, (*_RETRYING, *settings.patient_callers, *settings.held_callers)):
        return True
    asks_like_kubectl = request.has_options and request.grace_seconds is None
    if asks_like_kubectl and hold is not None and (hold.caller, hold.drainer) == (caller, Drainer.KUBECTL):
        return True  # even if somebody has uncordoned the node since
    node = surroundings.node()
    if node is not None and find_autoscaler(node) and (request.has_options or is_listed(caller, _AUTOSCALERS)):
        return True
    return asks_like_kubectl and is_kubectl(surroundings.cordoned_by())


def is_kubectl(manager: str) -> bool:
    """Return whether a field manager is kubectl, or OpenShift's build of it."""
    return manager.startswith("kubectl") or manager.removesuffix(".exe") == "oc"

"""The cost of moving a pod, relative to a stateless pod."""

from policies.model.policy import Policy
from policies.values.pods import PREFER_NO_EVICTION, Pod


def is_stateful(pod: Pod) -> bool:
    """Return whether the pod is controlled by a StatefulSet of any API group."""
    return pod.owner is not None and pod.owner.kind.partition(".")[0] == "StatefulSet"


def asks_to_go_last(pod: Pod) -> bool:
    """Return whether the pod has the annotation `prefer-no-eviction`."""
    return pod.annotations.get(PREFER_NO_EVICTION, "false") != "false"


def move_cost(pod: Pod, policy: Policy) -> int:
    """Return the highest cost in `eviction.moveCost` that applies to a pod, or 1; plus 1 if it asks to go last."""
    costs = policy.eviction.move_cost
    cost = max(costs.stateful_set if is_stateful(pod) else 1, costs.claims if pod.claims or pod.disks else 1)
    return cost + asks_to_go_last(pod)

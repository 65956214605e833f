"""What is down right now: nodes that are NotReady, and pods that are Pending, have failed or are not Ready."""

from dataclasses import dataclass
from datetime import UTC, datetime
from typing import Final

from bayplan.assess.pods import PodTrouble
from policies.values.cluster import Cluster
from policies.values.health import HEALTHY
from policies.values.pods import Phase, Pod

NOT_READY: Final = "NotReady"
_ORDINARY_STATES: Final = frozenset({"", "Completed", "PodInitializing"})


@dataclass(frozen=True, slots=True, kw_only=True)
class Health:
    """The names of the nodes that are NotReady, and the pods of the kinds `Pending`, `Failed` and `NotReady`."""

    not_ready_nodes: tuple[str, ...] = ()
    pods: tuple[PodTrouble, ...] = ()


def check_health(cluster: Cluster) -> Health:
    """Return what is down, whether or not a descheduler could help."""
    nodes = sorted(name for name, node in cluster.nodes.items() if not node.ready)
    pods = filter(None, (_trouble_of(pod, cluster) for pod in cluster.pods.values()))
    return Health(not_ready_nodes=tuple(nodes), pods=tuple(sorted(pods, key=lambda trouble: trouble.pod)))


def _trouble_of(pod: Pod, cluster: Cluster) -> PodTrouble | None:
    node = cluster.nodes.get(pod.node or "")
    stranded = node is not None and not node.ready and not pod.ended  # its status is then out of date
    if not stranded and (pod.ready or pod.terminating or pod.phase is Phase.SUCCEEDED):
        return None
    kind = pod.phase.value if pod.phase in {Phase.PENDING, Phase.FAILED} else NOT_READY
    state = "not Ready" if kind == NOT_READY else kind
    if pod.phase is Phase.PENDING:  # no duration, since a file does not always show when it was saved
        state += f" since {datetime.fromtimestamp(pod.created_at, UTC):%Y-%m-%d %H:%M} UTC"
    cause = f"its node {pod.node} is NotReady" if stranded else _cause_of(pod)
    return PodTrouble(pod=str(pod), kind=kind, reason=f"{state} ({cause})" if cause else state)


def _cause_of(pod: Pod) -> str:
    health = pod.health or HEALTHY
    unscheduled = pod.unscheduled.partition(" preemption: ")[0].removeprefix("Unschedulable: ").rstrip(".,: ")
    causes = (unscheduled, health.state, *(container.state for container in health.containers))
    return next((cause for cause in causes if cause not in _ORDINARY_STATES), "")

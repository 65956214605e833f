"""Says when a higher CPU request may cure a missed objective, and which one to set. Bayplan itself changes none.

The kernel shares a busy CPU by requests. A pod that requests twice its usage gets its turn sooner after each pause.
The advice follows usage, and never the last request, so it ends once it has been followed.
"""

import math
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Final

from policies.consolidation.immovable import goes_with_node
from policies.feasibility.node_filters import matches_node_affinity, tolerated
from policies.rules.analysis import SignalAnalysis
from policies.rules.load.throttling import describe_throttling, measures_cores, newest_cores
from policies.rules.objectives.cpu_wait import cpu_wait, waits_for_cpu
from policies.rules.objectives.replicas import Replica, replicas_by_service
from policies.scope import kind_of
from policies.values.cluster import Cluster
from policies.values.formatting import format_quantity, format_share
from policies.values.pods import Pod, lowest_cpu_limit
from policies.values.resources import CPU, MEMORY, ContainerRequests
from policies.values.state_signs import CLIENT_SIDECARS

_TIMES_USAGE: Final = 2
_MARGIN: Final = 1.1  # so that noise in the usage does not bring the advice back
# Millicores: up to the first, round to the second.
_STEPS: Final = ((100, 10), (1000, 50), (2000, 100), (math.inf, 500))


@dataclass(frozen=True, slots=True, kw_only=True)
class HigherRequest:
    """The `cpu` request to set in a workload of some `kind`. It is empty if no node is large enough.

    `container` is empty for a pod-level request, and if the name of a pod's only container is not known.
    """

    kind: str
    container: str
    cpu: str
    message: str

    def as_json(self, hpa: str | None = None) -> dict[str, str | None]:
        """Return the advice. `hpa` scales by CPU utilisation; it is empty if none does, and None if that is unknown."""
        message = f"{self.message} {advise_on_hpa(hpa, 'CPU')}." if self.cpu and hpa != "" else self.message
        return {"container": self.container or None, "cpu": self.cpu or None, "hpa": hpa or None, "message": message}


def advise_on_hpa(hpa: str | None, resource: str) -> str:
    """Say what a higher request means for the named HPA, or for any if that is not known."""
    by = f"scales it by {resource} utilisation"
    scales = f"The HPA {hpa} {by}:" if hpa else f"If an HPA {by},"
    return f"{scales} lower its target in proportion, or it will remove replicas"


def advise_requests(seen: SignalAnalysis, cluster: Cluster) -> dict[str, HigherRequest]:
    """Return the advice for each service that gets any."""
    if not measures_cores(seen):
        return {}
    found = {name: advise_request(seen, replicas, cluster) for name, replicas in replicas_by_service(seen).items()}
    return {name: advice for name, advice in found.items() if advice}


def advise_request(seen: SignalAnalysis, replicas: Iterable[Replica], cluster: Cluster) -> HigherRequest | None:
    """Return the advice for a service's replicas, if there is any. `cluster` may have more nodes than were analysed."""
    short = [replica.pod for replica in replicas if _requests_too_little(seen, replica)]
    if not short:
        return None
    pod = max(short, key=lambda pod: newest_cores(seen, pod))  # one value must do for all replicas
    usage = newest_cores(seen, pod) * 1000
    requests = f"requests {_written(pod.requests[CPU])}" if pod.requests[CPU] else "has no request"
    waits = format_share(cpu_wait(seen, pod) or 0.0)
    finding = f"A pod waits for a CPU {waits} of the time, uses {_written(math.ceil(usage))} and {requests}."

    container, others = _container_to_raise(pod, cluster)
    amount = _round_up(_TIMES_USAGE * _MARGIN * usage - others)
    if not _fits_some_node(seen, pod, amount + others, cluster, counted=goes_with_node):
        message = f"{finding} No node is large enough for twice that usage, so add replicas or larger nodes."
        return HigherRequest(kind=kind_of(pod), container=container, cpu="", message=message)

    where = f"the container {container}" if container else "its container"
    where = "the whole pod, in spec.resources" if pod.request_parts.pod_level[CPU] else where
    message = f"{finding} A higher request may help: set `cpu: {_written(amount)}` for {where}."
    message += _describe_limit(pod, amount)
    if not _fits_some_node(seen, pod, amount + others, cluster, counted=lambda _: True):
        message += " No node has room for that now, so add one first."
    return HigherRequest(kind=kind_of(pod), container=container, cpu=_written(amount), message=message)


def _requests_too_little(seen: SignalAnalysis, replica: Replica) -> bool:
    pod = replica.pod
    if not (replica.misses and replica.lasting and waits_for_cpu(seen, pod)) or describe_throttling(seen, pod):
        return False
    # Unknown usage is NaN, which fails the comparison.
    return pod.requests[CPU] < _TIMES_USAGE * newest_cores(seen, pod) * 1000 and not _waits_for_itself(seen, replica)


def _waits_for_itself(seen: SignalAnalysis, replica: Replica) -> bool:
    """A pod that both uses and requests more than all its neighbours would only use more with each higher request."""
    pod = replica.pod
    neighbours = sum(other.requests[CPU] for other in seen.bound_pods.on(replica.node) if other.uid != pod.uid)
    return pod.requests[CPU] > neighbours and seen.pod_scores[CPU][str(pod)] > replica.use / 2


def _container_to_raise(pod: Pod, cluster: Cluster) -> tuple[str, int]:
    """Return the main container's name, and the millicores that the rest of the pod requests.

    Only the whole pod's usage is known. That will do, because the kernel weighs a pod by the sum of its requests.
    """
    parts = pod.request_parts
    if parts.pod_level[CPU]:
        return "", parts.overhead[CPU]
    if not parts.containers:  # a pod keeps no name of its only container
        template = cluster.templates.get(pod.owner.uid) if pod.owner else None
        named = template.request_parts.containers if template else ()
        return named[0].name if len(named) == 1 else "", 0

    def rank(container: ContainerRequests) -> tuple[bool, bool, int]:
        return container.name not in CLIENT_SIDECARS, f"-{container.name}-" in f"-{pod.name}", container.requests[CPU]

    running = [container for container in parts.containers if not container.ends]
    main = max(running, key=rank)
    return main.name, parts.overhead[CPU] + sum(other.requests[CPU] for other in running if other is not main)


def _describe_limit(pod: Pod, amount: int) -> str:
    """The API server refuses a request above its container's limit."""
    limit = lowest_cpu_limit(pod)
    if all(0 < pod.requests[resource] == pod.limits[resource] for resource in (CPU, MEMORY)):
        return " Set its CPU limit to the same, so that the pod stays Guaranteed."
    if not 0 < limit < amount:
        return ""
    if pod.container_cpu_limit:  # which container has that limit is not known
        return " If its CPU limit is lower, raise that too."
    return f" Raise its CPU limit of {_written(limit)} to at least that."


def _fits_some_node(
    seen: SignalAnalysis, pod: Pod, millicores: int, cluster: Cluster, *, counted: Callable[[Pod], bool]
) -> bool:
    """Return whether a node could take the larger pod beside its `counted` pods. A node of unknown size could."""
    for node in cluster.nodes.values():
        if not node.allocatable[CPU]:
            return True
        admits = matches_node_affinity(pod.constraints, node) and tolerated(node.taints, pod.constraints.tolerations)
        if admits or node.name == pod.node:
            others = (other for other in seen.bound_pods.on(node.name) if other.uid != pod.uid and counted(other))
            if millicores + sum(other.requests[CPU] for other in others) <= node.allocatable[CPU]:
                return True
    return False


def _round_up(millicores: float) -> int:
    step = next(step for most, step in _STEPS if millicores <= most)
    return step * math.ceil(round(millicores / step, 3))


def _written(millicores: int) -> str:
    return format_quantity(CPU, millicores)

"""Finds the schedulers that a cluster's pods use, for `doctor` and `assess`."""

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any, Final

from policies.values.cluster import Cluster
from policies.values.enrolment import SECOND_SCHEDULER
from policies.values.formatting import format_count
from policies.values.pods import DEFAULT_SCHEDULER, Pod, live_pods
from policies.values.workload_kinds import traits_of

GKE_SCHEDULER: Final = "gke.io/optimize-utilization-scheduler"
ALWAYS_SEARCHED: Final = 100  # nodes; kube-scheduler's minFeasibleNodesToFind


@dataclass(frozen=True, slots=True)
class FoundScheduler:
    """A scheduler with the number of its pods, of which `at_admission` got its name from GKE or from a webhook."""

    name: str
    pods: int
    at_admission: int = 0

    def __str__(self) -> str:
        return f"{self.name} ({format_count(self.pods, 'pod')})"

    def as_json(self) -> dict[str, Any]:
        return {"name": self.name, "pods": self.pods, "atAdmission": self.at_admission}


def find_schedulers(cluster: Cluster, pods: Iterable[Pod] | None = None) -> list[FoundScheduler]:
    """Count the schedulers of some pods, or of all, the busiest first. DaemonSets' and static pods are left out."""
    live = live_pods(cluster.pods.values() if pods is None else pods)
    placed = [pod for pod in live if not pod.static and not traits_of(pod.owner).per_node]
    counts = Counter(pod.scheduler_name for pod in placed)
    chosen = Counter(pod.scheduler_name for pod in placed if is_chosen_at_admission(pod, cluster))
    names = sorted(counts, key=lambda name: (-counts[name], name))
    return [FoundScheduler(name, counts[name], chosen[name]) for name in names]


def is_chosen_at_admission(pod: Pod, cluster: Cluster) -> bool:
    """Return whether a pod has a foreign scheduler that its template does not name."""
    if pod.scheduler_name in {DEFAULT_SCHEDULER, SECOND_SCHEDULER}:
        return False
    template = None if pod.owner is None else cluster.templates.get(pod.owner.uid)
    if template is None or template.edited:
        return pod.scheduler_name == GKE_SCHEDULER
    return template.scheduler_name != pod.scheduler_name


def describe_admission(found: FoundScheduler) -> str:
    """Say who gives pods this scheduler."""
    who = "GKE" if found.name == GKE_SCHEDULER else "a webhook or admission policy"
    return f"{who} gave {format_count(found.at_admission, 'pod')} the scheduler {found.name}"

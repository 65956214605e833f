"""Finds the workloads that have an objective in one line, from the policy and from their annotations."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import Final, TypeAlias

from policies.model.objectives import LatencyGoal, parse_goal
from policies.model.policy import Policy
from policies.scope import workload_of
from policies.values.cluster import Cluster, has_latency_annotation
from policies.values.index import ClusterIndex, bound_node
from policies.values.indexer import index_by, summarise
from policies.values.pods import LATENCY, Pod


@dataclass(frozen=True, slots=True)
class WorkloadGoal:
    """A workload's bound pods by `namespace/name`, and its objective, which is None if it cannot be parsed.

    `problem` says why it has no effect.
    """

    pods: Mapping[str, Pod]
    goal: LatencyGoal | None
    problem: str = ""


_FEW: Final = 5  # one workload in so many; the pods of more take longer to look up than all summaries
Goals: TypeAlias = Mapping[str, WorkloadGoal]


def find_goals(cluster: Cluster, policy: Policy) -> dict[str, WorkloadGoal]:
    """Return the objectives by `namespace/name`. The policy's line comes first, then the workload's, then its pods'."""
    if not ((of_policy := policy.objectives.latency) or has_latency_annotation(cluster)):
        return {}
    annotated = {ref: one.annotations[LATENCY] for ref, one in cluster.workloads.items() if LATENCY in one.annotations}
    # A workload without pods is kept, so that what was learned about it outlasts a restart.
    idle = {f"{ref.namespace}/{ref.name}": line for ref, line in annotated.items()} | of_policy
    found = {}
    replicas = summarise(cluster.pods, live_workload, _with_line, only=_may_have_line(cluster, idle))
    for name, (pods, newest) in replicas.items():
        ref, line, top = cluster.workload_of.get(newest.uid), newest.annotations.get(LATENCY), name
        if ref is not None:
            line, top = annotated.get(ref, line), f"{ref.namespace}/{ref.name}"
        granted = of_policy.get(name) or of_policy.get(top)
        if (line := granted or line) is not None:
            found[name] = _parsed(name, line, pods, policy, granted=bool(granted))
            idle.pop(top, None)
    return {name: _parsed(name, line, {}, policy, granted=name in of_policy) for name, line in idle.items()} | found


def _may_have_line(cluster: Cluster, named: Collection[str]) -> Collection[str]:
    """Return the `named` workloads under the names that their pods give them, and those with an annotated pod."""
    if len(named) * _FEW > len(every := index_by(cluster.pods, live_workload)):
        return every
    refs = ClusterIndex(cluster, ()).refs_by_name if named else {}
    uids = (uid for name in {one.partition("/")[2] for one in named} for uid in refs.get(name, ()))
    pods = {(pod.namespace, id(pod.owner), id(pod.labels)): pod for pod in map(cluster.pods.get, uids) if pod}
    return {*named, *map(workload_of, pods.values()), *index_by(cluster.pods, _workload_if_annotated)}


def _workload_if_annotated(pod: Pod) -> str | None:
    return workload_of(pod) if LATENCY in pod.annotations else None


def _with_line(pods: Collection[Pod]) -> tuple[dict[str, Pod], Pod]:
    """A function of its own, so that these few summaries do not replace those of all workloads."""
    return _replicas(pods)


def replicas_by_workload(cluster: Cluster) -> Mapping[str, tuple[Mapping[str, Pod], Pod]]:
    """Return each workload's bound pods by name, and one that stands for them."""
    return summarise(cluster.pods, live_workload, _replicas)


def _parsed(workload: str, line: str, pods: Mapping[str, Pod], policy: Policy, *, granted: bool) -> WorkloadGoal:
    try:
        goal, namespace = parse_goal(line), workload.partition("/")[0]
    except ValueError as error:
        return WorkloadGoal(pods, None, f"invalid annotation {LATENCY}: {error}")
    if not policy.scope.namespaces.cover(namespace):
        return WorkloadGoal(pods, goal, f"the namespace {namespace} is outside the policy's scope")
    if not (granted or policy.objectives.allows(namespace)):
        return WorkloadGoal(pods, goal, f"the policy's objectives.namespaces does not list {namespace}")
    return WorkloadGoal(pods, goal)


def live_workload(pod: Pod) -> str | None:
    """Return the name of a pod's workload, or None if the pod has ended."""
    return None if pod.ended else workload_of(pod)


def _replicas(pods: Collection[Pod]) -> tuple[dict[str, Pod], Pod]:
    """Return the bound pods by name, and the one whose annotation counts: during a rollout, the newest."""
    return {str(pod): pod for pod in pods if bound_node(pod)}, max(
        pods, key=lambda pod: (LATENCY in pod.annotations, pod.created_at, pod.name)
    )

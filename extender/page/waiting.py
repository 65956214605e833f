"""Gathers from a replica's caches what the page needs in order to say what Bayplan is waiting for."""

import heapq
from collections.abc import Iterable, Sequence

from extender.page.timeline import Json
from extender.replica_state import ReplicaState
from policies.explain.situation import Situation
from policies.explain.waiting import MOST_SUBJECTS, list_cluster_waits
from policies.values.cluster import Node
from policies.values.evictions import EvictionRecord
from sources.kube.report.waiting import decode_reported


def describe_waits(
    memory: ReplicaState, nodes: Iterable[Node], records: Sequence[EvictionRecord], *, now: float
) -> list[Json]:
    """Return the lines for the cluster. Of many troubles, only the busiest nodes and the oldest pods get one."""
    compiled = memory.compiled_policies.current
    report = memory.reports.status
    plans = memory.plans.active_plan.known()
    situation = Situation(
        now=now,
        policy=compiled.policy,
        policy_hash=compiled.digest,
        own_namespace=compiled.scope.own_namespace,
        reported=decode_reported(report.raw, now=now),
        records=records,
        plan=next((plan for plan in plans if not plan.phase.ended and not plan.observing), None),
        tolerances=report.tolerances,
    )
    measured = ((node.name, scores) for node in nodes if (scores := _measured_scores(memory, node.name)))
    loads = dict(heapq.nlargest(MOST_SUBJECTS, measured, key=lambda load: max(load[1].values())))
    pods = heapq.nsmallest(MOST_SUBJECTS, memory.cache.pending(), key=lambda pod: pod.created_at)
    return [wait.as_json() for wait in list_cluster_waits(situation, loads=loads, pods=pods)]


def _measured_scores(memory: ReplicaState, node: str) -> dict[str, float]:
    """Return a node's scores without the load that is only assumed for new pods."""
    standing = memory.scores.standing(node)
    if standing is None:
        return {}
    return {resource: float(score - standing.assumed.get(resource, 0.0)) for resource, score in standing.scores.items()}

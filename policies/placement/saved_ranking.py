"""Saves the history of use in a snapshot, and ranks a snapshot's nodes as the extender would have."""

from collections.abc import Iterable, Mapping, Sequence
from statistics import fmean

import numpy as np

from policies.buoyancy.assumed_load import LoadEstimator, requested_by_workload
from policies.buoyancy.expected_use import HISTORY_POINTS, ExpectedUse, ReplicaUse
from policies.buoyancy.node_scores import NodeSlacks, score_nodes
from policies.buoyancy.objective_cost import placement_tolerances
from policies.buoyancy.ranking import RiskRanking
from policies.buoyancy.resource_mix import find_mixes
from policies.buoyancy.saturation import Saturation
from policies.eviction.context import EvictionContext
from policies.model.policy import Policy
from policies.scope import service_of, workload_of
from policies.values.grouping import grouped
from policies.values.pods import Pod
from policies.values.signals import Freshness, NodeStanding

type Use = Mapping[str, Mapping[str, float]]
type Deviations = Mapping[str, Mapping[str, tuple[float, ...]]]


def save_deviations(expected: ExpectedUse, pods: Iterable[Pod]) -> Deviations:
    """Return each workload's deviations by resource, under the UID of one of its pods, which survives masking."""
    uids = {workload_of(pod): pod.uid for pod in pods} if expected.replicas else {}
    return {
        resource: {
            uid: tuple(float(f"{value:.4g}") for value in expected.deviation(workload, resource))
            for workload, uid in uids.items()
            if expected.has_history(workload, resource)
        }
        for resource in expected.replicas
    }


def rank_snapshot(
    context: EvictionContext, standings: Mapping[str, NodeStanding], *, use: Use, deviations: Deviations
) -> RiskRanking | None:
    """Return the ranking of a snapshot's nodes, or None if the policy does not rank them."""
    policy = context.policy
    cluster = context.cluster
    if not policy.ranks_by_risk:
        return None
    tolerances = placement_tolerances(context.tolerances, policy, now=cluster.now)
    nodes = tuple(name for name in standings if name not in context.view.left_out)
    saturation = _saturation([standings[name] for name in nodes], policy, now=cluster.now)
    slacks = NodeSlacks(any={name: slack for name in nodes if (slack := standings[name].slack) is not None})
    replicas = saved_replica_use(cluster.pods, use=use, deviations=deviations)
    bound = [pod for name in nodes for pod in context.view.pods_on.get(name, ())]
    mixes = find_mixes(policy.signals, requested_by_workload(bound), lambda name: _mean_use(bound, use.get(name, {})))
    ranking = RiskRanking(
        score_nodes(saturation, include_slack=policy.included_slack, slacks=slacks),
        LoadEstimator(
            saturation=saturation, signals=policy.signals, nodes=cluster.nodes, replicas=replicas, mixes=mixes
        ),
        [[service_of(pod, tolerances) for pod in context.view.pods_on.get(name, ())] for name in nodes],
        policy.buoyancy,
        tolerances=tolerances,
    )
    return ranking if ranking.usable else None


def _mean_use(pods: Iterable[Pod], use: Mapping[str, float]) -> dict[str, float]:
    """Return each workload's use per replica. A pod that is neither measured nor has a request is saved with 0."""
    uses = grouped((workload_of(pod), use[pod.uid]) for pod in pods if use.get(pod.uid))
    return {workload: fmean(found) for workload, found in uses.items()}


def saved_replica_use(pods: Mapping[str, Pod], *, use: Use, deviations: Deviations) -> dict[str, ReplicaUse]:
    """Return the workloads' history that a snapshot holds, by resource."""
    return {name: _replica_use(pods, by_uid, deviations.get(name, {})) for name, by_uid in use.items()}


def _replica_use(
    pods: Mapping[str, Pod], use: Mapping[str, float], deviations: Mapping[str, tuple[float, ...]]
) -> ReplicaUse:
    uses = grouped((workload_of(pods[uid]), use[uid]) for uid in use.keys() & pods.keys())
    known = deviations.keys() & use.keys() & pods.keys()
    # Another version may have sampled other moments.
    rows = {workload_of(pods[uid]): deviations[uid] for uid in known if len(deviations[uid]) == HISTORY_POINTS}
    return ReplicaUse(
        row={workload: at for at, workload in enumerate(rows)},
        present=np.array([*(np.mean(uses[workload]) for workload in rows), np.nan]),
        deviations=np.array([*rows.values(), np.zeros(HISTORY_POINTS)]),
    )


def _saturation(standings: Sequence[NodeStanding], policy: Policy, *, now: float) -> Saturation:
    """Return saved scores as a single evaluation."""
    resources = sorted(policy.signals.resources)
    shape = len(resources), len(standings), 1
    score_rows = [[standing.scores.get(name, np.nan) for standing in standings] for name in resources]
    whole_rows = [[name not in standing.absent for standing in standings] for name in resources]
    pressure_rows = [[standing.pressure.get(name, 0.0) for standing in standings] for name in resources]
    doubt_rows = [[standing.doubt.get(name, 0.0) for standing in standings] for name in resources]
    scores = np.array(score_rows).reshape(shape)
    whole = np.array(whole_rows, np.bool_).reshape(shape) & np.isfinite(scores)
    return Saturation(
        times=np.array([now]),
        step=1.0,
        nodes=tuple(standing.node for standing in standings),
        row={standing.node: row for row, standing in enumerate(standings)},
        resources=tuple(resources),
        scores=scores,
        states=np.where(whole, Freshness.FRESH, Freshness.MISSING).astype(np.uint8),
        whole=whole,
        verified=np.ones(len(resources), np.bool_),
        newest_sample=np.full(shape[:2], now),
        pressure=np.array(pressure_rows).reshape(shape),
        gates=np.full(len(resources), np.nan),
        doubt=np.array(doubt_rows).reshape(shape[:2]),
        cpu_waits=np.array([standing.cpu_waits for standing in standings], np.float64),
    )

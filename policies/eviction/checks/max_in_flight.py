"""How many pods of one Deployment may move at once, where that follows its own rolling update.

The moves of one rule that overlap are a wave. Moves for load come one at a time, as each must show whether it helped.
"""

from collections.abc import Sequence

from policies.eviction.checks.workers import has_probe
from policies.eviction.context import EvictionContext
from policies.values.cluster import Workload
from policies.values.evictions import Candidate, EvictionRecord
from policies.values.plans import RULE
from policies.values.pods import Pod
from policies.values.surges import Strategy, SurgePhase
from policies.values.workload_kinds import traits_of


def is_paced_plan(context: EvictionContext) -> bool:
    """Return whether the context is that of a plan for waiting pods that follows rolling updates."""
    return context.purpose == RULE and context.policy.plan.eviction.follows_rolling_update


def is_paced(candidate: Candidate, context: EvictionContext) -> bool:
    """Return whether a move follows its workload's rolling update."""
    return _rolling_update(candidate, context) is not None


def _rolling_update(candidate: Candidate, context: EvictionContext) -> Strategy | None:
    rule = None if context.purpose else context.policy.rules.get(candidate.rule)
    paced = (rule.in_waves or context.policy.is_paced_fix(candidate)) if rule else is_paced_plan(context)
    workload = context.workload(candidate) if paced else None
    strategy = workload.strategy if workload else None
    return strategy if strategy and strategy.plain and not strategy.recreate else None


def most_at_once(candidate: Candidate, context: EvictionContext) -> int:
    """Return how many pods of a workload may be moving by the candidate's method. For a surge, this may ask the API."""
    strategy = _rolling_update(candidate, context)
    workload = context.workload(candidate)
    # Only a Deployment's generation proves that no rollout has begun, and a gateway counts the attached pods.
    if strategy is None or workload is None or workload.gateway or not traits_of(workload.ref).native:
        return 1
    if not candidate.surge:
        return max(1, strategy.max_unavailable)
    most = min(strategy.max_surge, (workload.wanted or 0) - 1)
    if lacks_probe(candidate.pod, context):
        most = min(most, spare_pods(candidate, context))
    if most <= 1 or candidate.pod.constraints.spread:  # kube-scheduler would count all the old pods in the skew
        return 1
    while most > 1 and scales_up_for(most, workload, context):
        most -= 1
    return most


def lacks_probe(pod: Pod, context: EvictionContext) -> bool:
    """Return whether a pod's replacement may be Ready before it serves, and the policy minds that."""
    return not (has_probe(pod, context.cluster) or context.policy.eviction.surge.without_probe)


def spare_pods(candidate: Candidate, context: EvictionContext) -> int:
    """Return how many pods may surge without a probe: as many as could be evicted outright, which is never better.

    That is only for paced moves that have to be surges. For others it is 0.
    """
    strategy = _rolling_update(candidate, context)
    workload = context.workload(candidate)
    if strategy is None or workload is None or (context.purpose and not context.unreserved):
        return 0
    wanted = workload.wanted or 0
    # A PDB's own allowance would count the extra pods of open surges, and other workloads may draw on it too.
    budgets = (min(wanted, pdb.healthy) - pdb.desired_healthy for pdb in context.view.pdbs_of(candidate.pod))
    unavailable = max(1, strategy.max_unavailable) if context.purpose else strategy.max_unavailable
    return max(0, min(unavailable, wanted - context.policy.eviction.min_ready_replicas, *budgets))


def scales_up_for(extra: int, workload: Workload, context: EvictionContext) -> bool:
    """Return whether a workload's autoscaler would add a replica for so many extra pods. This may ask the API."""
    autoscaler = context.autoscaler_of(workload.ref)
    return autoscaler is not None and autoscaler.keeps_extra_pod(workload.wanted or 0, extra=extra)


def wave_of(candidate: Candidate, context: EvictionContext) -> Sequence[EvictionRecord]:
    """Return the open surges that a paced move would join."""
    return open_surges(candidate, context) if context.records and is_paced(candidate, context) else ()


def open_surges(candidate: Candidate, context: EvictionContext) -> Sequence[EvictionRecord]:
    """Return a workload's open surges, unless it was edited since, or one is another rule's or is being undone."""
    workload = context.workload(candidate)
    if workload is None or workload.strategy is None or not traits_of(workload.ref).native:
        return ()
    found = [record for record in context.view.workload_records(workload.ref) if record.surging]
    for record in found:
        if record.surge is None or record.rule != candidate.rule or record.surge.phase is SurgePhase.GIVING_BACK:
            return ()
        if record.surge.generation != workload.strategy.generation:
            return ()
    return found


def may_join(candidate: Candidate, context: EvictionContext, flying: Sequence[EvictionRecord]) -> bool:
    """Return whether a paced move may begin beside its workload's records in flight and this cycle's victims."""
    workload = context.workload(candidate)
    strategy = _rolling_update(candidate, context)
    if workload is None or strategy is None:
        return False
    chosen = [
        victim.candidate for victim in context.chosen.of_workload(workload.ref) if not context.is_recorded(victim)
    ]
    moves = [*((record.rule, record.surging) for record in flying), *((move.rule, move.surge) for move in chosen)]
    if any(move != (candidate.rule, candidate.surge) for move in moves):
        return False
    if candidate.surge:
        return len(moves) < most_at_once(candidate, context)
    # As in a rollout, a pod that is unavailable for any other reason counts too.
    since = context.now - max(context.policy.eviction.ready_for, strategy.min_ready_seconds)
    staying = context.view.ready_in(workload.ref) - context.chosen.uids - {record.pod_uid for record in flying}
    available = sum((context.cluster.pods[uid].ready_since or 0.0) <= since for uid in staying)
    return (workload.wanted or 0) - available < most_at_once(candidate, context)

"""Rails that enforce a budget: victims per node, rolling limits and PodDisruptionBudgets."""

from itertools import takewhile
from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.limit_usage import LimitKey, frees_at, limit_key, limit_usage
from policies.model.eviction import Limit
from policies.values.cluster import Pdb
from policies.values.evictions import Candidate, EvictionRecord, Refusal, Scope
from policies.values.pods import Pod

PER_CYCLE: Final = "victims-per-node"


def check_per_cycle(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """At most `eviction.victimsPerNode` pods leave a node in one cycle; then its fresh samples are awaited."""
    most = context.policy.eviction.victims_per_node
    chosen = sum(1 for victim in context.victims if victim.candidate.node == candidate.node)
    if chosen < most:
        return None
    message = f"{chosen} pods of {candidate.node} chosen in this cycle, eviction.victimsPerNode is {most}"
    return Refusal(PER_CYCLE, message, Scope.NODE)


def evictions_in_window(candidate: Candidate, limit: Limit, context: EvictionContext) -> list[float]:
    """Return the times of the evictions within a limit's window and scope, oldest first.

    These are the records that `EvictionContext.counts` accepts, from any writer, and this cycle's unrecorded victims,
    dated now.
    """
    key = limit_key_of(candidate, limit, context)
    begin = context.now - limit.window
    recent = takewhile(lambda record: record.at > begin, reversed(_records(candidate, limit.scope, context)))
    at = limit_usage(limit, filter(context.counts, recent), now=context.now).get(key, [])
    chosen = (victim.candidate for victim in context.unrecorded_victims())
    at += [context.now for other in chosen if limit_key_of(other, limit, context) == key]
    return sorted(at)


def limit_key_of(candidate: Candidate, limit: Limit, context: EvictionContext) -> LimitKey:
    """Return whose allowance a candidate's eviction would use."""
    return limit_key(limit, workload=context.ref(candidate), namespace=candidate.pod.namespace, node=candidate.node)


def _records(candidate: Candidate, scope: str, context: EvictionContext) -> tuple[EvictionRecord, ...]:
    """Return the narrowest index of the ledger that holds a scope's records, oldest first."""
    view = context.view
    match scope:
        case "workload":
            return view.workload_records(context.ref(candidate))
        case "namespace":
            return view.records_in.get(candidate.pod.namespace, ())
        case "node":
            return view.records_on.get(candidate.node, ())
    return context.view.ledger


LIMITS: Final = "limits"
_WIDTH: Final = {"cluster": 0, "namespace": 1, "node": 2, "workload": 3}


def check_limits(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """Rolling limits: at most so many evictions per window for each workload, namespace, node and for the cluster.

    All of `eviction.limits` hold at once, and the refusal names the one that decided and when it frees again. A maximum
    of 0 means none, not unlimited. What counts is what the ledger holds (an eviction that may have happened counts as
    one that did), so limits hold over restarts, whatever the interval of the loop. Observed evictions count only while
    observing; real ones always.
    """
    widest_first = sorted(context.policy.eviction.limits, key=lambda limit: _WIDTH[limit.scope])
    for limit in widest_first:
        refusal = _check_limit(limit, candidate, context)
        if refusal is not None:
            return refusal
    return None


def _check_limit(limit: Limit, candidate: Candidate, context: EvictionContext) -> Refusal | None:
    used = evictions_in_window(candidate, limit, context)
    if len(used) < limit.max:
        return None
    window = f"{limit.max} per {limit.window:.0f} s in {context.section}.limits"
    frees = frees_at(limit, used)
    if frees is None:
        return Refusal(LIMITS, f"{limit.scope} limit of {window}: none is allowed", Scope(limit.scope))
    message = f"{limit.scope} limit of {window}: {len(used)} used, frees in {frees - context.now:.0f} s"
    return Refusal(LIMITS, message, Scope(limit.scope))


PDB: Final = "pdb"


def check_pdb(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """PodDisruptionBudgets are checked before the Eviction API is called, counting all victims of the cycle.

    A budget with an unknown status refuses. A pod under two budgets cannot be evicted at all (the API answers 500). A
    pod that is not Ready passes without using the budget if that has `unhealthyPodEvictionPolicy: AlwaysAllow` or
    enough healthy pods. If the disruption controller failed (condition `DisruptionAllowed`, reason `SyncFailed`), the 0
    that the budget shows is not a real count, and the refusal quotes the controller's message.
    """
    budgets = budgets_of(candidate.pod, context)
    if not budgets:
        return None
    if len(budgets) > 1:
        return Refusal(PDB, f"several PDBs: {', '.join(sorted(map(str, budgets)))} select {candidate.pod}")
    pdb = budgets[0]
    if pdb.disruptions_allowed is None:
        why = f"its controller failed: {pdb.failure}" if pdb.failure else "its status is missing or lags"
        return Refusal(PDB, f"what PDB {pdb} allows is not known, {why}")
    if exempt_from_pdb(candidate.pod, pdb):
        return None
    used = sum(1 for victim in context.victims if _draws_on(pdb, victim.candidate.pod, context))
    if pdb.disruptions_allowed > used:
        return None
    chosen = f", {used} used by this cycle" if used else ""
    return Refusal(PDB, f"PDB {pdb} allows {max(0, pdb.disruptions_allowed)}{chosen}")


def budgets_of(pod: Pod, context: EvictionContext) -> list[Pdb]:
    """Return every PDB that selects a pod."""
    return context.view.pdbs_of(pod)


def exempt_from_pdb(pod: Pod, pdb: Pdb) -> bool:
    """Tell whether evicting this pod leaves the budget as it is (a pod that is not Ready, as the policy has it)."""
    if pod.ready:
        return False
    return pdb.always_allows_unhealthy or 0 < pdb.desired_healthy <= pdb.healthy


def _draws_on(pdb: Pdb, pod: Pod, context: EvictionContext) -> bool:
    """Tell whether a victim of this cycle is still to be taken off a budget's allowance.

    A victim that the snapshot shows terminating or gone has been taken off by the API server.
    """
    known = context.cluster.pods.get(pod.uid)
    standing = known is not None and not known.terminating
    return standing and pdb in budgets_of(pod, context) and not exempt_from_pdb(pod, pdb)

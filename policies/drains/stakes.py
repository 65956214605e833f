"""Says what a drain would have done without a hold. Only the moment before the surge shows that."""

from collections.abc import Iterable

from policies.drains.preview import DrainPreviewer, Outcome
from policies.eviction.checks.limits import pdb_never_allows
from policies.eviction.context import EvictionContext
from policies.values.drains import EvictionHold, Stake
from policies.values.evictions import Candidate


def stake_of(hold: EvictionHold, others: Iterable[EvictionHold], context: EvictionContext) -> Stake | None:
    """Return what `assess` predicts for a new hold's pod. Of replicas that leave together, only the first has it."""
    pod = context.cluster.pods.get(hold.pod_uid)
    if pod is None or any(other.stake and not other.ended and other.node == hold.node for other in others):
        return None
    found = DrainPreviewer(context).preview(pod)
    if hold.observed and found.held.outcome is not Outcome.SURGES:
        return None
    if found.plain.outcome is Outcome.HANGS:
        for_good = pdb_never_allows(Candidate(pod=pod, node=hold.node, rule="", reason=""), context)
        return Stake.HANG if for_good else None
    return Stake.GAP if found.plain.outcome is Outcome.GAP else None

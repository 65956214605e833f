"""Decides whether a pod may try another node while nothing proves that its own node slows it down.

A service's limit is a guess until samples support it, and a guess never forbids a trial. So one pod may try a quieter
node, once a day, and its replacement usually gives the missing samples. There is no trial in these cases:

* The service has been well at that load, or has missed alike on much quieter nodes.
* The miss is below 20%, and has not lasted ten minutes.

If the pod cannot move, or no node would help it, its neighbours make the trial. That harms others, so the pod must be
seen to wait for a CPU. Where that wait is not measured, its node must be above 80% CPU.

A move that made a pod slower gets one more try within the hour. A dependency that gets slower at that time looks the
same, as does a warm-up that stays flat for over ten minutes.

A pod also tries another node if it stays far slower than usual for three minutes, while the same release is fast
elsewhere. If the cause moves with the pod, as a hot key does, the replacement stays for a day. So does a sibling that
becomes slow just after the move, as a new leader does.
"""

import math
from collections.abc import Sequence
from typing import Final

from policies.buoyancy.latency_curve import log_ratio
from policies.eviction.benefit import OBSERVE_FOR
from policies.rules.analysis import SignalAnalysis
from policies.rules.objectives.cpu_wait import cpu_wait, waits_for_cpu
from policies.rules.objectives.replicas import Replica, misses_only_at_new_load, unexplained_misses, without_cold_misses
from policies.values.evictions import Action, EvictionRecord
from policies.values.load_evidence import is_load_likely, is_no_node_quiet_enough, much_quieter_than
from policies.values.tolerances import LEAST_WEIGHT, SHARED_UP_TO, Service

_SMALL_MISS: Final = math.log(1.2)
_WORSE: Final = math.log(1.1)
_VERY_BUSY: Final = 0.8  # of a node


def trial_limit(replica: Replica, siblings: Sequence[Replica], service: Service, *, is_usual: bool) -> float | None:
    """Return the highest CPU use of a node that a pod may try, or None if the samples speak against a trial.

    The miss `is_usual` if the service's curve expects it at this load.
    """
    limit = service.tolerates
    curve = service.curve
    if limit is None and is_no_node_quiet_enough(curve):
        return None
    # The slower a pod is, the lower is its guessed limit. A much quieter node is worth a trial all the same.
    missed = (point.use for point in curve if point.log_ratio > 0 and point.weight >= LEAST_WEIGHT)
    quieter = much_quieter_than(min([replica.use, *missed]))
    is_plausible = replica.use > SHARED_UP_TO or is_load_likely(curve, up_to=replica.use)
    if is_usual and is_plausible and limit is not None and replica.use > limit:
        return max(limit, quieter or 0.0)
    if limit is not None and not curve:
        return None  # the report had no room for the samples, so the limit is taken as it is
    return quieter if misses_only_at_new_load(siblings, curve) else None


def why_trial_waits(replica: Replica) -> str | None:
    """Return why it is too early for a pod's trial, or None if it is not."""
    if replica.latency < _SMALL_MISS and replica.steady_latency <= 0:
        return "the miss is small and has not lasted ten minutes, so it may be noise"
    if not replica.is_settled:
        return "the node's CPU usage is an average that still reaches back to before the miss"
    return None


def may_blame_neighbours(seen: SignalAnalysis, replica: Replica) -> bool:
    """Return whether a pod's neighbours may make the trial, if the pod cannot."""
    if cpu_wait(seen, replica.pod) is None:
        return replica.use > _VERY_BUSY
    return waits_for_cpu(seen, replica.pod)


def replicas_to_judge(seen: SignalAnalysis, replicas: Sequence[Replica], service: Service) -> list[Replica]:
    """Leave out the replicas that may be warming up. A second try does not wait for the end of that doubt."""
    warm = {replica.pod.uid for replica in without_cold_misses(replicas, service)}
    return [
        replica
        for replica in replicas
        if replica.pod.uid in warm or (not replica.is_cold and earns_second_try(seen, replica, replicas, service))
    ]


def earns_second_try(seen: SignalAnalysis, replica: Replica, siblings: Sequence[Replica], service: Service) -> bool:
    """Return whether a recent move has brought a pod to a node on which it is far too slow."""
    move = seen.evictions.origins.get(replica.pod.uid)
    if move is None or move.action is not Action.MOVE or move.is_second_try or move.node == replica.node:
        return False
    if seen.cluster.now - move.at > OBSERVE_FOR or not _is_worse_off(replica, move):
        return False
    if not unexplained_misses([replica], service.curve):
        return False
    # If the service is far too slow on other nodes too, the cause is not the move.
    slow_nodes = {sibling.node for sibling in siblings if sibling.is_far_slower_than_usual(service.curve)}
    return slow_nodes == {replica.node}


def _is_worse_off(replica: Replica, move: EvictionRecord) -> bool:
    if move.sufferers or move.slack is None:
        # The record has no figure for this pod's predecessor, which was not moved for a miss of its own.
        return True
    if move.verification.after.get("slack", -math.inf) >= 0:
        # It was well on its new node at first.
        return False
    # After a move for load, a pod that is far too slow for its quiet node has met another cause than the one it left.
    left_for_load = move.tolerated_use is not None and not move.is_trial
    return left_for_load or replica.latency > log_ratio(move.slack) + _WORSE

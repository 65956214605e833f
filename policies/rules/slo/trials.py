"""Decides whether a pod may try another node while nothing proves that its own node slows it down.

While a service's limit is only a guess, one of its pods may try a quieter node, once a day. The replacement usually
gives the missing samples. There is no such trial in these cases:

* The service usually meets its objective at that load.
* The miss is below 20%, and has not lasted ten minutes.
* The node is at or below 50% CPU, and the service is not known to be about 1.5 times faster on a quieter one.

A move that made a pod slower gets one more try within the hour. A dependency that gets slower at that time looks the
same, as does a warm-up that stays flat for over ten minutes.

A pod also tries another node if it stays far slower than usual for three minutes, while the same release is fast
elsewhere. If the cause moves with the pod, as a hot key does, the replacement stays for a day. So does a sibling that
becomes slow just after the move, as a new leader does.
"""

import math
from collections.abc import Sequence
from typing import Final

from policies.buoyancy.slo_latency_curve import log_ratio
from policies.eviction.benefit import OBSERVE_FOR
from policies.rules.analysis import SignalAnalysis
from policies.rules.slo.replicas import Replica, unexplained_misses, without_cold_misses
from policies.values.evictions import Action, EvictionRecord
from policies.values.load_evidence import is_load_likely
from policies.values.tolerances import SHARED_UP_TO, Service

_SMALL_MISS: Final = math.log(1.2)
_WORSE: Final = math.log(1.1)


def why_no_trial(replica: Replica, service: Service) -> str | None:
    """Return why a pod should not try a quieter node, or None if that is worth one move."""
    if service.tolerates is None or replica.use <= service.tolerates:
        return "this service usually meets its objective at that load"
    if replica.use <= SHARED_UP_TO and not is_load_likely(service.curve, up_to=replica.use):
        return "the node is at least half idle, and no sample shows that a quieter one would help"
    if replica.latency < _SMALL_MISS and replica.steady_latency <= 0:
        return "the miss is small and has not lasted ten minutes, so it may be noise"
    return None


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

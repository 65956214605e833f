"""Predicts the CPU that a pod would get on the node that a move has taken it off."""

import math

from policies.buoyancy.cpu_waits import weight_of
from policies.buoyancy.saturation import capacity
from policies.eviction.forecast import ClusterForecast
from policies.values.evictions import Candidate, EvictionRecord
from policies.values.resources import CPU


def cores_back_home(candidate: Candidate, move: EvictionRecord, forecast: ClusterForecast) -> float:
    """Return what is free there, or else what the pod had, shared by requests with the pods that have come since."""
    context = forecast.context
    standing = forecast.standing_of(move.node)
    score = standing.scores.get(CPU, 1.0) if standing else 1.0
    free = (1.0 - score) * capacity(context.cluster.nodes[move.node].allocatable, CPU)

    pods = context.view.pods_on.get(move.node, ())
    then = math.fsum(weight_of(pod) for pod in pods if (pod.bound_at or 0.0) <= move.at) + weight_of(candidate.pod)
    arrived = math.fsum(weight_of(pod) for pod in pods if (pod.bound_at or 0.0) > move.at)
    return max(free, (candidate.had_cores or 0.0) * then / (then + arrived))

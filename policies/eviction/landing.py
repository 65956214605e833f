"""What kube-scheduler will see when it places a move's replacement."""

from dataclasses import replace

from policies.eviction.checks.two_copies import detached_labels
from policies.eviction.forecast import ClusterForecast
from policies.feasibility.node_filters import filter_host_ports
from policies.feasibility.occupancy import Counts, Mask
from policies.feasibility.pod_filters import filter_anti_affinity
from policies.feasibility.preferences import with_room
from policies.feasibility.scheduler_scores import PodToPlace, score_nodes
from policies.feasibility.violations.landing import possible_nodes
from policies.values.evictions import Candidate
from policies.values.pods import Pod
from policies.values.workload_kinds import traits_of


def predict_scheduling(candidate: Candidate, forecast: ClusterForecast) -> tuple[PodToPlace, Mask]:
    """Return the replacement as kube-scheduler will score it, and the nodes that will pass the filters.

    A ReplicaSet creates it while the old pod is terminating. Only if no node can take it then, it is placed afterwards.
    """
    pod = candidate.pod
    occupancy = forecast.occupancy
    policy = forecast.context.policy
    placing = replacement_to_place(pod, forecast)
    possible = possible_nodes(pod, placing.pod, occupancy, surge=candidate.surge)
    if forecast.context.is_steered(pod) and policy.steering.avoid_source and not policy.steers_by_webhook:
        possible[occupancy.row_of(pod)] = False
    if candidate.surge:
        return replace(placing, original=replace(pod, labels=detached_labels(pod))), possible
    # `_is_placed_late` in rules/balance/destinations.py is a rougher form of this test, which looks at no node.
    # Here the forecast tells exactly which nodes can take the replacement while the old pod is still terminating.
    if pod.grace_seconds and traits_of(pod.owner).replaces_at_once:
        at_once = possible & with_room(placing.pod, occupancy)
        beside = replace(placing.pod, uid="")
        for rejected in (*filter_anti_affinity(beside, occupancy), *filter_host_ports(beside, occupancy)):
            at_once &= ~rejected.rows
        if at_once.any():
            return replace(placing, original=replace(pod, terminating=True)), at_once
    return placing, possible


def predict_scores(candidate: Candidate, forecast: ClusterForecast) -> Counts:
    """Return kube-scheduler's own score of each node for the replacement, without the webhook's preference."""
    placing, feasible = predict_scheduling(candidate, forecast)
    return score_nodes(placing, forecast.occupancy, feasible)


def replacement_to_place(pod: Pod, forecast: ClusterForecast) -> PodToPlace:
    """Return a pod's replacement with its scheduler's default constraints."""
    replacement = forecast.replacements.of(pod)
    spread, built_in = forecast.replacements.default_spread(pod, replacement.scheduler_name)
    return PodToPlace(pod=replacement, default_spread=spread, built_in=built_in)

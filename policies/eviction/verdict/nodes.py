"""The nodes that are closed to a move whatever room and headroom they have."""

from collections.abc import Iterator

from policies.eviction.forecast import ClusterForecast
from policies.eviction.verdict.intents import is_for_load
from policies.feasibility.node_filters import RejectedNodes
from policies.feasibility.violations.affinity import nodes_that_break_affinity
from policies.feasibility.violations.spread import nodes_that_break_spread
from policies.model.rules.violations import PodAffinityRule, TopologySpreadRule
from policies.scope import steered_nodes
from policies.values.evictions import Candidate
from policies.values.pods import Pod


def closed_nodes(candidate: Candidate, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    """Yield the nodes that cannot be destinations regardless of the pod's load."""
    rows, context = forecast.occupancy.rows, forecast.context
    if is_for_load(candidate) and forecast.standing_of(candidate.node) is None:
        yield RejectedNodes("source not fully measured", rows.where(lambda _node: True))
    elif is_for_load(candidate):
        yield RejectedNodes("not fully measured", ~forecast.whole)
        yield from nodes_that_cause_repairs(candidate.pod, forecast)
    yield RejectedNodes("Ready for less than eviction.minPodAge", forecast.young)
    if context.view.closed:  # the pod may tolerate the taint
        yield RejectedNodes("closed for consolidation", rows.named(context.view.closed))
    yield RejectedNodes("in trouble", rows.named(forecast.troubled))
    records = context.view.records_of.get(context.ref(candidate), ())
    steered = steered_nodes(records, now=context.now, avoid_source=context.policy.steering.avoid_source)
    yield RejectedNodes("with a recent eviction of this workload", rows.named(steered))
    yield RejectedNodes("awaiting a pod of unknown size", rows.named(forecast.unsized))


def nodes_that_cause_repairs(pod: Pod, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    """Yield the nodes where a move would break a constraint that another rule then mends with further moves.

    A pod that follows its partner brings its load along, so the two rules could otherwise take turns for ever.
    """
    enabled = {type(rule) for rule in forecast.context.policy.rules.values() if rule.enabled}
    if PodAffinityRule in enabled:
        yield from nodes_that_break_affinity(pod, forecast.replacements.of(pod), forecast.occupancy)
    if TopologySpreadRule in enabled:
        yield from nodes_that_break_spread(pod, forecast.replacements.of(pod), forecast.occupancy)

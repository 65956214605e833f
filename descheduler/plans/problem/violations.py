"""Builds the problem of finding nodes for misplaced pods (`plan.violations`)."""

from collections.abc import Mapping
from dataclasses import replace
from operator import add

from descheduler.plans.measurements import LoadMeasurements
from descheduler.plans.problem.builder import BuiltProblem, build
from policies.eviction.checks.order import WorkloadOnNode
from policies.eviction.context import EvictionContext
from policies.plans.purposes.violations import MisplacedPod


def build_for_violations(
    context: EvictionContext,
    misplaced: Mapping[str, MisplacedPod],
    *,
    measured: LoadMeasurements,
    resting: Mapping[WorkloadOnNode, float],
) -> BuiltProblem:
    """Build the problem of finding other nodes for misplaced pods, given by UID."""
    reasons = {uid: misplaced_pod.candidate.reason for uid, misplaced_pod in misplaced.items()}
    built = build(context, measured=measured, resting=resting, misplaced=reasons)
    sites = list(built.problem.sites)
    # The solver keeps the room of a pod that must leave. Here it is free, so two pods can trade places.
    for item in built.problem.items:
        if item.must_leave and item.node is not None:
            site = sites[item.node]
            sites[item.node] = replace(site, room=tuple(map(add, site.room, item.requests, strict=False)))
    return replace(built, problem=replace(built.problem, sites=tuple(sites)))

"""The answer to `/explain`: what filter and prioritize would say about a pod, and why.

It uses the same view as a real call. It records no claim or hold, so asking never changes where a pod goes.
"""

import math
from collections.abc import Mapping
from typing import Any

from extender.handler import ExtenderHandler
from extender.scores.cache import NodeScoreCache
from policies.placement.explanation import ask_filter, describe_placement
from policies.plans.pod_view import PodPlanView
from policies.values.cluster import Node
from policies.values.pods import Pod
from policies.values.signals import SignalHistory


def explain(
    pod: Pod, objects: Mapping[str, Node], *, handler: ExtenderHandler, nodes: NodeScoreCache
) -> dict[str, Any]:
    """Return the filter and prioritize results for some nodes, with reasons, without recording anything."""
    # Real filter calls wait for the lock, so the nodes' scores are read before it is taken.
    standings = {name: nodes.standing(name) for name in objects}
    with handler.lock:
        view = handler.view_with_consolidation(pod)
        answer = ask_filter(pod, list(objects), view, standings.get)
        plan = _describe_plan(view.plan)
        promises = _describe_promises(view.plan)
    described = describe_placement(answer, objects, standings.get)
    for row in described["nodes"]:
        row["promised"] = promises.get(row["node"])
        _add_measurements(row, nodes.readings.history)
    return described | {"plan": plan}


def _add_measurements(row: dict[str, Any], history: SignalHistory) -> None:
    """Add the last poll's raw value, and its age in seconds at that time, to each resource in a node's row."""
    for resource, described in row["resources"].items():
        described |= {"measured": None, "age": None}
        readings = history.resources.get(resource)
        if readings is not None and (at := readings.node.row.get(row["node"])) is not None:
            age = float(readings.node.ages[at, -1])
            described |= {"measured": readings.node.newest(row["node"]), "age": None if math.isnan(age) else age}


def _describe_plan(plan_view: PodPlanView | None) -> Mapping[str, Any] | None:
    """Describe the active plan's effect on the pod: where it is expected, its claim, and whether it is held."""
    if plan_view is None:
        return None
    claim = plan_view.claims.of(plan_view.pod.uid)
    return {
        "name": plan_view.plan.name,
        "version": plan_view.plan.version,
        "phase": plan_view.plan.phase,
        "hold": plan_view.plan.hold,
        "planned": plan_view.planned,
        "held": plan_view.held,
        "awaited": {**plan_view.awaited},
        "open": {**plan_view.open},
        "claim": None if claim is None else {"place": claim.place and claim.place.node, "nodes": [*claim.nodes]},
    }


def _describe_promises(plan_view: PodPlanView | None) -> Mapping[str, Mapping[str, Any]]:
    """Describe each reserved node: the pods expected, the capacity left for this pod, and the claims."""
    if plan_view is None:
        return {}
    described: dict[str, Mapping[str, Any]] = {}
    for name, reserve in plan_view.force.promised.items():
        expected = []
        for promise in reserve.promises:
            key = promise.reservation_key
            whom = key if isinstance(key, str) else str(key.controller)
            expected.append({"whom": whom, "count": promise.count})
        described[name] = {
            "to": expected,
            "left": {**reserve.room(plan_view.pod.priority).left},
            "claimed": {**plan_view.claims.on(name)},
        }
    return described

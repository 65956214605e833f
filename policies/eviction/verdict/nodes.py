"""The nodes that a move keeps off, whoever proposes it. An intent says which of these checks it does without."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Final

import numpy as np

from policies.eviction.checks.history import moves_that_led_to
from policies.eviction.context import EvictionContext
from policies.eviction.ended_reasons import has_reason_ended
from policies.eviction.forecast import ClusterForecast
from policies.eviction.kept_room import KeptRoom, kept_room
from policies.eviction.packed_nodes import empty_packed_nodes
from policies.eviction.verdict.intents import Intent, Nodes
from policies.eviction.verdict.platforms import known_platforms
from policies.eviction.verdict.working_nodes import (
    Evidence,
    failed_starts,
    nodes_on_trial,
    nodes_that_failed,
    slow_nodes,
)
from policies.feasibility.node_filters import RejectedNodes
from policies.feasibility.occupancy import Mask, Occupancy
from policies.feasibility.violations.affinity import nodes_that_break_affinity
from policies.feasibility.violations.spread import nodes_that_break_spread
from policies.model.rules.violations import PodAffinityRule, TopologySpreadRule
from policies.scope import service_of, sick_nodes, steers
from policies.values.cluster import is_unsettled
from policies.values.evictions import Action, Urgency
from policies.values.formatting import format_share
from policies.values.pods import Pod
from policies.values.records import may_count

NO_RETURN_FOR: Final = 3600.0  # seconds; arbitrary: whatever made a pod leave may well recur sooner
_STILL_GROWING_FOR: Final = 900.0  # seconds; arbitrary: what filled a node's memory may go on for a while


def closed_nodes(pod: Pod, intent: Intent, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    """Yield the nodes that cannot be a pod's destination, however much room they have."""
    return _find(~(intent.ignores | intent.last_resort), pod, intent, forecast)


def why_closed(pod: Pod, node: str, intent: Intent, forecast: ClusterForecast) -> str | None:
    """Return why the node that a plan has chosen for a pod is closed to it, or None."""
    row = forecast.occupancy.rows.row.get(node)
    if row is None:
        return None
    for closed in closed_nodes(pod, intent, forecast):
        if closed.rows[row]:
            left_out = forecast.context.view.left_out.get(node)
            why = f"left out ({left_out})" if left_out else f"ruled out: {closed.reason}"
            return f"{node}, the target of {pod}, is {why}"
    return None


def allowed_nodes(intent: Intent, forecast: ClusterForecast) -> Callable[[Pod | None], Mask]:
    """Return a quick lookup of the nodes that are not closed to a pod or, given None, to every pod."""
    closing = ~(intent.ignores | intent.last_resort)
    allowed = ~_union(_find(closing, None, intent, forecast), forecast)
    checks = [check for kind, check in _BY_POD.items() if kind in closing]

    def of(pod: Pod | None) -> Mask:
        own = [rejected for check in checks for rejected in check(pod, forecast)] if pod else ()
        return allowed & ~_union(own, forecast) if own else allowed

    return of


def last_resorts(pod: Pod, intent: Intent, forecast: ClusterForecast) -> Mask:
    """Return the nodes that a pod goes to only if no other is left."""
    suspected = forecast.occupancy.rows.named(_slow(forecast).suspected)
    return _union(_find(intent.last_resort, pod, intent, forecast), forecast) | suspected


def _union(found: Iterable[RejectedNodes], forecast: ClusterForecast) -> Mask:
    rows = forecast.occupancy.rows.named(())
    for rejected in found:
        rows = rows | rejected.rows
    return rows


def _find(kinds: Nodes, pod: Pod | None, intent: Intent, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    for kind, check in _BY_NODE.items():
        if kind in kinds and (kind is not Nodes.UNMEASURED or _goes_by_signals(intent, forecast)):
            yield forecast.memo(kind, partial(check, forecast))
        elif kind in kinds and forecast.scores:
            yield forecast.memo(_less_measured, partial(_less_measured, forecast))
    for kind, of_pod in _BY_POD.items():
        if kind in kinds and pod is not None:
            yield from of_pod(pod, forecast)


def _goes_by_signals(intent: Intent, forecast: ClusterForecast) -> bool:
    return bool(forecast.whole.any() or (intent.needs_signals and forecast.context.policy.signals.resources))


def _less_measured(forecast: ClusterForecast) -> RejectedNodes:
    """Return the nodes that lack a resource which is still measured on others. Their headroom cannot be checked."""
    rows = forecast.occupancy.rows.named(())
    for name in forecast.additive & forecast.scores.keys():
        if not (unknown := np.isnan(forecast.scores[name])).all():
            rows = rows | unknown
    return RejectedNodes("not fully measured", rows)


def _named(reason: str, find: Callable[[ClusterForecast], Iterable[str]]) -> Callable[[ClusterForecast], RejectedNodes]:
    return lambda forecast: RejectedNodes(reason, forecast.occupancy.rows.named(find(forecast)))


def _overloaded(forecast: ClusterForecast) -> RejectedNodes:
    keep = forecast.context.policy.buoyancy.filter_below
    return RejectedNodes(f"too busy (threshold {format_share(1 - keep)})", forecast.overloaded)


def _relieved(forecast: ClusterForecast) -> Iterator[str]:
    context = forecast.context
    for record in context.view.records.after(context.now - _STILL_GROWING_FOR, among=may_count):
        was_for_memory = context.policy.urgency_of(record.rule) is Urgency.MEMORY and context.counts(record)
        if was_for_memory and not has_reason_ended(record, context):
            yield record.node


def nodes_that_cause_repairs(pod: Pod, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    """Yield the nodes where a move would break a constraint that another rule then mends with further moves.

    A pod that follows its partner brings its load along, so the two rules could otherwise take turns for ever.
    """
    enabled = {type(rule) for rule in forecast.context.policy.rules.values() if rule.enabled}
    if PodAffinityRule in enabled:
        yield from nodes_that_break_affinity(pod, forecast.replacements.of(pod), forecast.occupancy)
    if TopologySpreadRule in enabled:
        yield from nodes_that_break_spread(pod, forecast.replacements.of(pod), forecast.occupancy)


def _steered(pod: Pod, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    context = forecast.context
    records = context.view.workload_records(context.cluster.workload_of.get(pod.uid))
    avoid_source = context.policy.steering.avoid_source
    recent = (move for move in records if steers(move, now=context.now, avoid_source=avoid_source))
    # Only a reservation overrides the extender, which keeps new pods off these nodes for the whole time.
    if steered := {move.node for move in recent if not (context.is_reserved(pod) and has_reason_ended(move, context))}:
        yield RejectedNodes("with a recent eviction of this workload", forecast.occupancy.rows.named(steered))


def _left_lately(pod: Pod, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    if forecast.context.view.origin_of(pod.uid) is not None:
        left = nodes_left_lately(pod, forecast.context)
        yield RejectedNodes("that the pod was moved off within the hour", forecast.occupancy.rows.named(left))


def nodes_left_lately(pod: Pod, context: EvictionContext) -> list[str]:
    """Return the nodes that a pod's predecessors were moved off within the hour, for a reason that still holds."""
    earlier = moves_that_led_to(pod, context)
    recent = (move for move in earlier if move.action is Action.MOVE and move.at + NO_RETURN_FOR > context.now)
    return [move.node for move in recent if not has_reason_ended(move, context)]


def nodes_of_other_platforms(pod: Pod, occupancy: Occupancy) -> Iterator[RejectedNodes]:
    """Yield the nodes of an architecture or operating system that a pod's image may not be built for."""
    view = occupancy.view
    if not view.has_mixed_platforms:
        return
    for key, known in known_platforms(pod, view).items():
        yield view.memo((_without_value, key, known), partial(_without_value, key, known, occupancy))


def _without_value(key: str, known: frozenset[str], occupancy: Occupancy) -> RejectedNodes:
    rows = occupancy.rows.where(lambda node: key in node.labels and node.labels[key] not in known)
    return RejectedNodes(f"with a {key} that the workload neither runs on nor names", rows)


def _other_platforms(pod: Pod, forecast: ClusterForecast) -> Iterable[RejectedNodes]:
    if not forecast.context.view.has_mixed_platforms:
        return ()
    named = forecast.replacements.of(pod).constraints if pod.node else pod.constraints
    return nodes_of_other_platforms(
        pod if named is pod.constraints else replace(pod, constraints=named), forecast.occupancy
    )


def _failed_starts(forecast: ClusterForecast) -> Evidence:
    return failed_starts(forecast.context) if _checks_destinations(forecast) else Evidence()


def _failed_itself(pod: Pod, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    if _checks_destinations(forecast) and (failed := nodes_that_failed(pod, forecast.context)):
        yield RejectedNodes("where an earlier replacement did not start", forecast.occupancy.rows.named(failed))


def _slow(forecast: ClusterForecast) -> Evidence:
    return forecast.memo(slow_nodes, partial(slow_nodes, forecast)) if _checks_destinations(forecast) else Evidence()


def _on_trial(pod: Pod, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    if _checks_destinations(forecast):
        yield RejectedNodes("new or empty, and waiting for its first moved pod", nodes_on_trial(pod, forecast))


def _checks_destinations(forecast: ClusterForecast) -> bool:
    """Return False for the paper's moves, which go anywhere. A plan turns that setting off for another reason."""
    context = forecast.context
    return context.policy.eviction.destination != "off" or context.policy.eviction.only_safe_moves


def _unsettled(forecast: ClusterForecast) -> RejectedNodes:
    rows = forecast.occupancy.rows
    young = (rows.nodes[row] for row in np.flatnonzero(forecast.young))
    unsettled = rows.named(node.name for node in young if is_unsettled(node, forecast.context.now))
    return RejectedNodes(f"Ready for less than {forecast.context.section}.minPodAge", unsettled)


def _suspect(pod: Pod, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    known = forecast.context.tolerances
    if known.suspects and known.avoids_suspects(service_of(pod, known)):
        yield RejectedNodes("suspected of slowing services", forecast.occupancy.rows.named(known.suspects))


def _slow_for_a_service(pod: Pod, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    known = forecast.context.tolerances
    if known.slow_for_one and known.avoids_suspects(service_of(pod, known)):
        yield RejectedNodes("on which a service is slow at low load", forecast.occupancy.rows.named(known.slow_for_one))


def nodes_with_kept_room(pod: Pod, forecast: ClusterForecast) -> Sequence[str]:
    """Return the nodes where a pod, or its replacement, would take room that is kept for larger pods."""
    if not forecast.context.policy.plan.keep_room:
        return ()
    room = forecast.memo(_room_left, partial(_room_left, forecast))
    return room.closed_to(forecast.replacements.of(pod) if pod.node else pod)


def _with_kept_room(pod: Pod, forecast: ClusterForecast) -> Iterator[RejectedNodes]:
    if nodes := nodes_with_kept_room(pod, forecast):
        yield RejectedNodes("whose room is kept for larger pods", forecast.occupancy.rows.named(nodes))


def _room_left(forecast: ClusterForecast) -> KeptRoom:
    context = forecast.context
    room = context.view.memo((kept_room, id(context.policy.plan.keep_room)), partial(kept_room, context))
    spare = dict(room.spare)
    for pod, node, sign in forecast.shifted:
        if sign > 0 and node in spare:
            spare[node] -= pod.requests
    return replace(room, spare=spare)


_BY_NODE: Final[Mapping[Nodes, Callable[[ClusterForecast], RejectedNodes]]] = {
    Nodes.LEFT_OUT: _named("left out", lambda forecast: forecast.context.view.left_out),
    Nodes.UNMEASURED: lambda forecast: RejectedNodes("not fully measured", ~forecast.whole),
    Nodes.UNSETTLED: _unsettled,
    Nodes.NOT_STARTING: _named("on which pods do not start", lambda forecast: _failed_starts(forecast).excluded),
    Nodes.FAILED_THERE: _named("on which a pod did not start", lambda forecast: _failed_starts(forecast).suspected),
    Nodes.SLOW: _named("that delivers less CPU than it declares", lambda forecast: _slow(forecast).excluded),
    Nodes.CLOSED: _named("closed for consolidation", lambda forecast: forecast.context.view.closed),
    Nodes.RECOVERING: _named("recovering from overload", lambda forecast: forecast.recovering),
    Nodes.SICK: _named(
        "in a condition that a rule evicts for",
        lambda forecast: sick_nodes(forecast.context.cluster.nodes, forecast.context.policy),
    ),
    Nodes.UNSIZED: _named("awaiting a pod of unknown size", lambda forecast: forecast.unsized),
    Nodes.EMPTY: _named(
        "empty, and left for the autoscaler to remove", lambda forecast: empty_packed_nodes(forecast.context)
    ),
    Nodes.RELIEVED: _named("lately relieved for memory", _relieved),
    Nodes.OVERLOADED: _overloaded,
}
_BY_POD: Final[Mapping[Nodes, Callable[[Pod, ClusterForecast], Iterable[RejectedNodes]]]] = {
    Nodes.OTHER_PLATFORM: _other_platforms,
    Nodes.FAILED_ITSELF: _failed_itself,
    Nodes.ON_TRIAL: _on_trial,
    Nodes.SUSPECT: _suspect,
    Nodes.SLOW_FOR_A_SERVICE: _slow_for_a_service,
    Nodes.CAUSING_REPAIRS: nodes_that_cause_repairs,
    Nodes.STEERED: _steered,
    Nodes.LEFT_LATELY: _left_lately,
    Nodes.KEPT_ROOM: _with_kept_room,
}

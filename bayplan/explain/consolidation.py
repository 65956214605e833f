"""Whether a pod pins its node, and whether a node could be emptied. Imported only if the policy asks for that."""

import threading

from bayplan.explain.inputs import Inputs, Json, SavedInputs
from descheduler.consolidation.dry_run import consolidate_snapshot, pin_as_dict
from descheduler.consolidation.survey import ConsolidationInput, Survey
from policies.consolidation.immovable import goes_with_node
from policies.eviction.context import EvictionContext
from policies.eviction.verdict.intents import NO_DESTINATION
from policies.plans.observed import for_consolidation
from policies.values.cluster import is_closed
from policies.values.consolidation import Pin, Stay, StayReason
from policies.values.formatting import format_count
from policies.values.handover import closed_until, format_time
from policies.values.messages import finding_of, without_pod_name
from policies.values.pods import Pod
from sources.kube.report.consolidation import decode_consolidation


def explain_pin(context: EvictionContext, pod: Pod) -> Json:
    """Explain whether a bound pod keeps its node from being emptied. `pins` is None if the node stays anyway."""
    survey = _survey(context, pod.node or "")
    stay = _own_stay(survey, pod.node or "")
    pin = next((pin for pin in stay.pins if pin.uid == pod.uid), None) if stay else None
    if pin is not None:
        message = f"it blocks the removal of {pod.node}{'' if pin.lasting else ' for now'}: {pin.message} ({pin.check})"
        return {"pins": True, "rail": pin.check, "lasting": pin.lasting, "message": message} | _finding(pin)
    if stay is not None and not stay.pins:
        return {"pins": None, "message": f"{pod.node} stays anyway: {stay.message}"}
    why = "it goes with its node" if goes_with_node(pod) else "no safety check keeps it there"
    if pod.uid in survey.by_drain:
        why = "it is left to the autoscaler's drain"
    return {"pins": False, "message": f"it does not block the removal of {pod.node}: {why}"}


def explain_emptying(inputs: Inputs, context: EvictionContext, name: str) -> Json:
    """Explain whether a node could be emptied. `couldGo` is None if that is not known."""
    node = context.cluster.nodes[name]
    if is_closed(node):
        until = closed_until(node)
        deadline = "" if until is None else f", or opened again by {format_time(until)}"
        return _answer(f"it is closed, to be emptied and removed{deadline}", could_go=True)
    if isinstance(inputs, SavedInputs):
        return _from_snapshot(inputs, name)
    stay = _own_stay(_survey(context, name), name)
    return _from_report(inputs, context, name) if stay is None else _staying(stay)


def _survey(context: EvictionContext, node: str) -> Survey:
    uids = {pod.uid for pod in context.view.pods_on.get(node, ())}
    closed = frozenset({node} if node in context.cluster.nodes and is_closed(context.cluster.nodes[node]) else ())
    return Survey(ConsolidationInput(context=for_consolidation(context), time_limit=0, must_empty=closed), moving=uids)


def _own_stay(survey: Survey, node: str) -> Stay | None:
    """Return why a node stays, as far as it and the surveyed pods show. Kept room depends on the whole cluster."""
    stay = survey.stays.get(node)
    return stay if stay is not None and stay.reason is not StayReason.KEPT_ROOM else None


def _from_snapshot(inputs: SavedInputs, name: str) -> Json:
    if inputs.snapshot.partial:
        return _answer("whether it could go is not known, because the files lack some pods", could_go=None)
    policy = inputs.loaded.policy
    namespace = inputs.namespace
    answer = consolidate_snapshot(inputs.snapshot, policy, own_namespace=namespace, stop=threading.Event())
    if name in answer.stays:
        return _staying(answer.stays[name])
    moves = {node.name: node.moves for node in answer.nodes}
    return _going(moves[name]) if name in moves else _answer(f"the search failed: {answer.failure}", could_go=None)


def _has_daemon(node: str, pod: str, context: EvictionContext) -> bool:
    return any(str(resident) == pod and goes_with_node(resident) for resident in context.view.pods_on.get(node, ()))


def _from_report(inputs: Inputs, context: EvictionContext, name: str) -> Json:
    report = decode_consolidation(inputs.report)
    if report is not None and name in report.removable:
        return _going(report.removable[name], waiting=report.waiting)
    if report:
        for node in report.staying:
            if node.name != name:
                continue
            # Its pins have just been looked for, but for those that only the search finds.
            if not node.pod or node.reason == NO_DESTINATION or _has_daemon(name, node.pod, context):
                return _answer(f"it stays: {node.message}", could_go=False) | {"reason": node.reason}
    advice = "`bayplan plan solve --consolidate --live` tells if there is room"
    return _answer(f"no pod blocks its removal; {advice}", could_go=None)


def _going(moves: int, *, waiting: str = "") -> Json:
    later = f"; not yet, because {waiting}" if waiting else ""
    return _answer(f"it could go, for {format_count(moves, 'move')}{later}", could_go=True) | {"moves": moves}


def _staying(stay: Stay) -> Json:
    why = f"its removal is blocked by {format_count(len(stay.pins), 'pod')}" if stay.pins else stay.message
    found = _answer(f"it stays: {why}", could_go=False)
    return found | {"reason": stay.reason, "pinnedBy": [pin_as_dict(pin) | _finding(pin) for pin in stay.pins]}


def _finding(pin: Pin) -> Json:
    return {"finding": without_pod_name(finding_of(pin.message), pin.pod)}


def _answer(message: str, *, could_go: bool | None) -> Json:
    return {"couldGo": could_go, "message": message}

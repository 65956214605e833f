"""Names the harms that are the price of a hold. A fault that can be fixed does not belong here."""

import math
from collections.abc import Callable
from typing import Final

from evaluation.differential.comparison import Harm, HarmKind, Pair
from evaluation.differential.outcomes import Outcome, Request
from evaluation.differential.scenes import ANONYMOUS, Scene

# Seconds, as docs/reference/drains.md promises them. How long the other kinds of actor wait can be known.
_DEADLINES: Final = {"kubectl": 300, ANONYMOUS: 90}
_SILENT_AFTER: Final = 90  # seconds; any other wait before an undo would only move the moment
_UNFIT_SEEN_WITHIN: Final = 5  # seconds


def name_exception(harm: Harm, pair: Pair) -> str | None:
    """Return the name of the exception that explains a harm, or None."""
    return next((name for name, explains in _EXCEPTIONS.items() if explains(harm, pair)), None)


def _is_unseen_timeout(harm: Harm, pair: Pair) -> bool:
    """No request says how long its caller will wait."""
    if harm.kind is not HarmKind.UNFINISHED or harm.actor is None:
        return False
    actor = pair.scene.actors[harm.actor]
    return pair.held.gave_up.get(harm.actor) == actor.begins + actor.timeout and _was_rightly_held(harm.actor, pair)


def _is_unseen_last_try(harm: Harm, pair: Pair) -> bool:
    """Nor how often it will ask."""
    if harm.kind is not HarmKind.UNFINISHED or harm.actor is None:
        return False
    actor = pair.scene.actors[harm.actor]
    last_try = actor.begins + (actor.rounds - 1) * actor.every
    return pair.held.gave_up.get(harm.actor) == last_try and _was_rightly_held(harm.actor, pair)


def _is_unseen_notice(harm: Harm, pair: Pair) -> bool:
    """A node is switched off, and neither its labels, its taints nor the caller's name said so."""
    actors = pair.scene.actors
    for index, actor in enumerate(actors):
        off = actor.begins + actor.notice
        cut = harm.actor == index and (harm.kind is HarmKind.SHUTDOWN_CUT or pair.held.gave_up.get(index) == off)
        shown = any(one.labels for one in actors if one.node == actor.node)
        if (cut or off in _falls(harm, pair)) and not shown and _was_rightly_held(index, pair):
            return True
    return False


def _is_unseen_limit(harm: Harm, pair: Pair) -> bool:
    """A caller that counts its evictions takes another pod in place of a held one, and so sooner than alone."""
    alone = _evicted_at(pair.alone)
    rounds = {(one.actor, one.at) for one in pair.held.requests if one.answer == "held"}
    for one in _felling(harm, pair):
        sooner, (expected, down) = alone.get(one.pod, math.inf) - one.at, pair.downtimes(harm.workload)
        instead = pair.scene.actors[one.actor].per_round < math.inf and (one.actor, one.at) in rounds
        if instead and sooner > 0 and down - expected <= sooner and _was_rightly_held(one.actor, pair):
            return True
    return False


def _is_unseen_return(harm: Harm, pair: Pair) -> bool:
    """A caller comes back after it seemed to have given up, while its undone replacement still takes up the room."""
    own = [one for one in pair.held.changes if one.workload == harm.workload]
    undone = {one.pod: one.at for one in own if one.state == "stopping" and one.pod not in _pods(pair.held, "accepted")}
    gone = {one.pod: one.at for one in own if one.state == "gone"}
    slow = (one.at for one in _felling(harm, pair) if pair.scene.actors[one.actor].every > _SILENT_AFTER)
    blocked = [gone[pod] - at for at in slow for pod in undone.keys() & gone.keys() if undone[pod] <= at < gone[pod]]
    if harm.kind is not HarmKind.DOWN_LONGER or not blocked:
        return False
    expected, down = pair.downtimes(harm.workload)
    return down - expected <= max(blocked)


def _is_room_kept(harm: Harm, pair: Pair) -> bool:
    """The policy has a caller held on open nodes, where a held pod keeps the room that a Pending one waits for."""
    if harm.kind is not HarmKind.DOWN_LONGER or not pair.scene.settings.get("heldCallers"):
        return False
    changes, evicted, (expected, down) = pair.held.changes, _evicted_at(pair.held), pair.downtimes(harm.workload)
    starts = {(one.node, one.at) for one in changes if one.workload == harm.workload and one.state == "starting"}
    made_room = {one.pod for one in changes if one.state == "gone" and (one.node, one.at) in starts} & evicted.keys()
    held = (one for one in pair.held.requests if one.answer == "held" and one.pod in made_room)
    return any(down - expected <= evicted[one.pod] - one.at for one in held)


def _is_further(harm: Harm, pair: Pair) -> bool:
    """A PDB stopped the actor for good. A surge got it past that, to a workload that it then evicts as asked."""
    asked = {one.pod for one in pair.alone.requests}
    reached = {one.actor for one in _felling(harm, pair) if one.pod not in asked}
    freed = _pods(pair.held, "accepted") - _pods(pair.alone, "accepted")
    return any(one.actor in reached and one.pod in freed for one in pair.alone.requests)


def _falls(harm: Harm, pair: Pair) -> set[float]:
    """Return when a workload fell to its fewest Ready pods, if the harm is about those."""
    if harm.kind not in {HarmKind.FEWER_READY, HarmKind.DOWN_LONGER}:
        return set()
    return {at for at, count in pair.held.ready[harm.workload] if count == pair.held.fewest_ready(harm.workload)}


def _felling(harm: Harm, pair: Pair) -> list[Request]:
    """Return the evictions by which it did."""
    own = (one for one in pair.held.requests if one.workload == harm.workload and one.answer == "accepted")
    return [one for one in own if one.at in _falls(harm, pair)]


def _deadline_for(index: int, scene: Scene) -> int | None:
    """Return for how long an actor may be held without knowing its limits, or None if they can be known."""
    actor = scene.actors[index]
    cordons = [one for one in scene.actors if one.node == actor.node and one.cordons_as]
    disguised = actor.kind.startswith("Ansible") and not cordons[0].kind.startswith("Ansible")
    listed = scene.settings.get("heldCallers") and actor.kind.startswith(("Ansible", "VPA", "descheduler"))
    return _DEADLINES.get(ANONYMOUS if disguised or listed else actor.kind)


def _was_rightly_held(index: int, pair: Pair) -> bool:
    """Return whether an actor was held, for one deadline at most, and only where that could save a gap."""
    scene, deadline = pair.scene, _deadline_for(index, pair.scene)
    held = [one for one in pair.held.requests if one.actor == index and one.answer == "held"]
    closed = any(one.node == scene.actors[index].node and (one.cordons_as or one.taint) for one in scene.actors)
    if not held or deadline is None or not (closed or scene.settings.get("heldCallers")):
        return False
    began, guarded, gone = held[0].at, _pods(pair.alone, "refused by a PDB"), _evicted_at(pair.alone)
    costly = [one for one in held if one.pod not in guarded or one.at >= gone.get(one.pod, math.inf)]
    wrong = (_is_needless(one, pair) or (one.at > began and _is_in_vain(one, pair, since=began)) for one in costly)
    return all(one.at - began <= deadline for one in held) and not any(wrong)


def _is_needless(request: Request, pair: Pair) -> bool:
    scene = pair.scene
    nodes = {node for one in scene.workloads if one.name == request.workload for node in one.nodes}
    wanted = scene.settings.get("fullCapacity") or any(one.workload == request.workload for one in scene.actors)
    return not wanted and bool(nodes - {one.node for one in scene.actors})


def _is_in_vain(retry: Request, pair: Pair, *, since: float) -> bool:
    """Return whether it was plain by a retry that the caller stops at a refusal, or that no replacement fits."""
    scene = pair.scene
    asked = {one.pod for one in pair.held.requests if one.at <= retry.at}
    unguarded = {one.name for one in scene.workloads if not one.pdb}
    ahead = {one.pod for one in pair.alone.requests if one.actor == retry.actor and one.workload in unguarded} - asked
    if scene.actors[retry.actor].parallel == 1 and ahead:
        return True
    placed = any(one.workload == retry.workload and one.state == "starting" for one in pair.held.changes)
    in_cloud = scene.boot_time or any(one.labels for one in scene.actors)
    return not (placed or in_cloud) and retry.at - since > _UNFIT_SEEN_WITHIN


def _evicted_at(outcome: Outcome) -> dict[str, float]:
    return {one.pod: one.at for one in outcome.requests if one.answer == "accepted"}


def _pods(outcome: Outcome, answer: str) -> set[str]:
    return {one.pod for one in outcome.requests if one.answer == answer}


_EXCEPTIONS: Final[dict[str, Callable[[Harm, Pair], bool]]] = {
    "unseen time-out": _is_unseen_timeout,
    "unseen last try": _is_unseen_last_try,
    "unseen notice": _is_unseen_notice,
    "unseen limit": _is_unseen_limit,
    "unseen return": _is_unseen_return,
    "room kept on request": _is_room_kept,
    "the drain gets further": _is_further,
}

"""Names the harms that no webhook which ever holds could avoid. A fault that can be mended does not belong here."""

from collections.abc import Callable
from typing import Final

from evaluation.differential.comparison import Harm, HarmKind, Pair
from evaluation.differential.outcomes import Outcome, Request
from evaluation.differential.scenes import ANONYMOUS

# Seconds, as docs/drains.md promises them. How long the other kinds of actor wait can be known.
_DEADLINES: Final = {"kubectl": 300, ANONYMOUS: 90}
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
    if harm.actor is None:
        return False
    actors = pair.scene.actors
    actor = actors[harm.actor]
    shown = any(one.labels for one in actors if one.node == actor.node)
    struck = harm.kind is HarmKind.SHUTDOWN_CUT or pair.held.gave_up.get(harm.actor) == actor.begins + actor.notice
    return struck and not shown and _was_rightly_held(harm.actor, pair)


def _is_further(harm: Harm, pair: Pair) -> bool:
    """A PDB stopped the actor for good. A surge got it past that, to a workload that it then evicts as asked."""
    if harm.kind not in {HarmKind.FEWER_READY, HarmKind.DOWN_LONGER}:
        return False
    asked = {one.pod for one in pair.alone.requests}
    own = [one for one in pair.held.requests if one.workload == harm.workload]
    reached = {one.actor for one in own if one.answer == "accepted" and one.pod not in asked}
    freed = _pods(pair.held, "accepted") - _pods(pair.alone, "accepted")
    return any(one.actor in reached and one.pod in freed for one in pair.alone.requests)


def _was_rightly_held(index: int, pair: Pair) -> bool:
    """Return whether an actor was held, for one deadline at most, and only where that could save a gap."""
    actor = pair.scene.actors[index]
    held = [one for one in pair.held.requests if one.actor == index and one.answer == "held"]
    closed = any(one.node == actor.node and (one.cordons_as or one.taint) for one in pair.scene.actors)
    if not held or actor.kind not in _DEADLINES or not (closed or pair.scene.settings.get("heldCallers")):
        return False
    began, guarded = held[0].at, _pods(pair.alone, "refused by a PDB")
    costly = [one for one in held if one.pod not in guarded]
    wrong = (_is_needless(one, pair) or (one.at > began and _is_in_vain(one, pair, since=began)) for one in costly)
    return all(one.at - began <= _DEADLINES[actor.kind] for one in held) and not any(wrong)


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


def _pods(outcome: Outcome, answer: str) -> set[str]:
    return {one.pod for one in outcome.requests if one.answer == answer}


_EXCEPTIONS: Final[dict[str, Callable[[Harm, Pair], bool]]] = {
    "unseen time-out": _is_unseen_timeout,
    "unseen last try": _is_unseen_last_try,
    "unseen notice": _is_unseen_notice,
    "the drain gets further": _is_further,
}

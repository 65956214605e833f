"""Names the harms that are the price of a hold. A fault that can be fixed does not belong here."""

from evaluation.differential.comparison import Harm, HarmKind, Pair
from evaluation.differential.outcomes import Outcome


def name_exception(harm: Harm, pair: Pair) -> str | None:
    """Return the name of the exception that explains a harm, or None."""
    if _is_short_timeout(harm, pair):
        return "timeout shorter than the start"
    return "the drain gets further" if _is_further(harm, pair) else None


def _is_short_timeout(harm: Harm, pair: Pair) -> bool:
    """No request shows kubectl's `--timeout`. The pods that it gave up on must still move, and without downtime."""
    if harm.kind is not HarmKind.UNFINISHED or harm.actor is None:
        return False
    actor, held = pair.scene.actors[harm.actor], pair.held
    ended_at = actor.begins + actor.timeout
    if actor.kind != "kubectl" or held.gave_up.get(harm.actor) != ended_at:
        return False
    left_at = held.left_at()
    late = {one for one in held.requests if one.actor == harm.actor and left_at.get(one.pod, ended_at) >= ended_at}
    names = {one.workload for one in late}
    is_slow = all(held.next_ready_at(name) >= ended_at - actor.every for name in names)
    is_moved = all(one.pod in left_at for one in late) and not any(pair.downtimes(name)[1] for name in names)
    return bool(late) and is_slow and is_moved


def _is_further(harm: Harm, pair: Pair) -> bool:
    """A PDB stopped the actor for good. A surge got it past that, to a workload that it then evicts as asked."""
    if harm.kind not in {HarmKind.FEWER_READY, HarmKind.DOWN_LONGER}:
        return False
    asked = {one.pod for one in pair.alone.requests}
    reached = {one.actor for one in pair.held.find_felling(harm.workload) if one.pod not in asked}
    freed = pair.held.left_at().keys() - _accepted(pair.alone)
    return any(one.actor in reached and one.pod in freed for one in pair.alone.requests)


def _accepted(outcome: Outcome) -> set[str]:
    return {one.pod for one in outcome.requests if one.answer == "accepted"}

"""Known ways in which a replacement lands on a node that it should keep off. `seen` is the move's start."""

from controlplane.observer import ObjectRevision
from controlplane.soak.moves import AuditedMove
from evaluation.known.evidence import Evidence


def missed_plan_target(seen: ObjectRevision, evidence: Evidence) -> bool:
    """An open plan had chosen another node, and the replacement landed neither there nor on the move's source."""
    move = _move(seen, evidence)
    return move.plan is not None and move.meant_for is not None and move.target not in {move.meant_for, move.source}


def went_back_for_memory(seen: ObjectRevision, evidence: Evidence) -> bool:
    """A move for memory, which may go back as a last resort."""
    return _move(seen, evidence).rule == "memory"


def was_bound_without_extender(seen: ObjectRevision, evidence: Evidence) -> bool:
    """The replacement missed its destination, and was bound while the extender was down."""
    move = _move(seen, evidence)
    pods = (one for one in evidence.changes if one.kind == "Pod" and one.revision > seen.revision)
    placed = (one for one in pods if one.body["spec"].get("nodeName") == move.target)
    bound = next(one for one in placed if "{namespace}/{name}".format_map(one.body["metadata"]) == move.replacement)
    return move.target != move.meant_for and any(since <= bound.at <= until for since, until in evidence.extender_down)


def _move(seen: ObjectRevision, evidence: Evidence) -> AuditedMove:
    (move,) = (one for one in evidence.moves if one.seen.revision == seen.revision)
    return move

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


def _move(seen: ObjectRevision, evidence: Evidence) -> AuditedMove:
    (move,) = (one for one in evidence.moves if one.seen.revision == seen.revision)
    return move

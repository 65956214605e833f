"""Known ways in which a replacement lands on a node that its predecessor has left. `seen` is the move's start."""

from controlplane.observer import ObjectRevision
from controlplane.soak.leftovers import is_open
from evaluation.known.evidence import Evidence, uid_of


def missed_plan_target(seen: ObjectRevision, evidence: Evidence) -> bool:
    """An open plan had chosen another node, and the replacement landed neither there nor on the move's source."""
    (move,) = (one for one in evidence.moves if one.seen.revision == seen.revision)
    plans = {one.body["metadata"]["name"]: one.body for one in evidence.of("PlacementPlan", seen)}
    entries = (one for plan in plans.values() if is_open("PlacementPlan", plan) for one in plan["spec"]["entries"])
    target = next((one.get("target") for one in entries if one.get("uid") == uid_of(seen.body)), None)
    return target is not None and move.target not in {target, move.source}

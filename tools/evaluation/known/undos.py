"""Known ways in which an undo goes wrong. `seen` is the deletion that it cost, or the pod that it left behind."""

from typing import Final

from controlplane.judge import covers
from controlplane.observer import ObjectRevision, is_healthy, replica_set_of
from evaluation.known.evidence import Evidence, PodChange, is_detached, uid_of

_SYNCS_WITHIN: Final = 2.01  # seconds; the longest lag of a ReplicaSet in these runs


def _give_backs(seen: ObjectRevision, evidence: Evidence) -> list[PodChange]:
    """Return the patches that the ReplicaSet answered with this deletion."""
    return [one for one in evidence.pods(seen) if one.gives_back and seen.at - one.change.at <= _SYNCS_WITHIN]


def lost_race(seen: ObjectRevision, evidence: Evidence) -> bool:
    """After the patch was sent, the victim turned unready, or another pod turned Ready while the patch was held up."""
    for patch in _give_backs(seen, evidence):
        sent = evidence.write_of(patch.change).sent
        for one in evidence.pods(seen):
            held_up = sent < one.change.at < patch.change.at
            if not one.before or one.ends or not (held_up or one.change.revision > patch.change.revision):
                continue
            was, now = is_healthy(one.before), is_healthy(one.change.body)
            if (was and not now) if one.uid == uid_of(seen.body) else (held_up and now and not was):
                return True
    return False


def is_orphan_under_budget(seen: ObjectRevision, evidence: Evidence) -> bool:
    """A detached pod's ReplicaSet is gone and its Deployment scaled to zero, and a PDB refuses its eviction."""
    detachments = [one for one in evidence.pods(seen) if one.detaches and one.uid == uid_of(seen.body)]
    if not (detachments and is_detached(seen.body) and (owner := replica_set_of(detachments[-1].before))):
        return False
    replica_set = evidence.latest(owner, seen)
    deployment = evidence.latest(
        ("Deployment", owner[1], replica_set.body["metadata"]["ownerReferences"][0]["name"]), seen
    )
    budgets = (one.body for one in evidence.of("PodDisruptionBudget", seen))
    protected = any(one["metadata"]["namespace"] == owner[1] and covers(one, seen.body) for one in budgets)
    return protected and replica_set.gone and not deployment.gone and deployment.body["spec"]["replicas"] == 0

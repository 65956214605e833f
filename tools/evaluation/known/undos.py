"""Known ways in which an undo goes wrong. `seen` is the deletion that it cost, or the pod that it left behind."""

from typing import Final

from controlplane.observer import ObjectRevision, is_healthy, replica_set_of
from evaluation.known.evidence import Evidence, PodChange, is_detached, uid_of

_SYNCS_WITHIN: Final = 2.01  # seconds; the longest lag of a ReplicaSet in these runs
_ROLLOUT_LAG: Final = 3 * _SYNCS_WITHIN  # by way of one ReplicaSet and the Deployment to the other ReplicaSet


def give_backs(seen: ObjectRevision, evidence: Evidence) -> list[PodChange]:
    """Return the patches that the ReplicaSet answered with this deletion."""
    return [one for one in evidence.pods(seen) if one.gives_back and seen.at - one.change.at <= _SYNCS_WITHIN]


def lost_race(seen: ObjectRevision, evidence: Evidence) -> bool:
    """After the patch was sent, the victim turned unready, or another pod turned Ready while the patch was held up."""
    for patch in give_backs(seen, evidence):
        sent = evidence.write_of(patch.change).sent
        for one in evidence.pods(seen):
            held_up = sent < one.change.at < patch.change.at
            if not one.before or one.ends or not (held_up or one.change.revision > patch.change.revision):
                continue
            was, now = is_healthy(one.before), is_healthy(one.change.body)
            if (was and not now) if one.uid == uid_of(seen.body) else (held_up and now and not was):
                return True
    return False


def overlapped(seen: ObjectRevision, evidence: Evidence) -> bool:
    """A pod was given back before the ReplicaSet had adopted the last one, so the prediction was a pod short."""
    patches, waiting = give_backs(seen, evidence), dict[str, float]()
    for one in evidence.pods(seen):
        if one.gives_back:
            if one in patches and any(one.change.at - at <= _SYNCS_WITHIN for at in waiting.values()):
                return True
            waiting[one.uid] = one.change.at
        elif one.adopts or one.ends:
            waiting.pop(one.uid, None)
    return False


def followed_drain_of_rollout(seen: ObjectRevision, evidence: Evidence) -> bool:
    """The undo cost its replacement, just after a drain had taken a Ready pod of another revision."""
    pods = evidence.pods(seen)
    created = next(one.change.revision for one in pods if one.uid == uid_of(seen.body))
    undone = {one.uid for one in give_backs(seen, evidence)}
    drained = {one.uid for one in evidence.drains if one.answer == "granted" and seen.at - one.at <= _ROLLOUT_LAG}
    revisions = {
        replica_set_of(one.before) for one in pods if one.ends and one.uid in drained and is_healthy(one.before)
    }
    is_replacement = any(one.detaches and one.uid in undone and one.change.revision < created for one in pods)
    return is_replacement and bool(revisions - {None, replica_set_of(seen.body)})


def is_orphan_at_zero(seen: ObjectRevision, evidence: Evidence) -> bool:
    """A detached pod's ReplicaSet is gone and its Deployment scaled to zero, so the pods that it awaits never come."""
    detachments = [one for one in evidence.pods(seen) if one.detaches and one.uid == uid_of(seen.body)]
    if not (detachments and is_detached(seen.body) and (owner := replica_set_of(detachments[-1].before))):
        return False
    replica_set = evidence.latest(owner, seen)
    deployment = evidence.latest(
        ("Deployment", owner[1], replica_set.body["metadata"]["ownerReferences"][0]["name"]), seen
    )
    return replica_set.gone and not deployment.gone and deployment.body["spec"]["replicas"] == 0

"""Known ways in which an undo costs the wrong pod. `seen` is that pod's deletion."""

from typing import Final

from controlplane.observer import ObjectRevision, is_healthy
from evaluation.known.evidence import Evidence, PodChange, uid_of

_SYNCS_WITHIN: Final = 2.01  # seconds; the longest lag of a ReplicaSet in these runs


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
    patches, waiting = give_backs(seen, evidence), set[str]()
    for one in evidence.pods(seen):
        if one.gives_back:
            if waiting and one in patches:
                return True
            waiting.add(one.uid)
        elif one.adopts or one.ends:
            waiting.discard(one.uid)
    return False

"""Known ways in which a surge takes the wrong pod for its replacement."""

from typing import Final

from controlplane.observer import ObjectRevision, is_healthy
from evaluation.known.evidence import Evidence, uid_of
from evaluation.known.undos import give_backs

_CLOCKS_APART: Final = 3.0  # the 2 s that Bayplan allows for, between times in whole seconds


def _stored_surge(uid: str, seen: ObjectRevision, evidence: Evidence) -> tuple[str | None, float]:
    """Return the replacement that a pod's hold names, or else its record, and when that says the surge began."""
    if (holds := evidence.holds(uid, seen)) and (named := holds[-1].body["status"].get("replacement")):
        return named["uid"], holds[-1].body["status"]["startedAt"]
    records = [one for one in evidence.of("EvictionRecord", seen) if one.body["spec"]["pod"]["uid"] == uid]
    if records and (named := records[-1].body["status"].get("replacement")):
        return named["uid"], next(one.at for one in records if uid_of(one.body) == uid_of(records[-1].body))
    return None, 0.0


def _older_replacement(uid: str, seen: ObjectRevision, evidence: Evidence) -> str | None:
    """Return the named replacement, if it was created after the surge's stored start but before the detachment."""
    pods = evidence.pods(seen)
    named, started_at = _stored_surge(uid, seen, evidence)
    created = next((one.change for one in pods if one.uid == named), None)
    if created is None or created.at < started_at - _CLOCKS_APART:
        return None
    older = any(one.detaches and one.uid == uid and one.change.revision > created.revision for one in pods)
    return named if older else None


def deleted_older_pod(seen: ObjectRevision, evidence: Evidence) -> bool:
    """The victim of an undo is such an older pod."""
    return any(_older_replacement(one.uid, seen, evidence) == uid_of(seen.body) for one in give_backs(seen, evidence))


def counted_on_older_pod(seen: ObjectRevision, evidence: Evidence) -> bool:
    """A drained pod left because such an older pod was Ready."""
    older = _older_replacement(uid_of(seen.body), seen, evidence)
    latest = {one.uid: one.change.body for one in evidence.pods(seen)}
    return older is not None and is_healthy(latest[older])

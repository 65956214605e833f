"""Known ways in which a surge takes the wrong pod for its replacement."""

from typing import Final

from controlplane.observer import ObjectRevision, is_healthy
from evaluation.known.evidence import Evidence, uid_of
from evaluation.known.undos import give_backs

_CLOCKS_APART: Final = 3.0  # the 2 s that Bayplan allows for, between times in whole seconds


def _older_replacement(uid: str, seen: ObjectRevision, evidence: Evidence) -> str | None:
    """Return the pod that a hold names, if it was created after the hold's stored start but before the detachment."""
    pods, holds = evidence.pods(seen), evidence.holds(uid, seen)
    status = holds[-1].body["status"] if holds else {}
    named: str | None = (status.get("replacement") or {}).get("uid")
    created = next((one.change for one in pods if one.uid == named), None)
    if created is None or created.at < status["startedAt"] - _CLOCKS_APART:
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

"""Known ways in which a held drain goes wrong. `seen` is the drainer's request."""

from itertools import takewhile

from controlplane.observer import ObjectRevision, replica_set_of
from evaluation.known.evidence import Evidence, is_detached, uid_of


def awaited_adoption(seen: ObjectRevision, evidence: Evidence) -> bool:
    """The leader found that the pod cannot surge while it had been given back, but not yet adopted."""
    uid = uid_of(seen.body)
    newest_first = reversed(evidence.holds(uid, seen))
    standing = [*takewhile(lambda one: one.body["status"].get("cause") == "cannot-surge", newest_first)]
    if not standing:
        return False
    verdict = standing[-1]
    sent = evidence.write_of(verdict).sent
    *_, pod = (one.body for one in evidence.of("Pod", verdict) if uid_of(one.body) == uid and one.at <= sent)
    return not is_detached(pod) and not replica_set_of(pod)

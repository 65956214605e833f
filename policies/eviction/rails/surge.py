"""Rails for ongoing, failed and newly starting surges."""

from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.failed_surges import find_rest
from policies.eviction.surge import why_no_surge
from policies.values.evictions import Candidate, Refusal, Scope

DETACHED: Final = "detached"


def check_detached(candidate: Candidate, _context: EvictionContext) -> Refusal | None:
    """A pod detached by a surge is left alone: the surge will evict it or return it to its ReplicaSet."""
    if candidate.pod.detached is None:
        return None
    return Refusal(DETACHED, f"{candidate.pod} is detached while its replacement starts")


NO_SURGE: Final = "no-surge"


def check_no_surge(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """A surge is not started if something now [prevents it](../surge.md#when-a-pod-cannot-surge).

    This applies only to changes between the decision and the start. A pod already known to be unable to surge is judged
    as a plain eviction, and `ready-floor` and `pdb` then say why no surge was possible.
    """
    why = why_no_surge(candidate, context) if candidate.surge else None
    return None if why is None else Refusal(NO_SURGE, why)


FAILED_SURGE: Final = "failed-surge"


def check_failed_surge(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """A workload is left alone for `eviction.coolDown` after a surge failed; the time grows with each failure in a row.

    A surge has failed if its replacement did not start or landed on an unsuitable node, or if the eviction was refused.
    """
    rest = find_rest(context.ref(candidate), context)
    if rest is None:
        return None
    message = f"the surge of {rest.record.pod} was undone: {rest.message}; in cool-down for another {rest.left:.0f} s"
    return Refusal(FAILED_SURGE, message, Scope.WORKLOAD)

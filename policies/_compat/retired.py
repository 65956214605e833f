"""Names of earlier releases that Bayplan itself no longer uses. They keep their values and their answers."""

from collections.abc import Mapping
from typing import Final

import numpy as np
from numpy.typing import NDArray

from policies.eviction.context import EvictionContext
from policies.eviction.rails.order import WorkloadOnNode
from policies.eviction.rails.surge import find_obstacle
from policies.eviction.rails.surge_history import why_grown, why_leader_only
from policies.eviction.verdict.surge_or_evict import release_for_plan
from policies.values.cluster import Workload
from policies.values.evictions import (
    DEFAULT_GRACE,
    REQUEST_PREFIX,
    Action,
    Candidate,
    ObstacleKind,
    Refusal,
    as_evidence,
)
from policies.values.index import ClusterIndex
from policies.values.resources import Resources

# Both follow from the policy's `plan.blockFor` now.
HOLDS_FOR: Final = 2.0
SOLVED_WITHIN: Final = 1.25

# Keys of `evidence`. Candidates and records have a typed attribute for each.
ACTION_KEYS: Final = {Action.RESTART: "action.restart", Action.CLEAN_UP: "action.cleanUp"}
NODE_PREFIX: Final = "node."
POD_PREFIX: Final = "pod."
OPTIONAL: Final = "optional"
SWAP: Final = "swap"
UNREADY: Final = "unready"
ATTEMPT: Final = "restart.attempt"
GRACE: Final = "grace"
PRESSURE: Final = "pressure"
WORKING_SET: Final = "workingSet"
GAIN: Final = "overload.gain"
PRICE: Final = "overload.price"
OUTSTANDING: Final = "set.outstanding"
DESTINATION: Final = "destination.headroom"
PREEMPTS: Final = "destination.preemptsUpTo"
RESERVED_FOR: Final = "destination.reservedSeconds"


def evidence(*, node: Mapping[str, float], pod: Mapping[str, float], **figures: float | None) -> dict[str, float]:
    """Build a candidate's evidence from the node's scores, the pod's scores and any `figures` that are not None."""
    known = {name: figure for name, figure in figures.items() if figure is not None}
    return known | as_evidence(node_scores=node, pod_scores=pod)


def grace_in(recorded: Mapping[str, float]) -> float:
    """Return an evicted pod's grace period in seconds, from its record's evidence."""
    return recorded.get(GRACE, DEFAULT_GRACE)


def pod_scores_in(recorded: Mapping[str, float]) -> dict[str, float]:
    """Return an evicted pod's scores by resource, from its record's evidence."""
    return {name.removeprefix(POD_PREFIX): score for name, score in recorded.items() if name.startswith(POD_PREFIX)}


def requests_of(requests: Resources) -> dict[str, float]:
    """Return a pod's requests as evidence for its record."""
    return as_evidence(requests={name: float(amount) for name, amount in requests.amounts.items()})


def requests_in(recorded: Mapping[str, float]) -> dict[str, float]:
    """Return what an evicted pod requested, by resource."""
    return {
        name.removeprefix(REQUEST_PREFIX): amount
        for name, amount in recorded.items()
        if name.startswith(REQUEST_PREFIX)
    }


def why_never_surges(candidate: Candidate, context: EvictionContext) -> str | None:
    """Return why a pod could not surge even with its workload at rest, or None."""
    obstacle = find_obstacle(candidate, context)
    return None if obstacle is None or obstacle.kind is ObstacleKind.BUSY else obstacle.message


def check_surge_instead(
    refusal: Refusal,  # noqa: ARG001  # it is found again
    candidate: Candidate,
    context: EvictionContext,
    *,
    resting: Mapping[WorkloadOnNode, float],
) -> Refusal | None:
    """Return why a pod that is protected from plain eviction cannot surge either; None if it can surge."""
    answer = release_for_plan(candidate, context, resting=resting)
    return answer if isinstance(answer, Refusal) else None


def why_not_again(workload: Workload, view: ClusterIndex) -> str | None:
    """Return why another surge of a workload would fail or do harm, or None."""
    return why_leader_only(workload, view) or why_grown(workload, view)


def placement_scores(added: NDArray[np.floating]) -> NDArray[np.int8]:
    """Return a score from 0 to 4 for each candidate node, by the rank of the overload that a new pod adds there.

    The safest nodes get 4, the rest of the best tenth 3, of the best quarter 2 and of the better half 1. Equal values
    get equal scores.
    """
    if not (count := len(added)):
        return np.zeros(0, np.int8)
    cuts = np.sort(added).take([0, count // 10, count // 4, count // 2])
    return np.asarray(np.add.reduce((added <= cuts[:, None]).view(np.int8), dtype=np.int8))

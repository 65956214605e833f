"""Names of earlier releases that Bayplan itself no longer uses. They keep their values and their answers."""

from collections.abc import Mapping
from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.rails.order import WorkloadOnNode
from policies.eviction.rails.surge import find_obstacle
from policies.eviction.verdict.method import release_for_plan
from policies.values.evictions import Candidate, ObstacleKind, Refusal

# Both follow from the policy's `plan.blockFor` now.
HOLDS_FOR: Final = 2.0
SOLVED_WITHIN: Final = 1.25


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

"""Finds what protects a pod for good, leaving out what passes by itself, such as a rollout or a cool-down."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from policies.eviction.context import EvictionContext
from policies.eviction.rails import order
from policies.eviction.rails.cluster import PAUSED, UNUSABLE_NODES
from policies.eviction.rails.history import IN_FLIGHT, STARTING
from policies.eviction.rails.limits import WINDOW
from policies.eviction.rails.pod import DETACHED
from policies.eviction.rails.surge import why_no_surge
from policies.eviction.rails.workload import MIN_AGE, ROLLOUT, SOURCE_NODE
from policies.eviction.rules.registry import typical_candidate
from policies.node_scope import EXCLUDED
from policies.values.evictions import Refusal
from policies.values.pods import Pod

_USUAL_LIFETIME: Final = 7 * 86400.0  # pods are expected to outgrow a shorter minPodAge
_TRANSIENT: Final = frozenset({PAUSED, UNUSABLE_NODES, IN_FLIGHT, STARTING, DETACHED, WINDOW})
_LASTING_RAILS: Final = tuple(rail for rail in order.RAILS if rail.name not in _TRANSIENT)


def lasting_refusals(pod: Pod, context: EvictionContext) -> Iterator[Refusal]:
    """Yield the refusals of a bound pod's move that waiting would not lift, in the order of the rails."""
    candidate = typical_candidate(pod, context)
    candidate = replace(candidate, surge=why_no_surge(candidate, context) is None)
    lasting = {
        SOURCE_NODE: context.view.left_out.get(candidate.node) == EXCLUDED,  # a drain ends, and series may appear
        ROLLOUT: context.workload(candidate) is None,  # a rollout ends, but an owner of an unknown kind stays unknown
        MIN_AGE: context.policy.eviction.min_pod_age > _USUAL_LIFETIME,
    }
    rails = (rail for rail in _LASTING_RAILS if lasting.get(rail.name, True))
    yield from filter(None, (rail.check(candidate, context) for rail in rails))
    if context.section != "eviction":
        yield from filter(None, [order.check_max_grace(candidate, context)])

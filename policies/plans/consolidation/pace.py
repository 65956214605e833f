"""How long the limits on evictions make the moves of a consolidation take."""

import math
from collections import Counter
from collections.abc import Sequence

from policies.eviction.context import EvictionContext
from policies.eviction.limit_usage import limit_key
from policies.eviction.rails.limits import sized_for_key
from policies.values.consolidation import Move


def time_needed(moves: Sequence[Move], context: EvictionContext) -> float | None:
    """Return the least seconds that `plan.consolidation.limits` need for these moves, or None if they allow none."""
    if moves and not context.policy.plan.max_disruptions:
        return None
    seconds = 0.0
    for limit in context.policy.plan.consolidation.limits:
        keys = (
            limit_key(limit, workload=move.workload, namespace=move.pod.partition("/")[0], node=move.source)
            for move in moves
        )
        for key, count in Counter(keys).items():
            if not limit.max:
                return None
            if count > limit.max:
                windows = math.ceil(count / sized_for_key(limit, key, context.view).max)
                seconds = max(seconds, (windows - 1) * limit.window)
    return seconds

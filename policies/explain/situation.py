"""What `waiting.py` needs to know: the policy, the records of moves, and what the descheduler last reported.

Times are Unix seconds by the API server's clock. None means that a value is not known.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

import numpy as np

from policies.buoyancy.contention import NodeContention
from policies.buoyancy.saturation import above
from policies.explain.higher_request import HigherRequest
from policies.model.policy import Policy
from policies.values.evictions import EvictionRecord
from policies.values.plans import Plan
from policies.values.tolerances import NO_TOLERANCES, Tolerances

_MOST_OVERLOADS: Final = 20  # arbitrary; it keeps the report small


@dataclass(frozen=True, slots=True, kw_only=True)
class NodeOverload:
    """A node whose score for a resource has been high enough to move pods in every evaluation from `since` on."""

    resource: str
    score: float
    since: float


@dataclass(frozen=True, slots=True, kw_only=True)
class OpenMiss:
    """A service that misses its objective on some `nodes`. From `lasts_at` on, that is reason enough for a move."""

    nodes: tuple[str, ...]
    lasts_at: float
    request: HigherRequest | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class BlockedMove:
    """A move that a safety check blocked in the last cycle. `until` is set if the check knows when that ends."""

    rule: str
    check: str
    message: str
    node: str | None = None
    pod: str | None = None
    texts: tuple[str, ...] = ()  # they name the service, if the move was for an objective
    until: float | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Reported:
    """What the descheduler's report says.

    `overload_wait` is `buoyancy.descheduleAfter`, lengthened for rare scrapes. `interval` is the time between cycles,
    which a CronJob does not know. Reports of earlier releases have neither, and no `overloads` or `misses`.
    """

    state: str | None = None
    cause_kind: str = ""
    has_lagging_replica: bool = False
    cycle_at: float | None = None
    observing: bool = False
    policy_hash: str | None = None
    interval: float | None = None
    overload_wait: float | None = None
    overloads: Mapping[str, NodeOverload] = field(default_factory=dict)
    misses: Mapping[str, OpenMiss] = field(default_factory=dict)
    blocked: tuple[BlockedMove, ...] = ()
    no_plan: str | None = None
    no_plan_at: float | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Situation:
    """Everything that decides what happens next. `policy` is the installed one, and `plan` the one under way."""

    now: float
    policy: Policy
    policy_hash: str
    own_namespace: str
    reported: Reported
    policy_changed_at: float | None = None
    records: Sequence[EvictionRecord] = ()
    plan: Plan | None = None
    tolerances: Tolerances = NO_TOLERANCES

    @property
    def awaits_policy(self) -> bool:
        """Whether the descheduler's last cycle ran under another policy."""
        return self.reported.policy_hash not in {None, self.policy_hash}

    @property
    def extra_wait(self) -> float:
        """The seconds that `with_rate_windows` has added for rare scrapes, to the wait and to the rate window alike."""
        return max(0.0, (self.reported.overload_wait or 0.0) - self.policy.buoyancy.deschedule_after)


def find_overloads(contention: NodeContention, policy: Policy) -> dict[str, NodeOverload]:
    """Return the busiest of the nodes that are loaded enough to lose pods, each with the start of its overload."""
    saturation = contention.saturation
    threshold = 1 - policy.buoyancy.deschedule_below
    rows = np.flatnonzero(contention.is_saturated_now)
    busiest_rows = rows[np.argsort(contention.headroom[rows], kind="stable")][:_MOST_OVERLOADS]
    overloads = {}
    for row in busiest_rows.tolist():
        layer = contention.contested[row]
        scores = saturation.scores[layer, row]
        # As in the rule, a missing or incomplete score starts the wait again.
        breaks = np.flatnonzero(~(above(scores, threshold) & saturation.whole[layer, row])[:-1])
        first = breaks[-1] + 1 if len(breaks) else 0
        overloads[saturation.nodes[row]] = NodeOverload(
            resource=saturation.resources[layer], score=float(scores[-1]), since=float(saturation.times[first])
        )
    return overloads

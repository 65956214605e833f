"""What the descheduler has learned about services: the CPU use of a node that each tolerates, and suspect nodes."""

import math
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Final, NamedTuple

# No neighbour is moved off or kept off a node below this CPU use, so that no objective can claim a node for itself.
SHARED_UP_TO: Final = 0.5
MARGIN: Final = 0.02  # of a node; the noise in its use, which moves keep away from a limit
SIMILAR_USE: Final = 0.05  # of a node; nodes that differ by less count as equally busy
LEAST_WEIGHT: Final = 0.5  # of samples, for them to count


class CurvePoint(NamedTuple):
    """The mean of `weight` samples: their nodes' CPU use, and `ln(latency / objective)`, which is above 0 in a miss."""

    use: float
    log_ratio: float
    weight: float


@dataclass(frozen=True, slots=True, kw_only=True)
class Service:
    """A workload with an objective.

    `objective` reads like `p99 <= 250ms`, and `worst`, its slowest replica, like `p99 410 ms against 250`. Of the
    `measured` replicas, `missing` miss the objective, and `crowded` do so because of their node's load. `tolerates` is
    None while the samples give no plausible limit. `problem` says why the objective is disabled.
    `odd_since` says since when it has been slow on one node only, for another reason than load.
    """

    objective: str = ""
    worst: str = ""
    measured: int = 0
    missing: int = 0
    crowded: int = 0
    tolerates: float | None = None
    problem: str = ""
    curve: tuple[CurvePoint, ...] = ()
    odd_since: float | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class Tolerances:
    """The services by `namespace/name`, as of the time `at`.

    `suspects` says until when each suspect node is avoided, and `slow_since` since when a node has looked like one.
    `slow_for_one` says until when a node is chosen last, because a single service was slow there at low load.

    A node's use is a score, so it depends on `zero` and `full` of the resource `cpu`. `cpu_anchors` has those under
    which all this was learned, or None if an earlier release has stored it.
    """

    at: float = 0.0
    services: Mapping[str, Service] = field(default_factory=dict)
    suspects: Mapping[str, float] = field(default_factory=dict)
    slow_since: Mapping[str, float] = field(default_factory=dict)
    cpu_anchors: tuple[float, float] | None = None
    kinds: Mapping[str, str] = field(default_factory=dict)  # of each service's workload, if that is known
    slow_for_one: Mapping[str, float] = field(default_factory=dict)

    def name_of(self, workload: str, kind: str) -> str:
        """Return a workload's key in `services`, which includes its kind if another workload has the plain name."""
        return workload if self.kinds.get(workload, kind) == kind else with_kind(workload, kind)

    def own_limit(self, workload: str) -> float:
        """Return the CPU use of a node up to which a workload's pod is well there; infinity if it has no limit."""
        service = self.services.get(workload)
        return math.inf if service is None or service.tolerates is None else service.tolerates

    def avoids_suspects(self, workload: str) -> bool:
        """Return whether a workload has an objective that is measured, or a limit from when it was."""
        service = self.services.get(workload)
        return service is not None and (not service.problem or service.tolerates is not None)

    def node_limit(self, residents: Iterable[str]) -> float:
        """Return the CPU use up to which a node with pods of these workloads takes others; infinity if none minds."""
        return max(SHARED_UP_TO, min(map(self.own_limit, residents), default=math.inf))


NO_TOLERANCES: Final = Tolerances()


def with_kind(workload: str, kind: str) -> str:
    """Return a name such as `shop/web/Job`, which tells a workload from another of its `namespace/name`."""
    return f"{workload}/{kind}"

"""What the verdict knows of the signals. Cycles measure it, and the checks between cycles reuse it.

When the CPU or memory of all nodes can no longer be read, moves wait for five minutes. A new leader waits too, if its
predecessor's last cycle could read them. After that, in a single run, or if there never were any readings, repairs,
restarts and plans go by requests and by the resources that are still measured. Optional moves and enforced
consolidation do so only if the policy has no signals.
"""

import math
from collections.abc import Collection, Container, Mapping
from dataclasses import dataclass, field
from typing import Final

from policies.buoyancy.assumed_load import SampleWindow, newest_samples, unseen_share
from policies.buoyancy.expected_use import ExpectedUse
from policies.buoyancy.saturation import Saturation
from policies.values.pods import Pod
from policies.values.recent_cpu import RecentCpu
from policies.values.resources import MEMORY
from policies.values.signals import NodeStanding
from policies.values.tolerances import NO_TOLERANCES, Tolerances

UNKNOWN_LOAD: Final = "unknown-load"
"""A query that the move needs has failed, or the nodes' metrics were lost in the last five minutes.

What to do: Run `bayplan doctor`.
"""


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class Samples:
    """What the nodes' scores rest on, and what the pods use that were measured by name.

    The scores include every pod that was bound before `since` (Unix seconds), and those in `assumed` (UIDs). `use` is
    in cores or base units, by resource and UID. `failure` is why moves must wait for the signals. `overloading` says,
    by the UID of a surging pod, why it is better off where it is. `recent_cpu` has, by UID, the last minutes of the
    pods with a sign of work in progress. `starving` has the nodes on which a pod without a CPU limit was found to wait,
    although their usage is low.
    """

    saturation: Saturation | None = None
    rate_windows: Mapping[str, float] = field(default_factory=dict)
    since: float = math.inf
    assumed: Container[str] = ()
    use: Mapping[str, Mapping[str, float]] = field(default_factory=dict)
    failure: str | None = None
    overloading: Mapping[str, str] = field(default_factory=dict)
    recent_cpu: Mapping[str, RecentCpu] = field(default_factory=dict)
    starving: Collection[str] = ()

    def include(self, pod: Pod) -> bool:
        """Return whether a bound pod's load is part of its node's scores."""
        return (pod.bound_at or 0.0) <= self.since or pod.uid in self.assumed

    def still_shown(self, node: str, resource: str, *, left_at: float) -> float:
        """Return the share of a departed pod's load that is still in its node's score."""
        saturation = self.saturation
        if saturation is None or node not in saturation.row:
            return 1.0
        newest = newest_samples(saturation, saturation.resources.index(resource)).item(saturation.row[node])
        window = 0.0 if resource == MEMORY else self.rate_windows[resource]  # a gauge falls at once
        return unseen_share(left_at, SampleWindow(newest=newest, rate_window=window))


@dataclass(frozen=True, slots=True, kw_only=True)
class KnownLoad:
    """The load of a cluster. `EvictionContext` describes the fields."""

    measured: Container[str] = ()
    standings: Mapping[str, NodeStanding] = field(default_factory=dict)
    recovering: Collection[str] = ()
    newly_saturated: frozenset[str] = frozenset()
    idle: frozenset[str] = frozenset()
    expected: ExpectedUse = field(default_factory=ExpectedUse)
    samples: Samples = field(default_factory=Samples)
    tolerances: Tolerances = NO_TOLERANCES

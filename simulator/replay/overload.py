"""Compares the overload of nodes in a recording with the overload that is left after a replay's moves."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Final

from policies.buoyancy.saturation import above

# The same for every policy, so that two policies can be compared.
OVERLOADED_ABOVE: Final = 0.9


@dataclass(slots=True)
class OverloadSum:
    """Overload in node-seconds. `seconds` is how long it lasted; `excess` is weighted by the load over the limit."""

    seconds: float = 0.0
    excess: float = 0.0

    def add(self, load: float, seconds: float) -> None:
        """Count a node that had this load, as a share of its capacity, for some time."""
        if above(load, OVERLOADED_ABOVE):
            self.seconds += seconds
            self.excess += (load - OVERLOADED_ABOVE) * seconds


@dataclass(slots=True)
class OverloadMeter:
    """The overload as recorded (`before`) and as replayed (`after`). Both mean nothing until `measured` is set."""

    before: OverloadSum = field(default_factory=OverloadSum)
    after: OverloadSum = field(default_factory=OverloadSum)
    measured: bool = False

    def add(self, loads: Mapping[str, tuple[float, float]], seconds: float) -> None:
        """Count one step, given the recorded and the replayed load of each measured node."""
        for before, after in loads.values():
            self.measured = True
            self.before.add(before, seconds)
            self.after.add(after, seconds)

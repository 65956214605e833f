"""How often the descheduler looks at services, to learn from them and to search for moves that help them."""

from policies.model.signals import Signals
from policies.values.resources import CPU


def look_interval(signals: Signals) -> float:
    """Return the seconds between two looks. That is a rate window, so that no two samples of a pod overlap."""
    return max(signals.resources[CPU].rate_window, signals.step)


def is_look_due(signals: Signals, *, elapsed: float) -> bool:
    """Return whether that interval has passed since the last look, to the nearest step."""
    return abs(elapsed) > look_interval(signals) - signals.step / 2

"""The rail for a rule's time windows."""

from typing import Final

from policies.eviction.context import EvictionContext
from policies.model.rules.windows import seconds_until_open
from policies.values.evictions import Candidate, Refusal
from policies.values.formatting import format_duration

WINDOW: Final = "window"


def check_window(candidate: Candidate, context: EvictionContext) -> Refusal | None:
    """A rule with `windows` evicts only while one is open. A surge that has started may finish."""
    settings = context.policy.rules.get(candidate.rule)
    if settings is None or not (wait := seconds_until_open(settings.windows, context.now)):
        return None
    return Refusal(WINDOW, f"rules.{candidate.rule}.windows next opens in {format_duration(wait)}")

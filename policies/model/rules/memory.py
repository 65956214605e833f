"""The settings of the rule for memory. Its threshold is `signals.resources.memory.full`."""

from typing import ClassVar, Literal

from pydantic import Field

from policies.model.fields import Seconds
from policies.model.rules.base import RuleSettings
from policies.values.evictions import Urgency


class MemoryRule(RuleSettings):
    """Moves a pod off a node that is about to run out of memory, unless a leak is the cause."""

    needs_steering: ClassVar[bool] = True
    urgency: ClassVar[Urgency] = Urgency.MEMORY

    type: Literal["memory"] = "memory"
    after: Seconds = Field(
        default=45.0, le=600, description="How long the node's memory must be over the threshold, or rising fast."
    )

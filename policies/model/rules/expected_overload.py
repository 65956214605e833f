"""The settings of the rule that moves pods to lower expected overload."""

from typing import ClassVar, Final, Literal

from pydantic import Field

from policies.model.fields import Number
from policies.model.rules.base import RuleSettings
from policies.values.evictions import Urgency

DEFAULT_PRICE: Final = 0.02


class ExpectedOverloadRule(RuleSettings):
    """Moves a pod off an overloaded node.

    For CPU and memory, it takes over from the rule `buoyancy`.
    """

    needs_steering: ClassVar[bool] = True
    urgency: ClassVar[Urgency] = Urgency.LOAD

    type: Literal["expectedOverload"] = "expectedOverload"
    price: Number = Field(
        default=DEFAULT_PRICE, gt=0, description="The least gain that is worth a move. Raise it for fewer moves."
    )

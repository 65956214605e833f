"""The settings of the rule that moves pods to lower expected overload."""

from typing import ClassVar, Final, Literal

from pydantic import Field

from policies.model.fields import Flag, Number
from policies.model.rules.base import RuleSettings
from policies.values.evictions import Urgency

DEFAULT_PRICE: Final = 0.02


class ExpectedOverloadRule(RuleSettings):
    """Makes the move off an overloaded node that lowers [expected overload](../design/overload.md) most.

    It takes the place of `buoyancy` for additive resources.
    """

    needs_steering: ClassVar[bool] = True
    urgency: ClassVar[Urgency] = Urgency.LOAD

    type: Literal["expectedOverload"] = "expectedOverload"
    price: Number = Field(
        default=DEFAULT_PRICE,
        gt=0,
        description="The least fall in expected overload that is worth a move. Raise it for fewer moves. "
        f"Default {DEFAULT_PRICE}.",
    )
    swaps: Flag = Field(
        default=True,
        description="Whether two pods [trade places](../design/plans.md#9-swaps) if no single move pays. Default true.",
    )

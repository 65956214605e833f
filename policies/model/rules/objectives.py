"""The settings of the rule that keeps services within their objectives."""

from typing import ClassVar, Literal

from pydantic import Field

from policies.model.fields import Number
from policies.model.rules.base import RuleSettings
from policies.model.rules.expected_overload import DEFAULT_PRICE
from policies.values.evictions import Urgency


class ObjectivesRule(RuleSettings):
    """Cures a lasting miss of an objective by moving the pod or a neighbour, whichever gains most.

    It goes by [the CPU use that each service tolerates](../design/objectives.md), and so does the extender while this
    rule is on. It takes the place of `soft-slo`, except on nodes that are short of another resource, such as IO.
    """

    needs_steering: ClassVar[bool] = True
    urgency: ClassVar[Urgency] = Urgency.LOAD

    type: Literal["objectives"] = "objectives"
    price: Number = Field(
        default=DEFAULT_PRICE,
        gt=0,
        description=f"The least gain that is worth a move. Raise it for fewer moves. Default {DEFAULT_PRICE}.",
    )

"""The settings of the rule that keeps services within their objectives."""

from typing import ClassVar, Literal

from pydantic import Field

from policies.model.fields import Number
from policies.model.rules.base import RuleSettings
from policies.model.rules.expected_overload import DEFAULT_PRICE
from policies.values.evictions import Urgency


class ObjectivesRule(RuleSettings):
    """Moves a pod that keeps missing its latency objective, or a noisy neighbour.

    While it is on, the extender also avoids nodes that are too busy for a service. The rule takes over from `soft-slo`,
    except on nodes that are short of another resource, such as IO.
    """

    needs_steering: ClassVar[bool] = True
    urgency: ClassVar[Urgency] = Urgency.LOAD

    type: Literal["objectives"] = "objectives"
    price: Number = Field(
        default=DEFAULT_PRICE, gt=0, description="The least gain that is worth a move. Raise it for fewer moves."
    )

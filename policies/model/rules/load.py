"""The settings of the rules for measured load. Their thresholds are in the sections `slos` and `buoyancy`."""

from typing import ClassVar, Literal

from policies.model.rules.base import RuleSettings
from policies.values.evictions import Urgency


class SoftSloRule(RuleSettings):
    """Moves a pod that keeps breaching one of the `slos` on a node with little headroom."""

    needs_steering: ClassVar[bool] = True
    urgency: ClassVar[Urgency] = Urgency.LOAD
    built_in: ClassVar[bool] = True

    type: Literal["soft-slo"] = "soft-slo"


class BuoyancyRule(RuleSettings):
    """Moves a pod off a node that stays below `buoyancy.descheduleBelow`."""

    needs_steering: ClassVar[bool] = True
    urgency: ClassVar[Urgency] = Urgency.LOAD
    built_in: ClassVar[bool] = True

    type: Literal["buoyancy"] = "buoyancy"

"""The settings of the rules for measured load. Their thresholds are in the sections `slos` and `buoyancy`."""

from typing import ClassVar, Final, Literal

from policies.model.rules.base import RuleSettings
from policies.values.evictions import Urgency

BUOYANCY: Final = "buoyancy"
SOFT_SLO: Final = "soft-slo"


class SoftSloRule(RuleSettings):
    """Moves a pod that keeps missing one of the `slos` on a busy node."""

    needs_steering: ClassVar[bool] = True
    urgency: ClassVar[Urgency] = Urgency.LOAD
    built_in: ClassVar[bool] = True

    type: Literal["soft-slo"] = SOFT_SLO


class BuoyancyRule(RuleSettings):
    """Moves a pod off a node that stays below `buoyancy.descheduleBelow`."""

    needs_steering: ClassVar[bool] = True
    urgency: ClassVar[Urgency] = Urgency.LOAD
    built_in: ClassVar[bool] = True

    type: Literal["buoyancy"] = BUOYANCY

"""The purposes of plans, by the trigger that is stored in a plan."""

from typing import Final

from policies.model.policy import Policy
from policies.plans.purposes.base import PlacePendingPods, PlanPurpose, RelieveNodes
from policies.plans.purposes.consolidation import EmptyNodes
from policies.plans.purposes.kept_room import KeepRoomFree
from policies.plans.purposes.unreserved import PlaceUnreservedPods
from policies.plans.purposes.violations import MendViolations
from policies.values.plans import UNHELD

PENDING_PODS: Final = PlacePendingPods()
# This is not among `PURPOSES`: it shares the name and the settings of `PENDING_PODS`.
UNRESERVED_PODS: Final = PlaceUnreservedPods()
KEPT_ROOM: Final = KeepRoomFree()
PURPOSES: Final[tuple[PlanPurpose, ...]] = (
    PENDING_PODS,
    RelieveNodes(),
    MendViolations(),
    KEPT_ROOM,
    EmptyNodes(),
)


def purpose_of(trigger: str) -> PlanPurpose:
    if trigger == UNHELD:
        return UNRESERVED_PODS
    return next((purpose for purpose in PURPOSES if purpose.name == trigger), PENDING_PODS)


def enabled_purposes(policy: Policy) -> list[PlanPurpose]:
    return [purpose for purpose in PURPOSES if purpose.is_enabled(policy)]

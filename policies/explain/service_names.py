"""Finds the service that a move was for. Records and reports name it only in their texts."""

import re
from collections.abc import Container
from typing import Final

from policies.model.policy import Policy
from policies.model.rules.load import SOFT_SLO
from policies.model.rules.objectives import ObjectivesRule

_NAMES: Final = re.compile(r"[-\w]+/[-\w]+(?:\.[-\w]+)*")


def objective_rules(policy: Policy) -> set[str]:
    return {SOFT_SLO, *(name for name, rule in policy.rules.items() if isinstance(rule, ObjectivesRule))}


def service_in(services: Container[str], *texts: str) -> str:
    """Return the first service that these texts name, by itself or by one of its pods."""
    names = (name.rsplit("-", cut)[0] for text in texts for name in _NAMES.findall(text) for cut in range(3))
    return next((name for name in names if name in services), "")

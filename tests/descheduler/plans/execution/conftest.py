"""Makes the fixtures of a plan's guard known."""

from tests.descheduler.plans.execution.guarded import guard, site

__all__ = ["guard", "site"]

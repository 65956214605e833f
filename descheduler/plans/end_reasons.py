"""The words that say why a plan ended early, besides those that are defined beside their checks."""

from typing import Final

NOT_ACKNOWLEDGED: Final = "not-acknowledged"
"""No extender is running, or a replica did not acknowledge the plan within 5 s.

What to do: Run `bayplan doctor`.
"""
SLOT: Final = "slot"
"""The descheduler could not take or renew the PlanSlot.

What to do: Check the API server, and look for a second installation in the namespace.
"""
REPLICAS: Final = "replicas"
"""An extender replica restarted or stopped answering.

What to do: Look for restarts of its pods.
"""
PLAN: Final = "plan"
"""Somebody edited or deleted the PlacementPlan, or it could not be written.

What to do: Check the API server's audit log.
"""
EVICTION_UNKNOWN: Final = "eviction-unknown"
"""The API server did not answer an eviction.

What to do: Check the API server.
"""
TIMED_OUT: Final = "timed-out"
"""A planned pod was not scheduled within `plan.realiseWithin` after the last grace period.

What to do: Look for a slow shutdown, a finalizer or a late replacement, and run `bayplan doctor`.
"""
UNCONFIRMED: Final = "unconfirmed"
"""The API server did not confirm that it stored the plan.

What to do: Wait.
"""
TAKEN_OVER: Final = "taken-over"
"""A new leader found its predecessor's unfinished plan.

What to do: Wait.
"""
FAILED: Final = "failed"
"""The descheduler crashed while it carried out the plan.

What to do: Report the traceback in its log.
"""

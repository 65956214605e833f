"""Decisions about placement plans: reservations, claims, validation, progress and when to solve again.

The descheduler and the extender both use this package, passing in cluster state and time as arguments.
"""

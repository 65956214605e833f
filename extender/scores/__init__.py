"""Keeps the scores of all nodes current, so that no request has to wait for a measurement.

The formulas are in `policies/buoyancy/`. Read `cache.py` first. `polling.py` fills that cache, and `standby.py` slows
the polls down while nobody needs this replica's scores.
"""

"""What one replica of the extender knows about the active plan: its reservations, claims and waiting pods.

The decisions are in `policies/plans/`. Read `tracker.py` first.
"""

"""Replaces the pods whose evictions the webhook holds.

Read `controller.py` first. A new EvictionHold wakes it in the leader, and it asks `policies/drains/holds.py` for each
step. `starting.py` reads the pod anew and detaches it. `finishing.py` evicts it once its replacement is available.
Otherwise it is given back, as in any surge. `events.py` tells the workload's owners. See docs/design/moves.md.
"""

"""Starts replacements for the evictions that the webhook holds. The pods themselves are left to the drainer.

Read `controller.py` first. A new EvictionHold wakes it in the leader, and it asks `policies/drains/holds.py` for each
step. `starting.py` reads the pod anew and detaches it. The drainer then evicts the pod, or it is given back as in any
surge. `events.py` tells the workload's owners. See docs/design/moves.md.
"""

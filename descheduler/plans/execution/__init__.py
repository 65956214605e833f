"""Carries out a plan: installs it, validates it, evicts its pods, and waits until the planned pods are bound.

Read `executor.py` first. A plan that is outdated by then is solved and validated again.

* `installation.py` waits until the extender's replicas have seen the plan.
* `evictions.py` evicts the pods. Before each eviction, `guard.py` looks for a reason to stop.
* `keeper_jobs.py` runs the pods that keep others off a node where no extender reserves the room.
"""

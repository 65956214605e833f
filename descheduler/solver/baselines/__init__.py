"""Baselines for comparison: the paper's Algorithm 8, as released and repaired, and the default scheduler.

They share no search code with Bayplan's solver, and Algorithm 8 never moves or places a pod that has a host port,
affinity or spread constraint.

Read `default_scheduler.py` first.
"""

"""Baselines for comparison: the paper's Algorithm 8, as released and repaired.

They share no search code with Bayplan's solver, and Algorithm 8 never moves or places a pod that has a host port,
affinity or spread constraint.

Read `released.py` first. `phases.py` and `search_space.py` have what it shares with `repaired.py`.
"""

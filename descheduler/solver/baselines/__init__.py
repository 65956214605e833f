"""Baselines for comparison: the paper's Algorithm 8, as released and repaired, and the default scheduler.

They share no search code with Bayplan's solver, and Algorithm 8 leaves pods with host ports, affinity or spread where
they are.
"""

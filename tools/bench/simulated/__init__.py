"""Compares the simulated kube-scheduler with the real one on short traces, and measures the simulator's speed.

The results go to `results.md` in this folder.
"""

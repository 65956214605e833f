"""Benchmarks the optimiser against its baselines on generated and real snapshots, without a cluster.

Every answer goes through the independent checker; `python -m bench placements` writes the report.
"""

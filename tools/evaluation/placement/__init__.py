"""The experiment of "A Kubernetes Scheduler Plugin for Cluster-Wide Placement Optimisation", repeated with Bayplan.

docs/evaluation/placement.md has the method.
"""

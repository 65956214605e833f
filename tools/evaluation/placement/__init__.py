"""The experiment of "A Kubernetes Scheduler Plugin for Cluster-Wide Placement Optimisation", repeated with Bayplan.

tools/evaluation/README.md has the method.
"""

"""The pod placement problem in integer form, its solvers, and an independent checker for their plans.

The package works without Kubernetes objects or cluster access; docs/design/optimiser.md explains its methods.
"""

"""The placement constraints, with one module for each kind.

Each is implemented as CP-SAT constraints and, except for capacity, as a `ConstraintTracker`, which checks the
constraint while the heuristic moves pods.

Like kube-scheduler they restrict only pods that arrive on a node, and they share no code with the checker.

Only the domains that contain members are tracked, because a cluster has thousands of small constraints.

Read `common.py` first.
"""

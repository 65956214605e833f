"""The pod placement problem in integer form, its solvers, and an independent checker for their plans.

The package works without Kubernetes objects or cluster access; docs/design/plans.md explains its methods.

Read `problem.py` first, and then `stages.py`, which runs Bayplan's own search.

* `heuristic/` finds a first plan quickly. `sizes/`, `columns/` and `cpsat/` improve it or prove it optimal.
* `checker/` verifies every answer, and `baselines/` has other solvers for comparison.
* `opening.py` creates the solver that a policy selects, and `worker.py` runs it in a process of its own.
* `consolidation/` solves a different problem: which nodes can be emptied.
"""

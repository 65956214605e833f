"""Runs the solver on a problem, and turns its answer into a plan.

It evicts nothing. Read `request_solver.py` first. `from_solution.py` converts the checked answer. Consolidation
needs no solver, so `from_moves.py` converts it directly.

One problem cannot express everything, so several files solve again:

* `solution_review.py` narrows the problem if the answer breaks a rule that the solver does not know.
* `measured_use.py` does so if the measured pods do not fit where the estimates put them.
* `replicas_apart.py` does so if the answer would leave a workload on fewer nodes or in fewer zones.
* `solve_order.py` gives a second solve to the pods whose room nothing reserves.
* `competing_pods.py` avoids the nodes that those pods would lose to another waiting pod.
"""

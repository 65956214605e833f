"""Bayplan's decision logic, written as pure functions.

Nothing in this package may read a clock, a file, the environment or the network, start a thread or log. `now` and
random seeds are passed as arguments. Results are immutable and include their reasons.

Read `buoyancy/node_scores.py` first: it computes the number that both services go by. Each of the following lines
imports only from the lines below it.

* `placement/` decides where a new pod goes. `totals/` counts gains, and `explain/` says why a pod stays.
* `plans/` decides about placement plans, and `drains/` about other people's evictions.
* `consolidation/` decides which nodes may be emptied.
* `surge/` decides the steps of a move that starts the replacement first.
* `rules/` proposes the pods that should move.
* `eviction/` decides whether a pod may move, and where to.
* `objectives/` computes how far a service is from missing its objective.
* `buoyancy/` scores the nodes, and `feasibility/` repeats kube-scheduler's filters.
* `scope.py` decides which pods are Bayplan's concern. For that, it predicts which scheduler a replacement will get.
* `model/` defines the policy, and loads the files in `presets/`.
* `values/` defines pods, nodes, signals, records and plans.
"""

"""Placement plans: building a problem from the cluster, turning its solution into a plan, and executing the plan.

The rules come from `policies`, solutions from `descheduler.solver`, and evictions go through `descheduler.evictor`.

Read `planner.py` first: it runs one attempt. docs/design/plans.md explains why the steps are safe.

* `requests.py` triggers an attempt, as often as `pacing.py` allows.
* `plan_run.py` computes one plan and executes or observes it. `blocking.py` pauses scheduling during the solve.
* `problem/` builds the solver's problem, `solve/` turns it into a plan, and `execution/` carries the plan out.
* `store.py` reads and writes plans. A new leader closes the open ones with `recovery.py`.
* `urgent_search.py` looks for a more urgent plan, for which the running one is ended.
* `observed_namespaces.py` works out, after the real plans, what could be done outside the list `enforce`.
"""

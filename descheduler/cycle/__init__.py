"""One descheduling cycle: it reads the cluster and its signals, runs the rules, and submits their moves.

Read `cycle.py` first: it sets the order of the steps.

* `signals.py` reads the signals, and `shared_signals.py` lets the planner use the same reader.
* `past_moves.py` records what became of earlier moves, and `judging.py` reads what their verdict needs.
* `starving_nodes.py` finds the quiet nodes on which pods wait.
* `choosing.py` chooses the moves, and `acting.py` starts them.
* `newest_samples.py` reads a source node once more before its pod leaves, which can call the move off.
* `rechecking.py` confirms an old decision from the move's two nodes.
* `surges.py` advances the surges that are under way.
* `plan_requests.py` asks the planner for what single moves cannot do.
* `objective_learning.py` learns what each service tolerates, and puts that and its state into the report.
* `work_meter.py` measures the pods that may be in the middle of work.
* `totals.py` gathers what the cycle adds to the daily totals.

`enrolment.py` keeps the admission policy switched on while the second scheduler's Lease is live. It tests admission
with a dry-run Event, in each cycle and before each eviction.
"""

"""Consolidation: finds the nodes that could be emptied, closes them, submits their moves, and opens them again.

What may go is decided in `policies/consolidation/`, and the search runs in `descheduler/solver/consolidation/`. Read
`controller.py` first: it submits the moves as plans.

* `survey.py` sorts the nodes and pods, `problem.py` builds the solver's problem, and `search.py` has it solved.
* `causes.py` says why the other nodes stay.
* `closed_nodes.py` closes nodes and opens them again.
"""

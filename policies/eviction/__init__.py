"""Decides whether a proposed pod may move, and where to.

The proposals come from `policies/rules/`, and are served by urgency. Eviction fails closed, so whatever is unknown
refuses a move. Read `choosing.py` first: it takes the first candidate that the verdict accepts.

* `checks/` has the safety checks, and `verdict/` judges a move as a whole.
* `overload_gain.py` weighs a move by the expected overload that it removes, and `benefit.py` judges it afterwards.
* `spreading.py` keeps a workload's replicas apart, and notes in the record if it cannot.
* `slow_starts.py` says how long a replacement may take.
* `steering.py` says when the steering webhook's preference is not certain enough for a move.
* `kept_room.py` counts the spare room of `plan.keepRoom`.
* `observed_namespaces.py` handles the namespaces outside `enforce`, after the real moves are chosen.
* `halting.py` decides when a stop undoes surges, plans and closed nodes.

A service builds the input of these checks with `live_context` in `context.py`. That function has no defaults, so no
input can be forgotten.
"""

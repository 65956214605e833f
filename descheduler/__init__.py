"""The descheduler: the only part of Bayplan that evicts pods, singly or as part of a placement plan.

It takes its eviction decisions from `policies/`, and may not import the extender or a web framework. Only `evictor.py`
may evict. The service lets it do so only while it is the leader. Read `cycle/cycle.py` first.

* `process/` wires up the service and elects the leader.
* `cycle/` looks for pods to move. `consolidation/` empties nodes, and `drains/` starts replacements during a drain.
* `plans/` moves several pods together, by an answer from `solver/`.
* `moves/` carries out a single move, and `records/` keeps its record.
* `reporting/` tells operators what happened.
"""

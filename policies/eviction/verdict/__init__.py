"""Searches propose, and this package judges: may this pod go to that node now, and by a surge or an eviction?

Rules, the solver's problems, consolidation, `assess` and `explain` all ask here. What differs between them on
purpose is in the table of `intents.py`.

Read `judging.py` first. docs/design/moves.md#choosing-a-destination gives the reasons.

* `surge_or_evict.py` decides whether the pod leaves by a surge or by an eviction.
* `nodes.py` says which nodes it must keep off, and `working_nodes.py` which of them may be broken.
* `objective_limits.py` says whether it would make a service miss its objective.
* `destinations.py` finds the nodes where it fits and gains, and the best of them.
* `moved_in_vain.py` drops the destinations that an earlier move has tried without success.

A new check of destinations is a member of `Nodes` in `intents.py`, and a row in `nodes.py`. It applies to every move
whose intent does not name it.
"""

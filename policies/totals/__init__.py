"""Counts what Bayplan has gained and cost, and puts it into words. No decision depends on it.

Read `moves.py` first: it turns records and plans into entries, which `adding.py` counts once. `moves.py`, `drains.py`
and `gains.py` define the figures.

For overload and objectives, `following.py` remembers the moved pods, `comparing.py` undoes their moves on paper, and
`gains.py` counts the difference. `wording.py` has the sentences and units that the commands and the page share.

An observed *trouble* is a node for load, a workload for plans and optional moves, and otherwise a pod. It counts again
only after eight days in which it was not seen. Pods that enforcing would leave alone, because another scheduler places
them, do not count.
"""

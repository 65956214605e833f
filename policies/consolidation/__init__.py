"""Consolidation: which nodes may be emptied, and what must still hold without them.

Read `nodes.py` first. `pins.py` finds the pods that keep a node, and `reopening.py` decides when a closed node is
opened again. `descheduler/consolidation/` acts on these decisions.

A node is emptied whole or not at all, and only if the limits allow all its moves in half of `removeWithin`. That leaves
the other half to the autoscaler. New pods that tolerate every taint may still land on a closed node, and delay or end
its removal.
"""

"""Consolidation: which nodes may be emptied, and what must still hold without them.

Read `nodes.py` first. `pins.py` finds the pods that keep a node, and `reopening.py` decides when a closed node is
opened again. `descheduler/consolidation/` acts on these decisions.
"""

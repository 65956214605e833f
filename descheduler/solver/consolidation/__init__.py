"""Searches for the nodes that can be emptied, and for the moves that empty them.

Like the rest of the solver, it works on integers and has no access to a cluster. Read `problem.py` first. The entry
point is `consolidate` in `solving.py`, and `stages.py` runs the search.
"""

"""Counts whole, node-local DRA devices as resources, so that the filters and the solver need not know of them.

That happens when a snapshot is assembled. Read `counting.py` first.
"""

"""Finds the nodes that could be emptied, so that `assess` and `plan solve --consolidate` agree.

Read `search.py` first.
"""

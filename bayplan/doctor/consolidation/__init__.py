"""Checks that nodes can be closed and emptied, and that an autoscaler then removes them.

Read `closed_nodes.py` first.
"""

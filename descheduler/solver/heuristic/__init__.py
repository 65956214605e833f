"""Greedy placement, which gives a first plan within milliseconds, and local search that improves it.

Every accepted step satisfies all constraints, without CP-SAT.

Read `placing.py` first.
"""

"""Analyses and rewrites PromQL queries, mostly so that Prometheus answers them faster.

Read `pushdown.py` first: it finds where a query can be narrowed to some nodes or pods without changing their values.
"""

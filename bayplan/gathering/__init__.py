"""Gathers a cluster and its past usage, alike for `assess` and `plan solve --consolidate`. It only reads.

Read `reading.py` first. `inputs.py` reads files, and `live_inputs.py` a live cluster. `prometheus_access.py` finds out
whether Bayplan's pods would reach a Prometheus, and `overload.py` finds the overloaded nodes in the usage.
"""

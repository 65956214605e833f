"""A Prometheus client that runs PromQL queries and returns labelled series.

`sources.signals` maps those series to nodes and pods and checks their age.

Read `client.py` first. `usage.py` counts the queries, for `bayplan doctor`.
"""

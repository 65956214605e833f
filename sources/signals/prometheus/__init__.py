"""Reads a policy's signals from Prometheus, and keeps the cost of the queries low.

Read `reader.py` first.

* `rounds.py` holds the answers to one batch of queries.
* `calm_nodes.py` asks rarely about nodes that are calm.
* `large_clusters.py` makes the queries over every CPU or pod cheaper.
* `retrying.py` sends a failed query again, and `fail_fast.py` stops waiting for a Prometheus that is down.
"""

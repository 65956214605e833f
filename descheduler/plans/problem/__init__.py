"""Describes a cluster as a placement problem in integers, which a solver can read.

It neither solves nor evicts. Read `builder.py` first.

* `by_purpose.py` builds the problem for each purpose of a plan, such as `kept_room.py` for `plan.keepRoom`.
* `partition.py` says which pods may move or be placed. In a large cluster, `shortlist.py` limits that to a few nodes.
* `node_bound_pods.py` adds the pods that wait for one particular node, such as a DaemonSet's.
* `objective_limits.py` keeps the problem within the CPU use that services tolerate.
"""

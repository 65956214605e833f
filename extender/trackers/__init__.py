"""Keeps the indexes that placement decisions need, so that a request does not have to search the cluster.

Read `reservations.py` first: it knows the destinations that are reserved for single moves.

* `siblings.py` tells where a new pod's siblings are, so that the scores keep a workload spread.
* `replicas.py` tells the preempt call which pending pod replaces a workload's last replica.
* `preferences.py` finds the nodes that meet a pod's soft constraints.
* `kept_room.py` tracks the room of `plan.keepRoom`.
* `consolidation.py` tracks the nodes on which consolidation wants new pods.
"""

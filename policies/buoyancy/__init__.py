"""Scores nodes by their buoyancy, which says how much more load a node can take.

The idea is from the paper "Beyond the Limits: Flexible and Congestion-Aware Cluster Scheduling for the Cloud":

* Requests do not show how contended a node is, so measure its resources and how well its pods are doing.
* Keep new pods off a node whose buoyancy is too low.
* Relieve such a node by evicting the largest user of its busiest resource.

The formulas are Bayplan's, and docs/design/load.md defines them. A missing reading must never count as zero. Read
`node_scores.py` first: buoyancy is a node's headroom, which the preset `paper` caps at its pods' slack.

* `saturation.py` puts every resource on one scale, and `contention.py` derives the headroom from that.
* `cpu_waits.py` tells which pods wait for a CPU, and `leftovers.py` which usage would give way to a new pod.
* `aging.py` lets readings go stale when no poll replaces them.
* `assumed_load.py` and `departed_load.py` correct for pods that came or left after the last sample.
* `headroom.py` tells whether a node keeps its headroom with one more pod.
* `expected_use.py` makes scenarios from each workload's last day.
* With those, `ranking.py` finds the nodes at risk for a new pod, and `risk_scores.py` scores them.
* `objective_cost.py` says what a new pod would cost on each node in missed objectives.

A busy node has one word for each threshold. The loads and the time are the defaults.

* Overloaded: its load is above 90% (`filterBelow`). The filter may refuse it.
* Saturated: its load is above 100% (`descheduleBelow`). After 3 minutes (`descheduleAfter`), pods may move off it.
* Recovering: it has stayed saturated for that long, and is not yet below 95% (`clearAbove`). No pod moves to it.
"""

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

Several words describe a busy node. The loads and times in brackets are the defaults.

* Overloaded: its headroom is below `filterBelow` (a load above 90%) right now. The filter may refuse it.
* Hot: its headroom is below `descheduleBelow` (a load above 100%) in the newest evaluation, however briefly.
* Troubled: one resource has stayed below `descheduleBelow` for `descheduleAfter` (3 minutes). This lasts until its
  headroom is above `clearAbove` (a load below 95%). No pod is moved to such a node.
* Oversubscribed: hot now, and troubled in its busiest resource. Pods may be moved off it.
* Overloaded: in the docs and in messages, usually overloaded. In the function `overloaded_nodes`, saturated or
  short of memory.
* Contended: busy, with no threshold. Only `ranking.py` gives it one: the headroom that no forecast covers is below
  `filterBelow` + 0.1 (a load above 80%) right now, or the node's pods have no slack left.
"""

"""Computes slack, which says how far a pod or workload is from missing its objective.

The idea is from the paper "Beyond the Limits: Flexible and Congestion-Aware Cluster Scheduling for the Cloud":

* Judge a pod by the margin to its objective, such as a latency, and not only by the resources that it uses.
* Average that margin over a window, so that a short spike is tolerated.
* Move the pod when the average falls below a threshold.

docs/design/load.md has the formulas. This package proposes no move: the rules in `policies/rules/objectives/` do. Read
`slack.py` first. `evaluation.py` applies it to pods and workloads, and `latency_objectives.py` finds the objectives
that are written in one line.
"""

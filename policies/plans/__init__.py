"""Decisions about placement plans: reservations, claims, validation, progress and when to solve again.

The idea is from the paper "A Kubernetes Scheduler Plugin for Cluster-Wide Placement Optimisation":

* kube-scheduler places one pod at a time, so a pod can stay Pending although the cluster has enough room in total.
* A solver looks at all nodes at once, and finds the few moves that let the most important pods fit.
* While those moves are carried out, each pod is led to its planned node, and other pods are kept out of its room.

docs/design/plans.md explains how Bayplan does that with an extender. The descheduler and the extender both use this
package, and pass in the cluster's state and the time. Read `reservations.py` first.

* `purposes/` says when a plan is wanted, which limits apply, and how its gain is checked.
* `targets.py` puts each move before the verdict, and `validation.py` checks a plan against fresh state.
* `pod_view.py` says what the active plan means for one pod, and `progress.py` when the plan is complete.
* `beside_moves.py` says what single moves must leave alone while a plan runs.
* `unreserved.py`, `competing_pods.py` and `keepers.py` deal with pods whose room no extender reserves.
"""

"""A differential test of placement: the same cluster and events, without and with Bayplan.

Each seed draws a cluster of 3, 10 or 99 nodes in three zones, whose CPU peaks at 20 to 80%. It also draws
kube-scheduler's scoring, a soft constraint, objectives, the source of metrics and an autoscaler. For 18 minutes,
Deployments are rolled out, created and scaled up, an HPA follows a burst of traffic, and a node joins. Memory, the
layout `webhook` and clusters of over 100 nodes are not covered.

A node is *at risk* if its true load at the daily peak comes within 5 points of 90%, or of the load at which a service
misses its objective. That comes from the simulation, never from Bayplan. A seed fails if it breaks one of these rules:

* Up to a peak of 50%, no pod moves for load, and no figure is worse than in all of 20 runs without Bayplan, which break
  ties in different ways.
* At any peak, Bayplan leaves no more pods Pending and no more overload than those runs.
* A placement or move gives up a node, a zone or a preference only to avoid a node at risk, and only if no safe node
  would have kept it. A move for load or for an objective needs a node at risk too. A node that joined less than two
  minutes ago is not measured yet, so it is no safe place for a move.

Bayplan delays an autoscaler's drain, which costs node-hours and lets later pods find other nodes. So where the figures
differ, spread and preferences are compared in a further run without those delays, and each drain may take 90 s longer.
"""

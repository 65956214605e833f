"""A differential test on nodes whose usage misleads: the same cluster and troubles, without and with Bayplan.

Each seed draws 3 to 8 nodes, the layout, the source of metrics, and one or two troubles: page cache, stolen CPU, pods
that their own limits throttle, greedy Jobs, or a node that starts no pod. In two seeds of three, one node is also truly
overloaded. Deployments are rolled out and scaled up. A run lasts 30 minutes, which leaves time for a move, its verdict
and a correction. The source `kubelet` is not covered.

All figures come from the simulation, never from Bayplan. A seed fails if it breaks one of these rules:

* The Deployments get no less of the CPU that they want than in the worst of 20 runs without Bayplan, which break ties
  in different ways. That holds for the whole run, and for its last five minutes. A replica that does not run gets
  nothing, and a surplus one adds nothing. Jobs do not count: they want every core, and always get their request.
* A quarter of a point is tolerated there. Each pod's demand sways by 4%, in a phase that depends on its name, and names
  differ between the runs. A move also runs two pods for a while.
* If no node is ever at risk, the spread at the end is no worse than in the worst of those runs.
* A placement or move gives up a node or a zone only to avoid a node at risk, and only if no safe node would have kept
  it. This is the rule of `evaluation.spread`.

A node is *at risk* if its CPU is stolen, if it starts no pod, or if its true load comes within 5 points of 90%. A pod
adds to that load only up to its limit, and a greedy Job only its request. Page cache is no risk.
"""

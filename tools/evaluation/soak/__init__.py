"""Hours of a disturbed simulated cluster with every feature on, judged by `controlplane.soak`.

It runs `recommended-v2` with every rule, plans, kept room, consolidation, held drains and an autoscaler, on 13 nodes.
In storms of 15 minutes, workloads roll out, scale and break, nodes are lost, drained and overloaded, and both services
are killed. Jobs and DRA devices are not soaked. A seed takes about three processor minutes.

The auditor reports a *finding* for each of these:

* downtime, a wrongly deleted pod, an exceeded limit or an unfinished move;
* a pod that stays detached for longer than its own deadline and a rollback;
* a pod that waits although it fits, or that returns to a node that it left, except for lack of memory;
* a destination without headroom, or a wrong answer to a drain;
* a pod outside `enforce` that Bayplan placed, changed, evicted or held.

Each seed also runs under the preset alone, to show what optional features cost. An *emergency* is an overloaded or
filling node. It waits from when it passes its limit until the move that relieves it begins.
"""

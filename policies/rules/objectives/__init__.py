"""The rules for services with an objective: what they tolerate, why they miss it, and which move would help.

Read `missed_objectives.py` first: it is the rule `objectives`. `soft_slo.py` is the rule `soft-slo`. See
docs/design/load.md.

* `learning.py` learns how much load each service tolerates, and `gain.py` weighs a move by that.
* `first_misses.py` learns from a new miss early, so that its cure need not wait.
* `cpu_wait.py` tells whether a pod waits for a CPU.
* `recent_latency.py` spots a pod that is only warming up.
* `trials.py` decides on a move for which there is no evidence yet.
* `slow_nodes.py` finds the nodes that are slow although they are not busy.

Workloads of different kinds can share a name, so look up a pod's service with `service_of` in `policies/scope.py`.

Without the rule `objectives`, a policy with `slos` and either `expectedOverload` or consolidation still learns what
services tolerate. It uses that only to keep other moves within those limits.
"""

"""`bayplan assess`: what Bayplan would do for a cluster in which nothing is installed.

It changes nothing in the cluster. Read `assessment.py` first: it runs the steps.

* `bayplan/gathering/` reads the input, and `fitting/` finds out what an installation has to fit.
* `mobility.py` runs the safety checks on each pod, and `bayplan/mobility/` finds what would let a pod move.
* From those results, `workloads.py` makes a row for each workload.
* `summary.py` and `wording.py` put the findings into words for `screen.py`, `report.py` and `export.py`.
* `advice.py` writes a policy and the next commands, and `own_scheduler.py` the file for the cluster's kube-scheduler.

`bayplan plan solve --consolidate` also uses `bayplan/gathering/` and `bayplan/fewer_nodes/`, so the two agree.
"""

"""Seeded pairs of runs: the same cluster and the same outside actors, without Bayplan and with held drains.

The actors are models of kubectl, autoscalers and other tools that evict. A seed fails if a workload or a caller fares
worse with Bayplan, unless `exceptions.py` names that harm. By default, the policy only holds drains, so
Bayplan's own pods, steering and failures of the services are not covered.

With `--whole-preset`, a pod that fitted nowhere was scheduled in 174 of 500 seeds under light load, against
104 without Bayplan.
"""

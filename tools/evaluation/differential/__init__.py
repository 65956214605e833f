"""Seeded pairs of runs: the same cluster and the same outside actors, without Bayplan and with its shipped preset.

The actors are models of kubectl, autoscalers and other tools that evict. A seed fails if a workload or a caller fares
worse with Bayplan, unless `exceptions.py` names that harm. `outages.py` says why an outage was not prevented.
Bayplan's own pods, steering and failures of the services are not covered.
"""

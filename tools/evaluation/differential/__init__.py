"""Seeded pairs of runs: the same cluster and the same outside actors, without Bayplan and with held drains."""

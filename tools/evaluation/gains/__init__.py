"""Compares the gain that Bayplan claims with the true one, which a simulated run without it shows.

It plays 42 generated clusters of three to five nodes, in three layouts, for two hours under `recommended-v2`. Each runs
without Bayplan, enforcing and observing. The true gain is the difference between the first two runs, by the simulator's
model of load.
"""

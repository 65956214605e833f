"""A model of kube-scheduler 1.37 on virtual time that reproduces its placements, waiting times and preemptions.

Read `scheduler.py` first. The docstrings name the upstream functions that the code follows.
"""

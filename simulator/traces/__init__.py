"""Workload traces: their generator, their file format, and playing one on the simulated cluster.

Nothing here talks to a real cluster.
"""

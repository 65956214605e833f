"""Generates and stores workload traces, and plays them on the simulated cluster.

Nothing here talks to a real cluster.

Read `files.py` first.
"""

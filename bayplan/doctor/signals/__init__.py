"""Checks that load and latencies are measured, and counts the queries for them.

Read `probes.py` first.
"""

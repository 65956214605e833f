"""Checks that the extender and the descheduler run, and what they report about themselves.

Read `workloads.py` first.
"""

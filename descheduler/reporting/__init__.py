"""Tells what the descheduler did: decisions, Events, metrics and the DeschedulerReport. It changes no pod or node.

Read `decisions.py` first. `reporter.py` writes the report, and `totals.py` adds the daily totals to it.
"""

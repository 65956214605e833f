"""Trials of a policy on a scenario or a recording: what Bayplan did, and how two trials differ.

Read `outcome.py` first.
"""

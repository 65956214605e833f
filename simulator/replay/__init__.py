"""Replay of a recording on the simulated cluster: its objects, their changes, and its signals.

Read `trial.py` first.
"""

"""The commands under `bayplan plan`, which solve, show and abort placement plans.

Only `abort` changes the cluster. Read `solve.py` first.
"""

"""Reads how Bayplan is installed, for `doctor`, `status`, `report` and `assess`. It stores nothing in the cluster.

Read `reader.py` first: most other files take its `InstallationReader`, and answer one question each.
"""

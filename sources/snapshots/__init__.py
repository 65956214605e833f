"""Snapshot files: a cluster with its eviction records and measurements, for trying plans offline.

This package reads, writes and anonymises them.

Read `snapshot.py` first.
"""

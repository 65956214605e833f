"""Reads the Metrics API, and keeps the past that it lacks.

Read `past.py` first.
"""

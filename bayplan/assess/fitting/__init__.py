"""Finds what an installation has to fit: version, distribution, signals and autoscalers. It only reads.

Read `signals.py` first: it chooses where an installation would read its signals.
"""

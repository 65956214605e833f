"""Checks the two admission webhooks.

Read `steering.py` first. `drains.py` and `drain_probe.py` check the other webhook.
"""

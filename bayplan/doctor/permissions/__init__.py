"""Checks that Bayplan has the permissions that its policy needs, and that admission policies narrow them.

Read `rights.py` first.
"""

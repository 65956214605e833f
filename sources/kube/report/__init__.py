"""Encodes and decodes what the descheduler keeps in its DeschedulerReport, mostly in annotations.

That is how totals and learned limits outlast a restart. Read `totals.py` first.
"""

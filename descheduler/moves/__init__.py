"""Carries out single moves, whoever chose them: re-validation, the record, then the eviction or the surge.

Read `evicting.py` first. It checks a move again on the fresh state from `rereading.py`, and writes the record. Only
this last step takes the lock, so the search for moves never holds up a plan.
"""

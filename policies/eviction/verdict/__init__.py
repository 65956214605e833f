"""Searches propose, and this package judges: may this pod go to that node now, and by a surge or an eviction?

Rules, swaps, the solver's problems, consolidation, `assess` and `explain` all ask here. What differs between them on
purpose is in the table of `intents.py`.
"""

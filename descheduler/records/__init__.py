"""EvictionRecords: reading and writing them, and finding out what became of each eviction.

Read `store.py` first. In later cycles, `verifying.py` finds each replacement and whether the move helped.
"""

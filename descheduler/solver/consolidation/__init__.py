"""Consolidation: which nodes can be emptied, and by which moves. The entry point is `solving.consolidate`."""

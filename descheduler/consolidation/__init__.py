"""Consolidation: finds the nodes that could be emptied, closes them, submits their moves, and opens them again."""

"""Consolidation: which nodes may be emptied, and what must still hold without them."""

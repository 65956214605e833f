"""Decisions about other people's evictions: which are held for a replacement, for how long, and what happens next.

Unlike Bayplan's own evictions, these fail open: whatever is unknown lets the eviction pass. See docs/design/drains.md.
"""

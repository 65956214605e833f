"""Decisions about other people's evictions: which are held for a replacement, for how long, and what happens next.

Unlike Bayplan's own evictions, these fail open: whatever is unknown lets the eviction pass. See docs/design/moves.md.

Read `answers.py` first: it is the webhook's answer to an eviction.

* `callers.py` tells which callers are known to wait, and `notices.py` whether a node is being drained.
* `holds.py` decides each step once an eviction is held.
* `eligibility.py` decides whether a pod gets its replacement first, and `deadlines.py` how long the drainer can wait.
"""

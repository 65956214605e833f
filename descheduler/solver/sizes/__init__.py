"""The size-based model, which places as many pods as possible within the disruption limits.

It groups pods by their requests and eligible nodes, which together are called a *size*. See docs/design/optimiser.md,
section 5.

Read `engine.py` first.
"""

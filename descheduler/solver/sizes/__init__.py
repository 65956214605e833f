"""The size-based model, which places as many pods as possible within the disruption limits.

It groups pods by their requests and eligible nodes, which together are called a *size*. It handles up to 128 sizes, and
proves nothing. It adds little where constraints between pods, and not room, decide what fits.

Read `engine.py` first.
"""

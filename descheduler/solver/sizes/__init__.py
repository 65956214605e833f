"""The size-based model, which places as many pods as possible within the disruption limits.

See docs/design/optimiser.md, section 5.
"""

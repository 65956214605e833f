"""Starts replacements for the evictions that the webhook holds. The pods themselves are left to the drainer."""

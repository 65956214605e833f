"""The choice of pods to evict.

Rules propose candidate pods, and rails refuse any pod that is protected. Of the remaining pods, `choosing` picks those
that have a better node to go to.
"""

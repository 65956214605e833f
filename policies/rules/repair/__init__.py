"""The rules for pods that are stuck, and for pods that are no longer allowed on their node.

Read `violations.py` first: it proposes the pods that `policies/feasibility/violations/` finds. `stuck.py` proposes
those that crash, have failed or are too old.
"""

"""Carries out surges. A surge is a move that starts the replacement before it evicts the old pod.

Each step is decided in `policies/surge/`. Read `runner.py` first. `patches.py` detaches the old pod from its
ReplicaSet, and `undo.py` gives it back. See docs/design/moves.md.
"""

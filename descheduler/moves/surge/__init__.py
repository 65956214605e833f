"""Carries out surges. A surge is a move that starts the replacement before it evicts the old pod.

Each step is decided in `policies/surge/`. Read `runner.py` first: it starts a surge, and evicts the old pod.

* `obstacles.py` asks the API server whether a pod can surge.
* `patches.py` detaches the old pod from its ReplicaSet, and re-attaches it.
* `undo.py` rolls a surge back.

See docs/design/moves.md.
"""

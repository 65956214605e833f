"""Decides each step of a surge, which is a move that starts the replacement before it evicts the old pod.

Read `state_machine.py` first. A surge ends when the old pod is evicted or given back, and `undo.py` decides how to give
it back safely. `short_wait.py` decides whether it may go early. `descheduler/moves/surge/` carries out the steps. See
docs/design/moves.md.
"""

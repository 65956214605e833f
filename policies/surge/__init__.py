"""Decides each step of a surge, which is a move that starts the replacement before it evicts the old pod.

Read `state_machine.py` first: it lists the phases, and chooses the next. It asks the following files.

* `replacement.py` finds the new pod.
* `rollback_reasons.py` says why the surge must be rolled back.
* `waiting.py` says what the old pod's eviction waits for, and until when. `short_wait.py` may shorten that wait.
* `transitions.py` puts the new phase into the surge's EvictionRecord.

`last_check.py` runs right before the eviction. `undo.py` decides each step of a rollback, and `needless.py` finds the
surges whose reason has passed. `descheduler/moves/surge/` carries out the steps. See docs/design/moves.md.
"""

"""The rules for optional moves, which spread replicas, even out requests or meet soft constraints better.

Read `even_out.py` first. `low_utilization.py` and `soft_placement.py` have the other rules, and `destinations.py`
decides where such a move may go. See docs/design/moves.md.

Optional moves assume kube-scheduler's default scores. Under `MostAllocated` or other weights a move may not help, and
can be repeated once its record has expired.
"""

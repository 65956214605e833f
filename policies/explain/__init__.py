"""Says why a pod is not moved, and which changes would let it move.

It runs the real rules and safety checks, and decides nothing itself. Read `evaluation.py` first. `what_if.py` finds
the smallest changes. `present_states.py` finds how the services stand, and `higher_request.py` says when a higher CPU
request may help one.

`waiting.py` says what happens next for each trouble, and about when. It takes its lines from `node_waits.py` and
`objective_waits.py`, and the sentences that they share from `next_steps.py`.
"""

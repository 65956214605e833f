"""Says what keeps a pod on its node, and which changes would let it move. It reads nothing.

Read `ways_out.py` first. `hold_reasons.py` has the words for each refusal.
"""

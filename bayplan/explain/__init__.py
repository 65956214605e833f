"""`bayplan explain`: gathers a decision's inputs, runs the real decision code on them, and prints the result.

It changes nothing in the cluster. Read `answers.py` first: it answers each question as JSON, which `printing.py` turns
into text with the sections in `text/`. The inputs come from `live_inputs.py` or `saved_inputs.py`.
"""

"""The exact CP-SAT model, which counts the pods of each class on each node.

It covers the whole problem or a neighbourhood (docs/design/optimiser.md, sections 2, 3 and 6).

Read `model.py` first.
"""

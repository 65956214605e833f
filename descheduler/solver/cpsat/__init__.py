"""The exact CP-SAT model, which counts the pods of each class on each node.

It covers the whole problem or a neighbourhood (docs/design/plans.md has the model).

Read `model.py` first.

Every variable is hinted, because CP-SAT does not take a partial hint for a solution. Amounts are exact in the full
model. A neighbourhood's model rounds them conservatively, to a millionth of the largest node.
"""

"""Column generation, which bounds disruptions far more tightly than the CP-SAT model's relaxation.

A column is one possible set of pods on one node: a master LP combines columns and gives each pod a price (its dual
value). A knapsack problem for each node then finds the best columns at those prices (docs/design/optimiser.md, section
5).

Read `generation.py` first.
"""

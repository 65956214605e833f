"""Column generation, which bounds disruptions far more tightly than the CP-SAT model's relaxation.

A column is one possible set of pods on one node: a master LP combines columns and gives each pod a price (its dual
value). A knapsack problem for each node then finds the best columns at those prices.

Read `generation.py` first.

The full model's bound on disruptions is weak, because fractions of pods fill every sliver of room. Whole columns give a
much better one. That takes about 13 s for 32 nodes, so only small clusters get this stage.
"""

"""The formulas behind buoyancy: resource scores, headroom, slack, assumed load and the effect of a move.

docs/design/buoyancy.md gives their definitions, origin and edge cases.
"""

"""Experiments on the simulated cluster, their results as data, and the tables of `docs/evaluation.md`.

A development tool (`make evaluate`); it is not shipped.
"""

"""Experiments on the simulated cluster, their results as data, and the tables of `docs/measurements/`.

A development tool (`make evaluate`); it is not shipped.

To add an experiment, list its `Study` in `__main__.py`. Order its runs by seed, so that partial results give a whole
table.
"""

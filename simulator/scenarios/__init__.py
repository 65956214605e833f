"""Scenarios for `bayplan simulate`: the file format, the built-in scenarios, and the code that runs them.

Read `model.py` first: it defines the format. `trial.py` runs a scenario.
"""

"""Benchmarks of Bayplan's speed and memory, run with `python -m bench`.

The services run as processes and are measured from outside, beside reference servers in Go and Flask.
"""

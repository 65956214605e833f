"""Builds and runs a real Kubernetes control plane on this machine, for tests, the demo and benchmarks.

It imports nothing from Bayplan, so its observations are independent, and it is not part of the wheel.
"""

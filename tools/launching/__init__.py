"""Runs the extender and the descheduler as local processes, for tests, the demo and benchmarks.

It uses only their command lines and HTTP endpoints, and is not part of the wheel.
"""

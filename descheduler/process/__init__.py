"""The descheduler as a process: wiring, threads, leader election, probes, and the output of a single run.

Read `service.py` first.
"""

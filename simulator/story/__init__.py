"""The scenario of `bayplan demo`, run once with kube-scheduler alone and once with Bayplan.

The scenario only raises load, creates pods and waits. The real extender and descheduler make every decision. The demo
on a real control plane (`tools/demo/`) reuses this package's load spikes, observations and assertions.

Read `scenario.py` first.
"""

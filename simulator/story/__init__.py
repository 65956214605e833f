"""The scenario of `bayplan demo`, run once with kube-scheduler alone and once with Bayplan.

The scenario only raises load, creates pods and waits. The real services make every decision. The demo on a real control
plane (`tools/demo/`) reuses its load surges, observations and assertions.
"""

"""The scenario of `bayplan demo`, run once with kube-scheduler alone and once with Bayplan.

It only raises load, creates pods and waits; the shipped services make every decision. The demo on a real control
plane (`tools/demo/`) shares its surges, observations and assertions.
"""

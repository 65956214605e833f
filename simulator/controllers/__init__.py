"""Simulated Kubernetes controllers and kubelets.

A change triggers a controller, which then reconciles against the current state. A delayed reaction is therefore safe.

Read `standard.py` first.
"""

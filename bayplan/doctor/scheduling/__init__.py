"""Checks that kube-scheduler calls the extender for the pods in scope.

Read `scheduler.py` first, and then `pods.py`.
"""

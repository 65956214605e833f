"""An in-memory Kubernetes API server.

It implements `KubeApi` with lists, watches, writes and evictions, and injects faults on request.

Read `server.py` first.
"""

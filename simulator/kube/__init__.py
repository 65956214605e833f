"""An in-memory Kubernetes API server.

It implements `KubeApi` with lists, watches, writes, evictions and RBAC, and injects faults on request.

Read `server.py` first.
"""

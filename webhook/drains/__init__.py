"""The validating webhook that holds evictions until replacements are Ready. It writes to no pod.

Read `evictions.py` first: it decodes the request, and asks `policies/drains/answers.py`. `surroundings.py` reads what a
cache may not show yet. `notes.py` then writes an EvictionHold, which `descheduler/drains/` acts on.

Whoever reaches the port can forge a review for a pod whose name they know. That evicts nothing, but starts a surge,
which is undone when the calls stop. A forger can also use up the pod's deadline or `drains.maxSurges`, and a real drain
then has its usual downtime.
"""

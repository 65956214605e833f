"""The validating webhook that holds evictions until replacements are Ready. It writes to no pod.

Read `evictions.py` first: it decodes the request, and asks `policies/drains/answers.py`. `surroundings.py` reads what a
cache may not show yet. `notes.py` then writes an EvictionHold, which `descheduler/drains/` acts on.
"""

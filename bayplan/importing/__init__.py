"""Translates a policy of kubernetes-sigs/descheduler for `bayplan policy import`, and reports on each setting.

Read `translation.py` first: it assembles the result from `plugins.py`, `evictor.py` and `schedule.py`. Before that,
`finding.py` locates the policy in a file, and `profiles.py` reads either version of it.
"""

"""`bayplan policy import`: translates a policy of kubernetes-sigs/descheduler, and reports on each setting.

`finding.py` locates the policy in a file, `profiles.py` reads either version of it, and `translation.py` assembles the
result from `plugins.py`, `evictor.py` and `schedule.py`.
"""

"""What several commands read from a live cluster, with the user's own credentials.

Read `access.py` first: it opens the connection. `installations.py` finds Bayplan in the cluster, and `signals.py`
reaches a policy's signals. `faults.py` finds the background tasks that keep failing, for `status` and `doctor`.
"""

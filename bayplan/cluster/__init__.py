"""What several commands read from a live cluster, with the user's own credentials.

Read `access.py` first: it opens the connection. `installations.py` finds Bayplan in the cluster, and `policy_choice.py`
chooses the policy that a command goes by. `signals.py` reaches that policy's signals, and `load.py` reads the load.
"""

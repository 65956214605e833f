"""`bayplan doctor`: finds the problems of an installation.

The command must store nothing in the cluster. Read `command.py` first: it lists the checks in their order.
`installation.py` reads what they look at, and `findings.py` reports what they find. `outages.py` finds the causes
that many findings share, and `impact.py` says what still works. Most other files check one subject each.
"""

"""`bayplan doctor`: finds the problems of an installation.

The command must store nothing in the cluster. Read `command.py` first: it lists the checks in their order. Each folder
checks one subject, and `bayplan/installation/` reads what the checks look at. `result.py` reports what they find.
`outages.py` finds the causes that many findings share, and `impact.py` says what still works.
"""

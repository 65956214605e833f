"""Counts what Bayplan has gained and cost, and puts it into words. No decision depends on it.

Read `moves.py` first: it turns records and plans into entries, which `adding.py` counts once. docs/design/totals.md
defines each figure.

For overload and objectives, `following.py` remembers the moved pods, `comparing.py` undoes their moves on paper, and
`gains.py` counts the difference. `wording.py` has the sentences and units that the commands and the page share.
"""

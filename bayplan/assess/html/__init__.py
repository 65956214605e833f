"""The parts of the HTML report. They decide nothing, and write every text of the cluster through `markup.py`.

Read `document.py` first. `bayplan report` uses it too.
"""

"""The parts that the HTML files of `assess` and `report` share. They decide nothing.

Read `document.py` first. Write every text of the cluster through its `text` or `prose`, which escape it.
"""

"""The parts of the HTML report that only `assess` has. They decide nothing.

Read `workload_table.py` first. `bayplan/html/` has the document around them.
"""

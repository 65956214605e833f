"""`bayplan status`: what the installed system is doing, on one screen.

It only reads. Read `reading.py` first: it gathers the status as JSON, which `printing.py` turns into text.
"""

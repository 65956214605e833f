"""The sections of an explanation as text. They read nothing but the answer's JSON.

Read `layout.py` first. `bayplan/explain/printing.py` puts the sections in order.
"""

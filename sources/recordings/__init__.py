"""Recordings of a cluster and its signals over time: the file format, the recorder and the reader.

Read `format.py` first.
"""

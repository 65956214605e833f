"""The HTML page: a replica's state as JSON frames, and the document that draws them.

The admin listener serves it live (`live.py`); `simulator.page` writes a series of frames into a file.
"""

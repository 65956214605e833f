"""The HTML page: a replica's state as JSON frames, and the document that draws them.

The admin listener serves it live (`live.py`); `simulator.page` writes a series of frames into a file.

Read `frames.py` first. To add a panel, put its data there and a Preact component in `assets/`, which needs no build
step. Then take new screenshots for the manual.
"""

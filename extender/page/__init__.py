"""The HTML page: a replica's state as JSON frames, and the document that draws them.

The admin listener serves it live (`live.py`); `simulator.page` writes a series of frames into a file.

Read `frames.py` first. To add a panel, put its data there and a Preact component in `assets/`, which needs no build
step. Then take new screenshots for the manual.

The page needs a browser from mid-2024 or later. It is tested with Chromium and axe-core, but not with a screen reader.
It runs in the process that answers kube-scheduler, so at 150,000 pods a viewer who keeps searching slows the filter.
"""

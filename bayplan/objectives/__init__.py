"""Finds out whether objectives can be measured and have an effect, for `doctor`, `assess` and `policy check`.

It only reads. Read `probes.py` first. `findings.py` puts its results into words.
"""

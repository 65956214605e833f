"""Overloads that no single move ends, in clusters with 90% of their CPU requested. Read `runs.py` first."""

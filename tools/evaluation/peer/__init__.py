"""Lets the real kubernetes-sigs/descheduler act on a simulated cluster. Read `program.py` first."""

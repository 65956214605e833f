"""Read the kubelets' Summary API, and turn its counters into rates.

Read `client.py` first.
"""

"""A model of Cluster Autoscaler 1.37, which restates the upstream algorithm.

Read `nodes.py` first.

It has one node group and the default settings. A new node is Ready after two minutes.
"""

"""Models of Cluster Autoscaler and the HorizontalPodAutoscaler. They restate the upstream algorithms.

Read `nodes.py` first.

The HorizontalPodAutoscaler scales on CPU, and Cluster Autoscaler 1.37 has one node group. Both have their default
settings. A new node is Ready after two minutes.
"""

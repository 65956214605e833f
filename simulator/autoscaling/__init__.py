"""Models of Cluster Autoscaler and the HorizontalPodAutoscaler. They restate the upstream algorithms.

Read `nodes.py` first.
"""

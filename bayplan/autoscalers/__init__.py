"""Finds the autoscalers that would remove an emptied node, and compares their settings with the policy.

`doctor` and `assess` both use it. Read `cluster_autoscaler.py` first. `node_pools.py` does the same for Karpenter.
"""

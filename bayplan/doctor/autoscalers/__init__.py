"""Finds the autoscalers that would remove an emptied node, and checks their settings against the policy.

Read `cluster_autoscaler.py` first. `node_pools.py` does the same for Karpenter.
"""

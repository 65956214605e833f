"""The real Cluster Autoscaler with its KWOK provider, which creates and deletes Node objects instead of machines.

It is built without capacity buffers, capacity quotas and provisioning requests, which are off by default.
"""

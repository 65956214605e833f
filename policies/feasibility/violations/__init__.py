"""Finds running pods that break a hard scheduling constraint, and the nodes on which a replacement would not.

kube-scheduler checks constraints only when it binds a pod. Taints, labels and neighbours change afterwards.

Read `listing.py` first.
"""

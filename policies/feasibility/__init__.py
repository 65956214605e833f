"""kube-scheduler's filters, evaluated for one pod against all nodes at once.

`occupancy` tracks what is on each node, and `attachments` the volumes there. `node_filters` and `pod_filters` reject
the nodes that cannot take the pod.

They return masks, because a candidate without a destination is told how many nodes each reason closes. For 1,000
candidates on 1,000 nodes, masks take 0.6 s where a call per pod and node takes 18 s.

Read `node_filters.py` first. `violations/` finds the running pods that break a constraint, and `devices/` counts DRA
devices.
"""

"""The extender's filter, prioritize and preempt decisions, and those of the steering webhook.

Each is a pure function of the pod, the node names and the current node state.

Read `filter.py` first. `prioritize.py` and `preempt.py` answer kube-scheduler's other two calls.

* `filter_reasons.py` lists why a node can be refused.
* `siblings.py` lets the scores keep a workload spread.
* `sampling.py` and `preferred_nodes.py` decide when a pod should try a node outside kube-scheduler's sample.
* `immovable_pods.py` and `packing.py` draw new pods to the nodes that consolidation wants to keep.
* `steering.py` decides for the steering webhook, and `move_causes.py` says why a pod moved.
* `avoided_nodes.py` finds the nodes that the webhook keeps a service's new pods from.
"""

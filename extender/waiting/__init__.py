"""Remembers the pods that the extender keeps waiting, and makes kube-scheduler try them again.

kube-scheduler does not retry a pod when measurements or Bayplan's objects change. Read `requeue.py` first: it handles
the pods that were refused every node.

* `requeue_after_veto.py` handles the pods whose preemption was vetoed.
* `detours.py` has a pod nominated to its node if kube-scheduler's sample of the nodes lacks that node.
"""

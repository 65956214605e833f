"""The mutating webhook that sends a replacement to its checked node, and gates the pod that a rollback deletes.

Read `pods.py` first: it asks `policies/placement/steering.py` whether a new pod is an awaited replacement. See
docs/design/moves.md.

* `moves.py` follows the reservations, the rollbacks, and the nodes that a service's other new pods avoid.
* `claims.py` lets only one pod have each reservation, and counts the pods that avoid nodes.
* `sources/kube/preferred_terms.py` writes the node affinity.
* `gates.py` lifts the pod's scheduling gate, if it has one.

A new pod has no UID yet, and usually no name. The replacement is therefore the first new pod of the same controller.
Under a StatefulSet, it has its predecessor's name. If a quota or a later webhook refuses that pod, nothing tells
Bayplan so, and the controller's next pod is not steered.
"""

- name: a pod without a node (FC-064)
  pod: {node: null}
  refused: default/web-0 is not bound to a node
- name: a bound pod whose containers do not run yet (FC-064)
  pod: {phase: Pending, ready: false}
  refused: the pod is in phase Pending; only Running pods are moved
- name: a pod whose node has stopped reporting
  pod: {phase: Unknown}
  refused: phase Unknown
- name: a running pod

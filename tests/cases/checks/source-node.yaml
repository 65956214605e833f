- name: a cordoned node (FC-038)
  nodes: [{name: n1, cordoned: true}, {name: n2}]
  refused: node n1 is cordoned
  scope: node
- name: cordoned as the taint says it
  nodes: [{name: n1, taints: [node.kubernetes.io/unschedulable:NoSchedule]}, {name: n2}]
  refused: node n1 is cordoned
  scope: node
- name: a node that is not Ready (FC-064)
  nodes: [{name: n1, ready: false}, {name: n2}]
  refused: node n1 is not Ready
  scope: node
- name: a node that cannot be reached
  nodes: [{name: n1, taints: [node.kubernetes.io/unreachable:NoExecute]}, {name: n2}]
  refused: node n1 is not Ready
  scope: node
- name: a node that is being deleted
  nodes: [{name: n1, terminating: true}, {name: n2}]
  refused: node n1 is terminating
  scope: node
- name: a node that Cluster Autoscaler removes
  nodes: [{name: n1, taints: [ToBeDeletedByClusterAutoscaler:NoSchedule]}, {name: n2}]
  refused: node n1 is about to be removed
  scope: node
- name: a node that Karpenter disrupts
  nodes: [{name: n1, taints: [karpenter.sh/disrupted:NoSchedule]}, {name: n2}]
  refused: node n1 is about to be removed
  scope: node
- name: a node that is not in the snapshot
  nodes: [{name: n2}]
  refused: node n1 is not known
  scope: node
- name: a node at work, with a taint of its owner's
  nodes: [{name: n1, taints: [dedicated:NoSchedule]}, {name: n2}]

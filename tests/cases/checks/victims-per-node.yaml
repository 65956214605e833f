- name: a pod of the node was chosen in this cycle (FC-043)
  others: [{name: api-0, node: n1, owner: {kind: ReplicaSet, name: api-rs}}]
  victims: [api-0]
  refused: 1 pod on n1 already chosen in this cycle (eviction.victimsPerNode is 1)
  scope: node
- name: the policy allows two
  policy: {victimsPerNode: 2}
  others: [{name: api-0, node: n1, owner: {kind: ReplicaSet, name: api-rs}}]
  victims: [api-0]
- name: a pod of another node was chosen
  victims: [web-1]

- name: four of ten nodes are cordoned (FC-038)
  nodes: [{name: n1}, {name: n2}, {name: n3}, {name: n4}, {name: n5}, {name: n6}, {name: n7, cordoned: true},
          {name: n8, cordoned: true}, {name: n9, ready: false}, {name: n10, terminating: true}]
  refused: 4 of 10 nodes are cordoned, not Ready or being removed
  scope: cluster
- name: one node of three is drained, as every day
  nodes: [{name: n1}, {name: n2}, {name: n3, cordoned: true}]
- name: the policy allows all of them to be away
  policy: {maxUnusableNodes: 100%}
  nodes: [{name: n1, cordoned: true}, {name: n2, cordoned: true}]
- name: nodes that are left out count on neither side
  nodes: [{name: n1}, {name: n2, cordoned: true}, {name: n3, labels: {kubernetes.io/os: windows}}]
  refused: 1 of 2 nodes
  scope: cluster

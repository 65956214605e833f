- name: replicas on nodes of their own
  items: [{node: 0}, {to: 1}]
  separations: [{name: web, carriers: [0, 1], others: [0, 1], domains: [0, 1]}]
- name: two replicas on one node
  items: [{node: 0}, {to: 0}]
  separations: [{name: web, carriers: [0, 1], others: [0, 1], domains: [0, 1]}]
  refused: "web: pod-1: expected no conflicting pod in its topology domain, got pod-0"
- name: two replicas in one zone
  items: [{node: 0}, {to: 1}]
  separations: [{name: web, carriers: [0, 1], others: [0, 1], domains: [0, 0]}]
  refused: "web: pod-1: expected no conflicting pod in its topology domain, got pod-0"
- name: a pod does not repel itself
  items: [{to: 0}]
  separations: [{name: web, carriers: [0], others: [0], domains: [0, 1]}]
- name: a carrier comes to one it repels
  items: [{to: 0}, {node: 0}]
  separations: [{name: web, carriers: [0], others: [1], domains: [0, 1]}]
  refused: "web: pod-0: expected no conflicting pod in its topology domain, got pod-1"
- name: the repelled one comes to a running carrier
  items: [{node: 0}, {to: 0}]
  separations: [{name: web, carriers: [0], others: [1], domains: [0, 1]}]
  refused: "web: pod-1: expected no conflicting pod in its topology domain, got pod-0"
- name: two that no term separates
  items: [{node: 0}, {node: 1}, {to: 1}]
  separations: [{name: web, carriers: [0], others: [1, 2], domains: [0, 1]}]
- name: a breach of today goes on
  items: [{node: 0}, {node: 0}]
  separations: [{name: web, carriers: [0, 1], others: [0, 1], domains: [0, 1]}]
- name: one of a breach moves within its zone
  items: [{node: 0, to: 1}, {node: 0}, {to: 0}]
  separations: [{name: web, carriers: [0, 1], others: [0, 1], domains: [0, 0]}]
  refused: "web: pod-0: expected no conflicting pod in its topology domain, got pod-1"
- name: nodes without the key are no domain
  items: [{node: 0}, {to: 1}]
  separations: [{name: web, carriers: [0, 1], others: [0, 1], domains: [-1, -1]}]
- name: a victim that stays repels
  items: [{node: 0, must_leave: true}, {to: 0}]
  separations: [{name: web, carriers: [0, 1], others: [0, 1], domains: [0, 1]}]
  refused: "web: pod-1: expected no conflicting pod in its topology domain, got pod-0"
